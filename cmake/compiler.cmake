# The compiler and the language that this project needs. Its public headers stay C++20, for the programs that include them.
# Clang 22 is tested. Clang 20 is accepted since zig has it, with which the builds for musl, macOS and FreeBSD are checked.
if((CMAKE_CXX_COMPILER_ID STREQUAL "GNU" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 16)
    OR (CMAKE_CXX_COMPILER_ID STREQUAL "Clang" AND CMAKE_CXX_COMPILER_VERSION VERSION_LESS 20))
  message(FATAL_ERROR "valkeyxx needs GCC 16, Clang 22 or newer, but ${CMAKE_CXX_COMPILER} has version \
${CMAKE_CXX_COMPILER_VERSION}. Name a newer compiler with CXX, and configure a new build folder.")
endif()

set(CMAKE_CXX_STANDARD 23)
set(CMAKE_CXX_STANDARD_REQUIRED ON)
set(CMAKE_CXX_EXTENSIONS OFF)
set(CMAKE_CXX_SCAN_FOR_MODULES OFF)  # there are none, and CMake would not compile scanned files together
