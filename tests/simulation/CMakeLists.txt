# The client, unchanged, over a simulated network and a simulated cluster, in virtual time. README.md says how.
#
# src/client is compiled once more: its headers from io/ are those of this folder here.
set(root ${PROJECT_BINARY_DIR}/modules/client_simulated)
file(MAKE_DIRECTORY ${root})
file(CREATE_LINK ${PROJECT_SOURCE_DIR}/src/client ${root}/client SYMBOLIC)

set(pure_modules valkeyxx_part_logic valkeyxx_part_commands valkeyxx_part_setup)

file(GLOB_RECURSE client CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/client/*.cpp)
# optimistic() reads the real clock in a public header.
list(FILTER client EXCLUDE REGEX "/api/optimistic")
add_library(valkeyxx_client_simulated OBJECT ${client})
target_include_directories(valkeyxx_client_simulated PUBLIC ${CMAKE_CURRENT_SOURCE_DIR} ${root})
target_link_libraries(valkeyxx_client_simulated PUBLIC ${pure_modules} Boost::headers)
# In the parts of the library. Together with the engine, the calls of client/api that are marked gnu::flatten would
# inline all of it.
foreach(file IN LISTS client)
  string(REGEX REPLACE ".*/src/(client/[^/]+)/.*" "\\1" folder ${file})
  get_property(part GLOBAL PROPERTY VALKEYXX_PART_OF_${folder})
  set_source_files_properties(${file} PROPERTIES UNITY_GROUP ${part})
endforeach()
set_target_properties(valkeyxx_client_simulated PROPERTIES UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_MODE GROUP)
valkeyxx_warnings(valkeyxx_client_simulated)
target_compile_options(valkeyxx_client_simulated PRIVATE -O1)  # -O3 takes twice the time to compile
target_compile_options(valkeyxx_client_simulated PUBLIC -UNDEBUG)  # the assertions are checked in every build
valkeyxx_unoptimized_with_sanitizers(valkeyxx_client_simulated)
option(VALKEYXX_SIMULATION_COVERAGE "Count the lines of src/client that the simulation runs; for GCC" OFF)
if(VALKEYXX_SIMULATION_COVERAGE)
  target_compile_options(valkeyxx_client_simulated PRIVATE -O0 --coverage)
  target_link_options(valkeyxx_client_simulated PUBLIC --coverage)
endif()

# The client counts its work: machine/work.hpp. So do these modules, which are compiled once more for that. The linker
# takes the first definition of each function, so this copy stands before valkeyxx_part_logic.
file(GLOB_RECURSE routing CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/routing/*.cpp
  ${PROJECT_SOURCE_DIR}/src/features/pubsub/*.cpp ${PROJECT_SOURCE_DIR}/src/features/scan/*.cpp)
add_library(valkeyxx_routing_simulated OBJECT ${routing})
target_link_libraries(valkeyxx_routing_simulated PUBLIC valkeyxx_features_pubsub valkeyxx_features_scan)
target_link_options(valkeyxx_routing_simulated PUBLIC LINKER:--allow-multiple-definition)
valkeyxx_compiled_together(valkeyxx_routing_simulated 100)
target_compile_options(valkeyxx_routing_simulated PRIVATE -O1 -UNDEBUG)
valkeyxx_unoptimized_with_sanitizers(valkeyxx_routing_simulated)
valkeyxx_keep_build_compiler(valkeyxx_routing_simulated)
foreach(counted valkeyxx_client_simulated valkeyxx_routing_simulated)
  target_compile_options(${counted} PRIVATE -fsanitize-coverage=trace-pc)
endforeach()

# The servers, the network and the client's machine, for both programs.
file(GLOB world CONFIGURE_DEPENDS
  freshness.cpp history.cpp moves.cpp scheduler.cpp world.cpp io/*.cpp machine/*.cpp network/*.cpp servers/*.cpp)
add_library(valkeyxx_simulated_world OBJECT ${world})
target_link_libraries(valkeyxx_simulated_world PUBLIC valkeyxx_client_simulated)
valkeyxx_compiled_together(valkeyxx_simulated_world 100)
valkeyxx_warnings(valkeyxx_simulated_world)
target_compile_options(valkeyxx_simulated_world PRIVATE -O1)
valkeyxx_unoptimized_with_sanitizers(valkeyxx_simulated_world)
set(simulated
  valkeyxx_client_simulated valkeyxx_routing_simulated valkeyxx_simulated_world ${pure_modules} Boost::headers)

file(GLOB engine CONFIGURE_DEPENDS *.cpp faults/*.cpp fleet/*.cpp)
list(REMOVE_ITEM engine ${world} ${CMAKE_CURRENT_SOURCE_DIR}/main.cpp)
file(GLOB laws CONFIGURE_DEPENDS laws/*.cpp)
file(GLOB store CONFIGURE_DEPENDS store/*.cpp)
file(GLOB backlog CONFIGURE_DEPENDS backlog/*.cpp)
add_executable(valkeyxx_simulation main.cpp ${engine} ${laws} ${store} ${backlog})
target_link_libraries(valkeyxx_simulation PRIVATE ${simulated} valkeyxx_dialogues valkeyxx_histories)
set_source_files_properties(${engine} PROPERTIES UNITY_GROUP engine)
set_source_files_properties(${laws} PROPERTIES UNITY_GROUP laws)
set_source_files_properties(${store} PROPERTIES UNITY_GROUP store)
set_source_files_properties(${backlog} PROPERTIES UNITY_GROUP backlog)
set_target_properties(valkeyxx_simulation PROPERTIES UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_MODE GROUP)
valkeyxx_warnings(valkeyxx_simulation)
target_compile_options(valkeyxx_simulation PRIVATE -O1)
valkeyxx_unoptimized_with_sanitizers(valkeyxx_simulation)

file(GLOB scenarios CONFIGURE_DEPENDS scenarios/*.cpp scenarios/support/*.cpp)
add_executable(valkeyxx_scenarios ${scenarios})
target_link_libraries(valkeyxx_scenarios PRIVATE ${simulated} GTest::gtest)
valkeyxx_compiled_together(valkeyxx_scenarios 100)
valkeyxx_warnings(valkeyxx_scenarios)
target_compile_options(valkeyxx_scenarios PRIVATE
  ${VALKEYXX_TEST_OPTIONS} $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)

# A build with sanitizers is more than thirty times slower.
set(fast $<OR:$<CONFIG:Release>,$<BOOL:${VALKEYXX_ONLY_FOR_TESTS}>>)
add_test(NAME simulation.scenarios COMMAND valkeyxx_scenarios --gtest_brief=1)

# Each takes some fifteen seconds of one core.
add_test(NAME simulation.portion COMMAND valkeyxx_simulation --engine --runs $<IF:${fast},6000,300>)
add_test(NAME simulation.laws COMMAND valkeyxx_simulation --laws --runs $<IF:${fast},1200,100>)
set_tests_properties(simulation.portion simulation.laws PROPERTIES COST 60)
add_test(NAME simulation.failed_shares
  COMMAND valkeyxx_simulation --shares ${CMAKE_CURRENT_SOURCE_DIR}/laws/failed_shares.txt --runs 60)
set_tests_properties(simulation.failed_shares PROPERTIES COST 60 DISABLED $<NOT:${fast}>)
# Only a connection that is held up delivers writes long after they have failed.
add_test(NAME simulation.late_writes
  COMMAND valkeyxx_simulation --laws --profile hold_up --runs $<IF:${fast},300,35>)
add_test(NAME simulation.store COMMAND valkeyxx_simulation --store --runs $<IF:${fast},1000,50>)
add_test(NAME simulation.backlog COMMAND valkeyxx_simulation --backlog --runs $<IF:${fast},150,10>)
# A store gets TRYAGAIN for a thousand writes to two keys, for seconds. They must not all ask again and again.
add_test(NAME simulation.backlog_in_migration COMMAND valkeyxx_simulation --backlog --seed 910104502)
# The same for hundreds of scripts on separate keys, each of which has to ask. Their pause must grow with their number.
add_test(NAME simulation.backlog_on_many_keys_in_migration COMMAND valkeyxx_simulation --backlog --seed 166885678)
# close() ends 256 connections whose writes have timed out. It must not search all fences for each of them.
add_test(NAME simulation.backlog_of_fences_at_close COMMAND valkeyxx_simulation --backlog --seed 166886583)
# Pops are cancelled while there is no shared connection. The queued ones must not each pass all of their fences.
add_test(NAME simulation.backlog_of_fences_of_pops COMMAND valkeyxx_simulation --backlog --seed 705033657)
# Pipelines for several slots return, and their reads have run early. The first seed computes the process's tables.
add_test(NAME simulation.backlog_of_early_reads COMMAND valkeyxx_simulation --backlog --runs 2 --first-seed 940102801)
# Many reads of one key were overtaken. They must not each mark all earlier writes, which only look for their records.
add_test(NAME simulation.backlog_of_overtaken_reads
  COMMAND valkeyxx_simulation --backlog --runs 2 --first-seed 705034652)
# A frozen client reads a refusal with the server's time late. That must not make the server refuse the next write.
add_test(NAME simulation.laws_after_a_late_clock COMMAND valkeyxx_simulation --laws --seed 1311079044)
# The first pipeline is queued for the side channel when its server turns out to be a node of a cluster.
add_test(NAME simulation.laws_of_a_first_confirmed_pipeline COMMAND valkeyxx_simulation --laws --seed 81081519)
# The checker rejects a history soon if the clients lack one of the two settings.
foreach(setting confirmed_by exactly_once)
  add_test(NAME simulation.store_without_${setting} COMMAND valkeyxx_simulation --store --without ${setting} --runs 2000)
  set_tests_properties(simulation.store_without_${setting} PROPERTIES
    PASS_REGULAR_EXPRESSION "no order explains its replies" DISABLED $<NOT:${fast}>)
endforeach()
add_test(NAME simulation.failovers COMMAND valkeyxx_simulation --failovers --runs $<IF:${fast},500,20>)
add_test(NAME simulation.replicas COMMAND valkeyxx_simulation --replicas --runs $<IF:${fast},1500,50>)
# The check finds a broken promise if the client is not told of it.
add_test(NAME simulation.replicas_withheld COMMAND valkeyxx_simulation --replicas --withhold-promises --runs 50)
set_tests_properties(simulation.replicas_withheld PROPERTIES
  PASS_REGULAR_EXPRESSION "a read (breaks its bound|misses an own write)")
# The bounds are for averages over the clients. With fewer clients, the busiest node exceeds them by chance.
add_test(NAME simulation.fleet COMMAND valkeyxx_simulation --fleet small --clients 40)
add_test(NAME simulation.dialogues COMMAND valkeyxx_simulation --dialogues)

# What `make test` runs. Other seeds than above, since CI runs both.
foreach(kind_and_runs "engine;600" "laws;150" "store;150" "backlog;20")
  list(POP_FRONT kind_and_runs kind runs)
  add_test(NAME simulation.few_${kind} COMMAND valkeyxx_simulation --${kind} --runs ${runs} --first-seed 100000)
  set_tests_properties(simulation.few_${kind} PROPERTIES LABELS short DISABLED $<NOT:${fast}>)
endforeach()
set_tests_properties(simulation.scenarios simulation.dialogues PROPERTIES LABELS short)

get_directory_property(tests TESTS)
set_property(TEST ${tests} APPEND PROPERTY LABELS simulation)
set_tests_properties(${tests} PROPERTIES TIMEOUT $<IF:${fast},600,5400>)
