# The command-line program and the demo. Both bring up servers of their own with valkeyxx::testing.
find_package(CLI11 REQUIRED)
find_package(nlohmann_json REQUIRED)

file(GLOB_RECURSE cli_sources CONFIGURE_DEPENDS valkeyxx_cli/*.cpp)
add_executable(valkeyxx_cli ${cli_sources})
set_target_properties(valkeyxx_cli PROPERTIES OUTPUT_NAME valkeyxx)
target_include_directories(valkeyxx_cli PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(valkeyxx_cli PRIVATE valkeyxx_testing_internals CLI11::CLI11 nlohmann_json::nlohmann_json)
valkeyxx_compiled_together(valkeyxx_cli 80)
valkeyxx_warnings(valkeyxx_cli)
valkeyxx_unoptimized_with_sanitizers(valkeyxx_cli)

file(GLOB demo_sources CONFIGURE_DEPENDS demo/*.cpp)
add_executable(valkeyxx_demo ${demo_sources})
target_include_directories(valkeyxx_demo PRIVATE ${CMAKE_CURRENT_SOURCE_DIR})
target_link_libraries(valkeyxx_demo PRIVATE valkeyxx::testing)
set_target_properties(valkeyxx_demo PROPERTIES UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 16)
valkeyxx_warnings(valkeyxx_demo)
target_compile_options(valkeyxx_demo PRIVATE -O0)  # it waits for servers
