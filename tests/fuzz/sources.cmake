# The files of the fuzzers, and of the unit test that replays their corpus.
file(GLOB fuzz_targets CONFIGURE_DEPENDS ${CMAKE_CURRENT_LIST_DIR}/targets/*_fuzz.cpp)

set(fuzz_support ${CMAKE_CURRENT_LIST_DIR}/reply_notation.cpp)
foreach(part options/duration pipe/command_line pipe/command_reader pipe/command_role pipe/input_encoding
        pipe/line_doubt)
  list(APPEND fuzz_support ${PROJECT_SOURCE_DIR}/cli/${part}.cpp)
endforeach()
