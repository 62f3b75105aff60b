# valkeyxx_bench: one program with all clients found on this machine. What was not found is compiled into it as text, so
# that the runner can say so.
enable_language(C)
find_package(PkgConfig)

# CMake keeps what pkg-config has found. After a change of its path, libraries of the old one could be mixed with
# headers of the new one.
if(DEFINED ENV{PKG_CONFIG_PATH} AND NOT "$ENV{PKG_CONFIG_PATH}" STREQUAL "${VALKEYXX_BENCH_PEER_PATH}")
  get_cmake_property(known CACHE_VARIABLES)
  list(FILTER known INCLUDE REGEX "peer_(hiredis|valkey|redis__)")
  foreach(variable IN LISTS known)
    unset(${variable} CACHE)
  endforeach()
  set(VALKEYXX_BENCH_PEER_PATH "$ENV{PKG_CONFIG_PATH}" CACHE INTERNAL "PKG_CONFIG_PATH of the peers found")
endif()

set(missing "")
foreach(peer IN ITEMS hiredis hiredis_ssl valkey redis++)
  string(MAKE_C_IDENTIFIER ${peer} id)
  if(PkgConfig_FOUND)
    pkg_check_modules(peer_${id} QUIET IMPORTED_TARGET ${peer})
  endif()
  if(NOT peer_${id}_FOUND)
    string(REPLACE valkey libvalkey name ${peer})
    string(APPEND missing " ${name}")
  endif()
endforeach()
string(STRIP "${missing}" missing)
if(missing)
  message(STATUS "Benchmark peers not found: ${missing}")
endif()

add_library(valkeyxx_bench_harness OBJECT
  harness.cpp keys.cpp main.cpp preload.cpp raw_socket.cpp registry.cpp scenarios.cpp slots.cpp ycsb/workload.cpp)
target_compile_definitions(valkeyxx_bench_harness PRIVATE VALKEYXX_BENCH_MISSING="${missing}")
target_include_directories(valkeyxx_bench_harness PUBLIC ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(valkeyxx_bench_harness PUBLIC ${CMAKE_DL_LIBS})
valkeyxx_warnings(valkeyxx_bench_harness)

# Drivers register themselves before main(): they must be objects of the program, not members of an archive.
function(valkeyxx_bench_program name)
  add_executable(${name} ${ARGN})
  target_link_libraries(${name} PRIVATE valkeyxx_bench_harness)
  valkeyxx_warnings(${name})
endfunction()

valkeyxx_bench_program(valkeyxx_bench
  raw_async.cpp raw_everyday.cpp raw_increments.cpp raw_large.cpp raw_pipeline.cpp raw_sync.cpp)

file(GLOB own_drivers CONFIGURE_DEPENDS driver_*.cpp)
if(BUILD_SHARED_LIBS)  # it uses internal functions, which a shared library hides
  list(FILTER own_drivers EXCLUDE REGEX "driver_moved_channels")
endif()
set_source_files_properties(driver_moved_channels.cpp PROPERTIES INCLUDE_DIRECTORIES ${PROJECT_SOURCE_DIR}/src)
if(own_drivers)
  target_sources(valkeyxx_bench PRIVATE ${own_drivers} ycsb/valkeyxx.cpp)
  target_link_libraries(valkeyxx_bench PRIVATE valkeyxx::valkeyxx)
endif()
if(peer_hiredis_FOUND)
  target_sources(valkeyxx_bench PRIVATE hiredis.cpp ycsb/hiredis.cpp)
  target_link_libraries(valkeyxx_bench PRIVATE PkgConfig::peer_hiredis)
endif()
if(peer_hiredis_ssl_FOUND)
  set_source_files_properties(hiredis.cpp PROPERTIES COMPILE_DEFINITIONS VALKEYXX_BENCH_HIREDIS_TLS)
  target_link_libraries(valkeyxx_bench PRIVATE PkgConfig::peer_hiredis_ssl)
endif()
if(peer_redis___FOUND)
  target_sources(valkeyxx_bench PRIVATE redis_plus_plus.cpp ycsb/redis_plus_plus.cpp)
  target_link_libraries(valkeyxx_bench PRIVATE PkgConfig::peer_redis__)
  target_compile_definitions(valkeyxx_bench PRIVATE VALKEYXX_BENCH_REDISPP_VERSION="${peer_redis___VERSION}")
endif()

# libvalkey gets a program of its own: it and hiredis both define freeReplyObject(), for different structures.
if(peer_valkey_FOUND)
  valkeyxx_bench_program(valkeyxx_bench_libvalkey libvalkey.cpp libvalkey_cluster.cpp ycsb/libvalkey.cpp)
  target_link_libraries(valkeyxx_bench_libvalkey PRIVATE PkgConfig::peer_valkey)
  add_dependencies(valkeyxx_bench valkeyxx_bench_libvalkey)
endif()

# Preloaded by the runner to count allocations.
add_library(valkeyxx_alloc_count MODULE alloc_count.c)
target_compile_options(valkeyxx_alloc_count PRIVATE -Wall -Wextra -O2)
set_target_properties(valkeyxx_alloc_count PROPERTIES
  PREFIX "" LIBRARY_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
add_dependencies(valkeyxx_bench valkeyxx_alloc_count)

# What a hung shard does to the others. Only run_isolation.py runs it, from a folder of its own.
add_executable(valkeyxx_bench_isolation isolation.cpp)
target_link_libraries(valkeyxx_bench_isolation PRIVATE valkeyxx::valkeyxx)
valkeyxx_warnings(valkeyxx_bench_isolation)
set_target_properties(valkeyxx_bench_isolation PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/isolation)

# How many reads replicas answer. It starts its own servers, and has a folder of its own.
add_executable(valkeyxx_bench_replicas replicas.cpp)
target_link_libraries(valkeyxx_bench_replicas PRIVATE valkeyxx_testing_internals)
valkeyxx_warnings(valkeyxx_bench_replicas)
set_target_properties(valkeyxx_bench_replicas PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/replicas)

# Locks and consumers in large numbers. It starts its own server, and has a folder of its own.
add_executable(valkeyxx_bench_patterns patterns.cpp)
target_link_libraries(valkeyxx_bench_patterns PRIVATE valkeyxx_testing_internals)
valkeyxx_warnings(valkeyxx_bench_patterns)
set_target_properties(valkeyxx_bench_patterns PROPERTIES
  RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/patterns)

# An imitated cluster of any size, and a client for it. run_large.py and check_costs.py run them, from their own folder.
add_executable(valkeyxx_bench_large_cluster large/cluster/answers.cpp large/cluster/main.cpp large/cluster/members.cpp)
add_executable(valkeyxx_bench_large harness.cpp large/main.cpp large/situations.cpp)
foreach(program valkeyxx_bench_large valkeyxx_bench_large_cluster)
  target_include_directories(${program} PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(${program} PRIVATE valkeyxx_testing_internals ${CMAKE_DL_LIBS})
  valkeyxx_warnings(${program})
  set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/large)
endforeach()
valkeyxx_optimized_little(valkeyxx_bench_large_cluster)
add_dependencies(valkeyxx_bench_large valkeyxx_bench_large_cluster)

# Connections, descriptors and heap for each shard. It starts its own servers, and has a folder of its own.
include(CheckSymbolExists)
check_symbol_exists(mallinfo2 malloc.h VALKEYXX_HAS_MALLINFO2)
if(VALKEYXX_HAS_MALLINFO2)
  add_executable(valkeyxx_bench_footprint footprint.cpp)
  target_link_libraries(valkeyxx_bench_footprint PRIVATE valkeyxx_testing_internals)
  valkeyxx_warnings(valkeyxx_bench_footprint)
  valkeyxx_optimized_little(valkeyxx_bench_footprint)
  set_target_properties(valkeyxx_bench_footprint PROPERTIES
    RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/footprint)
endif()

# Commands, interfaces and set-ups beside hiredis. Only run_wide.py runs it, from a folder of its own.
if(peer_hiredis_FOUND)
  add_executable(valkeyxx_bench_wide harness.cpp slots.cpp wide/commands.cpp wide/main.cpp wide/messages.cpp
    wide/patterns.cpp wide/peer.cpp wide/run.cpp wide/samples.cpp wide/scans.cpp wide/setup.cpp)
  target_include_directories(valkeyxx_bench_wide PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(valkeyxx_bench_wide PRIVATE valkeyxx::valkeyxx PkgConfig::peer_hiredis ${CMAKE_DL_LIBS})
  if(peer_hiredis_ssl_FOUND)
    find_package(OpenSSL REQUIRED)  # for a static hiredis_ssl
    set_source_files_properties(wide/peer.cpp PROPERTIES COMPILE_DEFINITIONS VALKEYXX_BENCH_HIREDIS_TLS)
    target_link_libraries(valkeyxx_bench_wide PRIVATE PkgConfig::peer_hiredis_ssl OpenSSL::SSL)
  endif()
  valkeyxx_warnings(valkeyxx_bench_wide)
  set_target_properties(valkeyxx_bench_wide PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/wide)
endif()

# The C++ clients of run_incidents.py, in a folder of their own.
add_executable(valkeyxx_bench_incidents incidents/clients/valkeyxx.cpp)
target_link_libraries(valkeyxx_bench_incidents PRIVATE valkeyxx::valkeyxx)
set(clients valkeyxx_bench_incidents)
if(peer_redis___FOUND)
  find_package(Threads REQUIRED)
  add_executable(valkeyxx_bench_incidents_redis_plus_plus EXCLUDE_FROM_ALL incidents/clients/redis_plus_plus.cpp)
  target_link_libraries(valkeyxx_bench_incidents_redis_plus_plus PRIVATE PkgConfig::peer_redis__ Threads::Threads)
  target_compile_definitions(valkeyxx_bench_incidents_redis_plus_plus PRIVATE
    VALKEYXX_BENCH_REDISPP_VERSION="${peer_redis___VERSION}")
  add_dependencies(valkeyxx_bench_incidents valkeyxx_bench_incidents_redis_plus_plus)
  list(APPEND clients valkeyxx_bench_incidents_redis_plus_plus)
endif()
foreach(program IN LISTS clients)
  valkeyxx_warnings(${program})
  set_target_properties(${program} PROPERTIES RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/incidents)
endforeach()

# No test runs these, so they are only built on request. `make long` builds them unoptimized.
add_custom_target(valkeyxx_bench_others)
foreach(program valkeyxx_bench_footprint valkeyxx_bench_incidents valkeyxx_bench_isolation valkeyxx_bench_patterns
    valkeyxx_bench_replicas)
  if(TARGET ${program})
    set_target_properties(${program} PROPERTIES EXCLUDE_FROM_ALL ON)
    add_dependencies(valkeyxx_bench_others ${program})
  endif()
endforeach()

# Costs that are measured in instructions, allocations and system calls do not depend on how busy the machine is.
if(VALKEYXX_BUILD_TESTS)
  find_package(Python3 REQUIRED COMPONENTS Interpreter)
  add_test(NAME bench.costs COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check_costs.py
    --bin ${CMAKE_RUNTIME_OUTPUT_DIRECTORY})
  set_tests_properties(bench.costs PROPERTIES LABELS bench TIMEOUT 1200 SKIP_RETURN_CODE 77
  RUN_SERIAL ON)  # a reply that comes late costs more instructions
  if(NOT VALKEYXX_SYSTEM STREQUAL "linux")  # costs.json is for that one
    set_tests_properties(bench.costs PROPERTIES DISABLED ON)
  endif()
  add_test(NAME bench.costs_check_works COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/check_costs_test.py)
  add_test(NAME bench.plots COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/plots_test.py)
  add_test(NAME bench.steal COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/steal_test.py)
  add_test(NAME bench.incidents COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/incidents_test.py)
  set_tests_properties(bench.costs_check_works bench.incidents bench.plots bench.steal PROPERTIES LABELS bench TIMEOUT 60)

  find_package(GTest REQUIRED)
  add_executable(valkeyxx_ycsb_test harness.cpp keys.cpp ycsb/workload.cpp ycsb/workload_test.cpp)
  target_include_directories(valkeyxx_ycsb_test PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
  target_link_libraries(valkeyxx_ycsb_test PRIVATE GTest::gtest_main ${CMAKE_DL_LIBS})
  valkeyxx_warnings(valkeyxx_ycsb_test)
  add_test(NAME bench.ycsb_workload COMMAND valkeyxx_ycsb_test)
  add_test(NAME bench.ycsb_report COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/ycsb_report_test.py)
  add_test(NAME bench.ycsb_runs COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/run_ycsb.py
    --bin ${CMAKE_RUNTIME_OUTPUT_DIRECTORY} --rounds 1 --seconds 0.05 --json ycsb.json --plot ycsb.svg)
  set_tests_properties(bench.ycsb_workload bench.ycsb_report bench.ycsb_runs PROPERTIES LABELS bench TIMEOUT 300)

  add_test(NAME bench.wide_report COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/wide_report_test.py)
  set_tests_properties(bench.wide_report PROPERTIES LABELS bench TIMEOUT 60)
  if(TARGET valkeyxx_bench_wide)
    add_test(NAME bench.wide_runs COMMAND ${Python3_EXECUTABLE} -B ${CMAKE_CURRENT_SOURCE_DIR}/run_wide.py
      --program $<TARGET_FILE:valkeyxx_bench_wide> --sizes 100x11 --rounds 1 --seconds 0.001 --json wide.json)
    set_tests_properties(bench.wide_runs PROPERTIES LABELS bench TIMEOUT 300)
  endif()
endif()
