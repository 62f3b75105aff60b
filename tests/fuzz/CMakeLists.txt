# One libFuzzer program for each targets/NAME_fuzz.cpp. Only for the preset "fuzz", which instruments the library.
file(GLOB fuzz_targets CONFIGURE_DEPENDS targets/*_fuzz.cpp)

set(fuzz_support reply_notation.cpp)
foreach(part common/text_decoder options/duration pipe/command_line pipe/command_reader pipe/command_role
        pipe/line_doubt)
  list(APPEND fuzz_support ${PROJECT_SOURCE_DIR}/cli/${part}.cpp)
endforeach()

# Only the modules without sockets, clocks and threads. The library compiles `commands` and `types` together with `telemetry`.
get_target_property(commands valkeyxx_part_commands SOURCES)
list(FILTER commands EXCLUDE REGEX "/src/telemetry/")
add_library(valkeyxx_fuzz_commands OBJECT ${commands})
target_link_libraries(valkeyxx_fuzz_commands PUBLIC valkeyxx_commands valkeyxx_types)
valkeyxx_compiled_together(valkeyxx_fuzz_commands 50)

add_library(valkeyxx_fuzz_support STATIC ${fuzz_support})
target_link_libraries(valkeyxx_fuzz_support PUBLIC valkeyxx_part_logic valkeyxx_part_setup valkeyxx_fuzz_commands)
target_include_directories(valkeyxx_fuzz_support PUBLIC ${PROJECT_SOURCE_DIR}/tests)
valkeyxx_headers_of(valkeyxx_fuzz_support cli)
valkeyxx_compiled_together(valkeyxx_fuzz_support 50)
valkeyxx_warnings(valkeyxx_fuzz_support)

add_custom_target(valkeyxx_fuzzers)
foreach(source IN LISTS fuzz_targets)
  cmake_path(GET source STEM name)
  add_executable(${name} ${source} main.cpp)
  target_compile_definitions(${name} PRIVATE VALKEYXX_FUZZ_TARGET=${name})
  target_link_libraries(${name} PRIVATE valkeyxx_fuzz_support)
  # libFuzzer reads the counters of all linked code after each input.
  target_link_options(${name} PRIVATE -fsanitize=fuzzer LINKER:--gc-sections)
  valkeyxx_warnings(${name})
  add_dependencies(valkeyxx_fuzzers ${name})
endforeach()
