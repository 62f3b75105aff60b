# A project with strict flags that builds the valkeyxx in SOURCE as a part of itself.
cmake_minimum_required(VERSION 4.4)
project(parent LANGUAGES CXX)

set(CMAKE_CXX_STANDARD 14)
string(APPEND CMAKE_CXX_FLAGS " -fno-rtti -ffast-math -Werror -Wall -Wextra -Weffc++")
add_compile_options(-fno-exceptions -fvisibility=hidden -pedantic-errors -Werror=switch-enum -Werror=float-equal)
add_subdirectory(${SOURCE} valkeyxx)

add_executable(consumer ../../compile/consumer/main.cpp)
target_link_libraries(consumer PRIVATE valkeyxx::valkeyxx)
