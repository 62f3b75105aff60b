# The program of `make demo`. It brings up servers of its own with valkeyxx::testing.
file(GLOB demo_sources CONFIGURE_DEPENDS *.cpp)
add_executable(valkeyxx_demo ${demo_sources})
valkeyxx_headers_of(valkeyxx_demo demo)
target_link_libraries(valkeyxx_demo PRIVATE valkeyxx::testing)
set_target_properties(valkeyxx_demo PROPERTIES UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 16)
valkeyxx_warnings(valkeyxx_demo)
target_compile_options(valkeyxx_demo PRIVATE -O0)  # it waits for servers
