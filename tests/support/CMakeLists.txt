# What only this project's tests need, beside valkeyxx::testing. Without GoogleTest, since the chaos test uses it too.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
list(FILTER sources EXCLUDE REGEX "/(gtest_support|only_file|unit_main|integration_main)\\.cpp$")
add_library(valkeyxx_fixtures STATIC ${sources})
target_include_directories(valkeyxx_fixtures PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_link_libraries(valkeyxx_fixtures PUBLIC valkeyxx_testing_internals PRIVATE OpenSSL::SSL)
set_target_properties(valkeyxx_fixtures PROPERTIES UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 32)
valkeyxx_warnings(valkeyxx_fixtures)
target_compile_options(valkeyxx_fixtures PRIVATE $<$<CONFIG:Release>:-O1>)  # they wait for servers
valkeyxx_unoptimized_for_tests(valkeyxx_fixtures)
