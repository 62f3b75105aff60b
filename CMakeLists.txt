cmake_minimum_required(VERSION 3.25)

file(STRINGS include/valkeyxx/version.hpp version_line REGEX "string_view version")
string(REGEX MATCH "[0-9]+\\.[0-9]+\\.[0-9]+" valkeyxx_version "${version_line}")

project(valkeyxx
  VERSION ${valkeyxx_version}
  DESCRIPTION "C++20 client library for Valkey: Cluster and Sentinel, synchronous and asynchronous"
  LANGUAGES CXX)

option(VALKEYXX_BUILD_TOOLS "Build the valkeyxx command-line program" ${PROJECT_IS_TOP_LEVEL})
option(VALKEYXX_BUILD_TESTS "Build the tests" ${PROJECT_IS_TOP_LEVEL})
option(VALKEYXX_BUILD_BENCH "Build the benchmarks" OFF)
option(VALKEYXX_BUILD_EXAMPLES "Build the examples" ${PROJECT_IS_TOP_LEVEL})
option(VALKEYXX_OPENTELEMETRY "Build valkeyxx::opentelemetry, which needs the OpenTelemetry SDK" OFF)
option(VALKEYXX_INSTALL "Generate the install target" ${PROJECT_IS_TOP_LEVEL})
option(VALKEYXX_SHARED_TOO "Build and install a shared library beside the static one; CMake then finds the shared one" OFF)
option(VALKEYXX_WERROR "Treat warnings in our own code as errors" OFF)
option(VALKEYXX_UNITY_BUILD "Compile many files together, which takes a sixth of the time" ON)

set(CMAKE_CXX_STANDARD 20)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_EXPORT_COMPILE_COMMANDS ON)
if(NOT CMAKE_RUNTIME_OUTPUT_DIRECTORY)
  set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
endif()

find_package(Threads REQUIRED)
find_package(OpenSSL 3.0 REQUIRED)
find_package(Boost 1.81 REQUIRED)  # headers only

include(cmake/warnings.cmake)
include(cmake/exports.cmake)
include(cmake/modules.cmake)
include(cmake/unity.cmake)
include(cmake/optimization.cmake)

add_subdirectory(src)
if(VALKEYXX_OPENTELEMETRY)
  add_subdirectory(components/opentelemetry)
endif()
if(VALKEYXX_BUILD_TOOLS)
  add_subdirectory(tools)
endif()
if(VALKEYXX_BUILD_TESTS)
  enable_testing()
  add_subdirectory(tests)
endif()
if(VALKEYXX_BUILD_EXAMPLES)
  add_subdirectory(examples)
endif()
if(VALKEYXX_BUILD_BENCH)
  add_subdirectory(bench)
endif()
if(VALKEYXX_INSTALL)
  include(cmake/install.cmake)
endif()
