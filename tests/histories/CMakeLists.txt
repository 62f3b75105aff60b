# The checker of histories and its workload. They use only the public headers, so that both the library and the client of
# the simulation can be linked to them.
add_library(valkeyxx_histories OBJECT checker.cpp model.cpp recorder.cpp workload.cpp)
target_include_directories(valkeyxx_histories PUBLIC ${PROJECT_SOURCE_DIR}/tests
  PRIVATE $<TARGET_PROPERTY:valkeyxx,INTERFACE_INCLUDE_DIRECTORIES>)
target_compile_definitions(valkeyxx_histories PRIVATE $<TARGET_PROPERTY:valkeyxx,INTERFACE_COMPILE_DEFINITIONS>)
target_compile_options(valkeyxx_histories PRIVATE -O1)
valkeyxx_compiled_together(valkeyxx_histories 100)
valkeyxx_warnings(valkeyxx_histories)
