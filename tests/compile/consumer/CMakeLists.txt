# A user's project: with SOURCE or FETCH, the folder of valkeyxx, it builds valkeyxx as part of itself, else it finds an
# installed one. PROGRAMS are further programs, of a file each.
cmake_minimum_required(VERSION 4.4)
project(consumer LANGUAGES CXX)

if(SOURCE)
  add_subdirectory(${SOURCE} valkeyxx)
elseif(FETCH)
  include(FetchContent)
  FetchContent_Declare(valkeyxx SOURCE_DIR ${FETCH})
  FetchContent_MakeAvailable(valkeyxx)
else()
  # An earlier version than today's: later ones still suit the project.
  find_package(valkeyxx 0.1 REQUIRED OPTIONAL_COMPONENTS opentelemetry)
endif()

add_executable(consumer main.cpp)
target_link_libraries(consumer PRIVATE valkeyxx::valkeyxx)
foreach(program IN LISTS PROGRAMS)
  cmake_path(GET program STEM name)
  add_executable(${name} ${program})
  target_link_libraries(${name} PRIVATE valkeyxx::valkeyxx)
endforeach()
if(valkeyxx_opentelemetry_FOUND)
  add_executable(traced traced.cpp)
  target_link_libraries(traced PRIVATE valkeyxx::opentelemetry)
  add_dependencies(consumer traced)
endif()
