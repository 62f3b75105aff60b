# A C++17 program in which one file uses valkeyxx, and is compiled as C++20.
cmake_minimum_required(VERSION 4.4)
project(visits LANGUAGES CXX)
set(CMAKE_CXX_STANDARD 17)

find_package(valkeyxx 0.7 REQUIRED)

add_library(visit_counter STATIC visit_counter.cpp)
target_link_libraries(visit_counter PRIVATE valkeyxx::valkeyxx)  # PRIVATE: only this target becomes C++20

add_executable(visits main.cpp)
target_link_libraries(visits PRIVATE visit_counter)
