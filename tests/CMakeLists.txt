# Each folder of tests/unit/ and tests/integration/ is a test program, except integration/fixtures/. Each file in it is a
# CTest entry, so that files run side by side: `ctest -R pubsub_fault_test`.
find_package(GTest REQUIRED)

valkeyxx_use_test_compiler()

# Tests with servers need valkeyxx::testing, which Windows lacks, and OpenSSL. Other builds have only the unit tests.
if(TARGET valkeyxx_testing AND VALKEYXX_TLS)
  set(with_servers ON)
  add_subdirectory(support)
  add_library(valkeyxx_test_support STATIC support/gtest_support.cpp support/only_file.cpp)
  target_link_libraries(valkeyxx_test_support PUBLIC valkeyxx_fixtures GTest::gtest)
  set(kinds unit integration)
  set(files_left_out "/tls_absent_test")
else()
  set(with_servers OFF)
  add_library(valkeyxx_test_support STATIC
    support/only_file.cpp ${PROJECT_SOURCE_DIR}/components/testing/protocol/resp_text.cpp)
  target_include_directories(valkeyxx_test_support PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${PROJECT_SOURCE_DIR}/components)
  target_link_libraries(valkeyxx_test_support PUBLIC GTest::gtest)
  set(kinds unit)
  set(files_left_out "/tls_(transfer|trust)_test")
  if(VALKEYXX_TLS)
    string(APPEND files_left_out "|/tls_absent_test")
  else()
    string(APPEND files_left_out "|/pem_test")
  endif()
endif()
valkeyxx_warnings(valkeyxx_test_support)
foreach(kind IN LISTS kinds)  # main()
  add_library(valkeyxx_${kind}_main OBJECT support/${kind}_main.cpp)
  target_link_libraries(valkeyxx_${kind}_main PUBLIC valkeyxx_test_support)
  valkeyxx_warnings(valkeyxx_${kind}_main)
endforeach()
add_library(valkeyxx_all_faces STATIC integration/fixtures/clients/all_faces.cpp)
target_link_libraries(valkeyxx_all_faces PUBLIC valkeyxx valkeyxx_test_support)
valkeyxx_warnings(valkeyxx_all_faces)
valkeyxx_precompile(valkeyxx_all_faces support/common_headers.hpp)

# The optimizer would take two thirds of the time, to make something faster that computes little and mostly waits for
# servers. What is tested is optimized all the same.
set(VALKEYXX_TEST_OPTIONS -O0)
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  # A report names the functions of a test without it. The lines in them would take a tenth of the time.
  list(APPEND VALKEYXX_TEST_OPTIONS -g0)
endif()
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=[a-z,]*undefined")
  # A null pointer ends a test in any case, and x86 reads unaligned data. To look for both would take a quarter of the
  # time.
  list(APPEND VALKEYXX_TEST_OPTIONS -fno-sanitize=null,alignment)
endif()
if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=address" AND CMAKE_CXX_COMPILER_ID STREQUAL "Clang")
  # The same checks, as calls: less code to generate.
  list(APPEND VALKEYXX_TEST_OPTIONS -fsanitize-address-outline-instrumentation)
endif()
target_compile_options(valkeyxx_all_faces PRIVATE ${VALKEYXX_TEST_OPTIONS})

# Of every module: tests may include what they test.
add_library(valkeyxx_internal_headers INTERFACE)
target_link_libraries(valkeyxx_internal_headers INTERFACE valkeyxx_client_api valkeyxx_patterns valkeyxx_telemetry)
if(NOT VALKEYXX_TLS)
  target_link_libraries(valkeyxx_internal_headers INTERFACE valkeyxx_secrets)
endif()

option(VALKEYXX_TEST_STRUCTURE "Test what no build changes: layers, documents, headers, packaging" ON)
include(suites.cmake)

add_custom_target(valkeyxx_unit_tests)

function(valkeyxx_test_entry name label timeout)
  add_test(NAME ${name} COMMAND ${ARGN})
  set_tests_properties(${name} PROPERTIES LABELS ${label} TIMEOUT ${timeout} SKIP_RETURN_CODE 77)
endfunction()

# The program KIND_FOLDER, of the files in KIND/FOLDER. What a test includes takes as long to compile as ten tests, so
# many are compiled as one: that is why each file has a namespace of its own, with the file's name.
#
# TOGETHER: its files are so quick, or share so much, that they are one CTest entry, KIND.FOLDER.
# COST: the higher, the earlier they start, so that the longest do not run alone in the end; CTest remembers the true
# times from one run to the next.
function(valkeyxx_tests kind folder timeout)
  cmake_parse_arguments(TESTS "TOGETHER" "COST" "" ${ARGN})
  set(name ${kind}_${folder})
  file(GLOB files RELATIVE ${CMAKE_CURRENT_SOURCE_DIR} CONFIGURE_DEPENDS ${kind}/${folder}/*.cpp)
  list(FILTER files EXCLUDE REGEX "${files_left_out}")
  set(sources "")
  foreach(file IN LISTS files)
    valkeyxx_is_chosen(${file})
    if(is_chosen)
      list(APPEND sources ${file})
    endif()
  endforeach()
  if(NOT sources)
    return()
  endif()
  add_executable(${name} ${sources})
  target_link_libraries(${name} PRIVATE
    valkeyxx_${kind}_main valkeyxx_all_faces valkeyxx_internal_headers)
  target_compile_definitions(${name} PRIVATE VALKEYXX_DOCS="${PROJECT_SOURCE_DIR}/docs")
  valkeyxx_warnings(${name})
  valkeyxx_compiled_together(${name} 50)
  if(kind STREQUAL "unit")
    add_dependencies(valkeyxx_unit_tests ${name})
  endif()
  target_compile_options(${name} PRIVATE ${VALKEYXX_TEST_OPTIONS})
  if(VALKEYXX_PRECOMPILED_HEADERS)
    target_precompile_headers(${name} REUSE_FROM valkeyxx_all_faces)
  endif()

  if(TESTS_TOGETHER)
    valkeyxx_test_entry(${kind}.${folder} ${kind} ${timeout} ${name})
  endif()
  foreach(source IN LISTS sources)  # random walks compute
    if(source MATCHES "_(random_test|model)\\.cpp$")
      set_source_files_properties(${source} PROPERTIES COMPILE_OPTIONS -O2 SKIP_PRECOMPILE_HEADERS ON)
    endif()
  endforeach()
  list(FILTER sources INCLUDE REGEX "_test\\.cpp$")
  foreach(test IN LISTS sources)
    cmake_path(GET test STEM stem)
    if(NOT TESTS_TOGETHER)
      valkeyxx_test_entry(${kind}.${stem} ${kind} ${timeout} ${name} --only=${stem})
      set_tests_properties(${kind}.${stem} PROPERTIES COST "${TESTS_COST}")
    endif()
  endforeach()
endfunction()

# No server is needed. The folders are those of src/, and one for programs that count what they allocate.
foreach(module base config io resp command_core commands protocol topology telemetry client patterns memory)
  valkeyxx_tests(unit ${module} 600 TOGETHER)
endforeach()
if(TARGET unit_commands)
  target_link_libraries(unit_commands PRIVATE valkeyxx_commands)
endif()
foreach(module routing features)
  valkeyxx_tests(unit ${module} 600)  # with random walks of some seconds each
endforeach()
valkeyxx_tests(unit types 600 TOGETHER)
if(TARGET valkeyxx_codec_libraries)
  valkeyxx_tests(unit codecs 600 TOGETHER)
endif()
if(TARGET unit_codecs)
  target_link_libraries(unit_codecs PRIVATE valkeyxx_codec_libraries)
endif()
valkeyxx_tests(unit modules 600 TOGETHER)  # src/commands/modules
valkeyxx_tests(unit chaos 600 TOGETHER)  # its model
if(TARGET unit_chaos)
  target_sources(unit_chaos PRIVATE chaos/model.cpp)
endif()

# The hand-over between threads, as it is, in a world where they run one at a time and in every order. The headers of that
# world stand in for those of src/ with the same names, so a sanitizer would check little of the library.
valkeyxx_is_chosen(hand_over)
if(is_chosen AND LINUX AND NOT CMAKE_CROSSCOMPILING AND NOT CMAKE_CXX_FLAGS MATCHES "-fsanitize")
  add_executable(unit_hand_over hand_over/hand_over_test.cpp hand_over/schedule.cpp
    ${PROJECT_SOURCE_DIR}/src/client/engine/threads/leader_follower.cpp
    ${PROJECT_SOURCE_DIR}/src/client/engine/threads/leader_follower_thread.cpp)
  target_include_directories(unit_hand_over PRIVATE hand_over ${PROJECT_SOURCE_DIR}/src ${PROJECT_SOURCE_DIR}/include)
  target_link_libraries(unit_hand_over PRIVATE GTest::gtest_main Boost::headers Threads::Threads)
  valkeyxx_warnings(unit_hand_over)
  add_dependencies(valkeyxx_unit_tests unit_hand_over)
  add_test(NAME unit.hand_over COMMAND unit_hand_over)
  set_tests_properties(unit.hand_over PROPERTIES LABELS unit TIMEOUT 600 COST 20)
endif()

# Programs that integration_examples runs beside the examples.
function(valkeyxx_example_program source)
  cmake_path(GET source STEM name)
  add_executable(example_${name} ${source})
  set_target_properties(example_${name} PROPERTIES
    OUTPUT_NAME ${name} RUNTIME_OUTPUT_DIRECTORY ${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/examples)
  target_link_libraries(example_${name} PRIVATE valkeyxx)
  target_compile_options(example_${name} PRIVATE -O0)
  valkeyxx_warnings(example_${name})
  add_dependencies(valkeyxx_examples example_${name})
endfunction()
if(VALKEYXX_BUILD_EXAMPLES)
  valkeyxx_example_program(programs/system_probe.cpp)
  if(WIN32)
    valkeyxx_example_program(programs/windows/root_store.cpp)
  endif()
endif()

if(NOT with_servers)
  return()
endif()
valkeyxx_tests(unit testing 600 TOGETHER)
add_subdirectory(dialogues)
add_subdirectory(histories)
valkeyxx_tests(unit histories 600 TOGETHER)

# Real servers, which the program starts and stops itself, in a private network namespace.
foreach(group asio cache calls client cluster connection exactly_once pubsub replicas servers together topology types
    writes)
  valkeyxx_tests(integration ${group} 600)
endforeach()
foreach(group patterns sentinel testing tls)
  valkeyxx_tests(integration ${group} 600 COST 40)  # failovers of services, and many handshakes that time out
endforeach()
foreach(program unit_histories integration_exactly_once)
  if(TARGET ${program})
    target_link_libraries(${program} PRIVATE valkeyxx_histories)
  endif()
endforeach()
valkeyxx_is_chosen(integration/client)
if(is_chosen)
  foreach(program static_storage exiting short_of_memory slow_clock)
    add_executable(valkeyxx_${program} programs/${program}.cpp)
    target_link_libraries(valkeyxx_${program} PRIVATE valkeyxx)
    valkeyxx_warnings(valkeyxx_${program})
    target_compile_options(valkeyxx_${program} PRIVATE -O0)
    string(TOUPPER VALKEYXX_${program} name)
    target_compile_definitions(integration_client PRIVATE ${name}="$<TARGET_FILE:valkeyxx_${program}>")
    add_dependencies(integration_client valkeyxx_${program})
  endforeach()
endif()
if(TARGET integration_servers)
  add_library(valkeyxx_sample_module MODULE programs/sample_module.cpp)
  valkeyxx_warnings(valkeyxx_sample_module)
  target_compile_options(valkeyxx_sample_module PRIVATE -fno-sanitize=all)  # the server that loads it has none
  target_link_options(valkeyxx_sample_module PRIVATE -fno-sanitize=all)
  target_compile_definitions(integration_servers PRIVATE
    VALKEYXX_SAMPLE_MODULE="$<TARGET_FILE:valkeyxx_sample_module>")
  add_dependencies(integration_servers valkeyxx_sample_module)
  target_link_libraries(integration_servers PRIVATE valkeyxx_dialogues)
endif()
valkeyxx_tests(integration commands 600 TOGETHER)  # hundreds of short tests on the same servers
valkeyxx_tests(integration modules 600 TOGETHER)  # they need a server of scripts/servers/other_servers.sh
if(TARGET integration_modules AND VALKEYXX_BUILD_EXAMPLES)
  target_compile_definitions(integration_modules PRIVATE VALKEYXX_EXAMPLES="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/examples")
  add_dependencies(integration_modules example_modules example_similar_documents)
endif()

# These run the programs of cli/, demo/ and examples/; what those decide without servers is tested apart.
if(TARGET valkeyxx_cli)
  valkeyxx_tests(unit cli 600 TOGETHER)
  valkeyxx_tests(unit fuzz 600 TOGETHER)  # replays the corpus of the fuzzers
  valkeyxx_tests(integration cli 600 COST 50)  # a program with a sanitizer takes a fifth of a second to start
endif()
if(TEST integration.cli_comparison_test)
  # It runs about 2,000 programs one after the other, and each waits for a processor if many tests run at once.
  set_tests_properties(integration.cli_comparison_test PROPERTIES TIMEOUT 1800 COST 100)
endif()
if(TARGET integration_cli)
  # A fifth of that goes into a search for leaks, though the system takes back what a program leaves.
  get_property(tests DIRECTORY PROPERTY TESTS)
  list(FILTER tests INCLUDE REGEX "^integration\\.cli_")
  set_tests_properties(${tests} PROPERTIES ENVIRONMENT_MODIFICATION "ASAN_OPTIONS=string_append::detect_leaks=0")
  valkeyxx_test_entry(integration.demo integration 600 valkeyxx_demo)
endif()
if(TARGET unit_cli)
  target_link_libraries(unit_cli PRIVATE valkeyxx_cli_code)
endif()
if(TARGET unit_fuzz)
  file(GLOB fuzz_targets CONFIGURE_DEPENDS fuzz/targets/*_fuzz.cpp)
  target_sources(unit_fuzz PRIVATE ${fuzz_targets} fuzz/reply_notation.cpp)
  target_include_directories(unit_fuzz PRIVATE ${PROJECT_SOURCE_DIR}/tests)
  target_link_libraries(unit_fuzz PRIVATE valkeyxx_cli_code)
  target_compile_definitions(unit_fuzz PRIVATE VALKEYXX_FUZZ_CORPUS="${PROJECT_SOURCE_DIR}/tests/fuzz/corpus")
endif()
if(TARGET integration_cli)
  valkeyxx_headers_of(integration_cli cli)
  target_compile_definitions(integration_cli PRIVATE VALKEYXX_CLI="$<TARGET_FILE:valkeyxx_cli>")
  target_compile_definitions(integration_cli PRIVATE
    $<$<BOOL:$<TARGET_PROPERTY:valkeyxx_cli_code,HAS_PLAIN_PROMPT>>:VALKEYXX_PLAIN_PROMPT>)
  target_link_libraries(integration_cli PRIVATE GTest::gmock valkeyxx_cli_code)
  add_dependencies(integration_cli valkeyxx_cli)
endif()
if(VALKEYXX_BUILD_EXAMPLES)
  valkeyxx_tests(integration examples 600 COST 50)  # the recipes run through seven failovers
endif()
if(TARGET integration_examples)
  target_compile_definitions(integration_examples PRIVATE
    VALKEYXX_EXAMPLES="${CMAKE_RUNTIME_OUTPUT_DIRECTORY}/examples")
  add_dependencies(integration_examples valkeyxx_examples)
  file(GLOB tests RELATIVE ${CMAKE_CURRENT_SOURCE_DIR}/integration/examples integration/examples/*_test.cpp)
  list(TRANSFORM tests REPLACE "(.+)\\.cpp" "integration.\\1")
  set_property(TEST ${tests} APPEND PROPERTY LABELS examples)
endif()

if(VALKEYXX_OPENTELEMETRY AND VALKEYXX_BUILD_EXAMPLES)
  include(integration/opentelemetry/tests.cmake)
endif()

foreach(folder simulation chaos patterns_faults networks)
  valkeyxx_is_chosen(${folder})
  if(is_chosen)
    add_subdirectory(${folder})
  endif()
endforeach()

# What the integration tests of `make test` run. It builds the other tests while these wait for servers.
get_property(programs DIRECTORY PROPERTY BUILDSYSTEM_TARGETS)
list(FILTER programs INCLUDE REGEX "^integration_")
list(REMOVE_ITEM programs integration_examples)
add_custom_target(valkeyxx_server_tests)
foreach(program IN LISTS programs ITEMS valkeyxx_demo)
  if(TARGET ${program})
    add_dependencies(valkeyxx_server_tests ${program})
  endif()
endforeach()

if(VALKEYXX_TEST_STRUCTURE)
  add_subdirectory(compile)
endif()
