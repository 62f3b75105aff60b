# The examples of the last release, built with today's library, and the tests that ran them in that release.
# check.py brings the sources.
cmake_minimum_required(VERSION 4.4)
project(valkeyxx_compatibility LANGUAGES CXX)

set(RELEASED "" CACHE PATH "The sources of the release")
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
find_package(valkeyxx REQUIRED)
find_package(GTest REQUIRED)
find_package(OpenSSL REQUIRED)
find_package(PkgConfig REQUIRED)
pkg_check_modules(codecs REQUIRED IMPORTED_TARGET libzstd nlohmann_json protobuf)
pkg_check_modules(libuv REQUIRED IMPORTED_TARGET libuv)

# No precompiled headers: an example must fail if the headers that it includes lack something.
file(GLOB examples CONFIGURE_DEPENDS
  ${RELEASED}/examples/*.cpp ${RELEASED}/examples/recipes/*.cpp ${RELEASED}/examples/codecs/*.cpp)
foreach(source IN LISTS examples)
  cmake_path(GET source STEM name)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE valkeyxx::valkeyxx)
  if(name MATCHES "no_exceptions")
    target_compile_options(${name} PRIVATE -fno-exceptions -fno-rtti)
  elseif(source MATCHES "/examples/codecs/")
    target_link_libraries(${name} PRIVATE PkgConfig::codecs)
  endif()
endforeach()

add_executable(libuv ${RELEASED}/examples/libuv/main.cpp)
target_link_libraries(libuv PRIVATE valkeyxx::valkeyxx PkgConfig::libuv)

# Projects of their own, which ask find_package() for the released version.
add_subdirectory(${RELEASED}/examples/cxx17 cxx17)
add_subdirectory(${RELEASED}/examples/testing testing)

# The code of docs/porting.md has no main().
file(GLOB coming_from CONFIGURE_DEPENDS ${RELEASED}/tests/compile/coming_from/*.cpp)
add_library(coming_from OBJECT ${coming_from})
target_link_libraries(coming_from PRIVATE valkeyxx::valkeyxx)

# The tests use inner classes of the release's valkeyxx::testing, so they get that one.
file(GLOB support CONFIGURE_DEPENDS ${RELEASED}/tests/support/*.cpp)
list(FILTER support EXCLUDE REGEX "/unit_main\\.cpp$")
file(GLOB_RECURSE component CONFIGURE_DEPENDS ${RELEASED}/components/testing/*.cpp)
list(FILTER component EXCLUDE REGEX "/system/posix/|/without_openssl\\.cpp$")
set(tests ${RELEASED}/tests/integration/examples/examples_test.cpp ${RELEASED}/tests/integration/examples/recipes_test.cpp)
add_executable(examples_test ${tests} ${support} ${component})
foreach(group tests support component)
  set_source_files_properties(${${group}} PROPERTIES UNITY_GROUP ${group})
endforeach()
set_target_properties(examples_test PROPERTIES UNITY_BUILD ON UNITY_BUILD_MODE GROUP)
target_include_directories(examples_test PRIVATE
  ${RELEASED}/tests ${RELEASED}/components ${RELEASED}/components/testing/include ${RELEASED}/src)
target_compile_definitions(examples_test PRIVATE VALKEYXX_EXAMPLES="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}")
target_link_libraries(examples_test PRIVATE valkeyxx::valkeyxx GTest::gtest OpenSSL::SSL)
