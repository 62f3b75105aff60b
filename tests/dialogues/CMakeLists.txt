# The interpreter of the dialogues. It needs nothing of the client, so that the simulation can link it, too.
add_library(valkeyxx_dialogues STATIC interpreter.cpp reply.cpp script.cpp)
target_include_directories(valkeyxx_dialogues PUBLIC ${PROJECT_SOURCE_DIR}/tests)
target_compile_definitions(valkeyxx_dialogues PRIVATE VALKEYXX_DIALOGUE_SCRIPTS="${CMAKE_CURRENT_SOURCE_DIR}/scripts")
target_compile_options(valkeyxx_dialogues PRIVATE ${VALKEYXX_TEST_OPTIONS})
valkeyxx_compiled_together(valkeyxx_dialogues 100)
valkeyxx_warnings(valkeyxx_dialogues)
