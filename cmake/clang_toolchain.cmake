# A toolchain file that compiles everything with any supported Clang.
include(${CMAKE_CURRENT_LIST_DIR}/find_clang.cmake)
if(NOT VALKEYXX_CLANG)
  message(FATAL_ERROR "This build needs Clang 22 or newer: run scripts/setup/setup.sh test, or set VALKEYXX_CLANG")
endif()
set(CMAKE_CXX_COMPILER ${VALKEYXX_CLANG})
list(APPEND CMAKE_TRY_COMPILE_PLATFORM_VARIABLES VALKEYXX_CLANG)
