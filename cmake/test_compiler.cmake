# How unoptimized tests and examples are compiled in less time.

# GCC takes twice as long as Clang for them. The library that they use and the programs remain as the build's compiler
# makes them.
set(VALKEYXX_TEST_COMPILER "" CACHE STRING
  "A Clang that compiles tests and most examples in place of the build's compiler; `any` takes a supported one")
if(VALKEYXX_TEST_COMPILER STREQUAL "any")
  include(${CMAKE_CURRENT_LIST_DIR}/find_clang.cmake)
  if(VALKEYXX_BUILD_TESTS AND NOT VALKEYXX_CLANG)
    message(FATAL_ERROR "The tests need Clang 22 or newer: run scripts/setup/setup.sh test, or set VALKEYXX_CLANG")
  endif()
  set(VALKEYXX_TEST_COMPILER ${VALKEYXX_CLANG})
endif()
# With Clang, a third of the time for a test goes into headers that all tests include. GCC gains next to nothing.
option(VALKEYXX_PRECOMPILED_HEADERS "Read the common headers of tests and examples once; for Clang" OFF)

# For the targets that follow in this folder.
macro(valkeyxx_use_test_compiler)
  if(VALKEYXX_TEST_COMPILER)
    set(CMAKE_CXX_COMPILER_LAUNCHER
      ${PROJECT_SOURCE_DIR}/tests/compile_with.sh ${VALKEYXX_TEST_COMPILER} ${CMAKE_CXX_COMPILER}
      ${CMAKE_CXX_COMPILER_LAUNCHER})
    add_compile_options(-Qunused-arguments -Wno-unknown-warning-option)  # what is meant for the other one
  endif()
endmacro()

# For a target in such a folder whose functions the library calls. Clang expects a caller to extend an enum of one byte to
# a whole register, and GCC does not do that.
function(valkeyxx_keep_build_compiler target)
  if(VALKEYXX_TEST_COMPILER)
    set(launcher ${CMAKE_CXX_COMPILER_LAUNCHER})
    list(REMOVE_AT launcher 0 1 2)
    get_target_property(options ${target} COMPILE_OPTIONS)
    list(REMOVE_ITEM options -Qunused-arguments -Wno-unknown-warning-option)
    set_target_properties(${target} PROPERTIES CXX_COMPILER_LAUNCHER "${launcher}" COMPILE_OPTIONS "${options}")
  endif()
endfunction()

function(valkeyxx_precompile target header)
  if(VALKEYXX_PRECOMPILED_HEADERS)
    target_precompile_headers(${target} PRIVATE ${header})
    target_compile_options(${target} PRIVATE "SHELL:-Xclang -fno-pch-timestamp")  # ccache compares the contents
    # CMake adds this itself only if the build's own compiler is Clang.
    target_compile_options(${target} PRIVATE -fpch-instantiate-templates)
  endif()
endfunction()
