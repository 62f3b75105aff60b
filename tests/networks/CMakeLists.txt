# The client's side of `make soak ONLY=networks`. It uses only the public interface.
add_executable(valkeyxx_networks EXCLUDE_FROM_ALL main.cpp tour.cpp load.cpp)
target_link_libraries(valkeyxx_networks PRIVATE valkeyxx)
valkeyxx_warnings(valkeyxx_networks)
target_compile_options(valkeyxx_networks PRIVATE ${VALKEYXX_TEST_OPTIONS})
