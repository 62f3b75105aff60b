# A script that appends SUFFIX to the symbols of Boost in ARCHIVE, with the programs NM and OBJCOPY.
#
# Besides our own functions, these keep their names, since a program may share an io_context with the library:
#  - the names of types, by which Asio finds its services and handlers catch exceptions;
#  - the thread's list of running event loops, in which the reactor of one copy looks for the run() of the other.
cmake_minimum_required(VERSION 3.25)
set(shared "^_Z(GV)?Z?NK?8valkeyxx|^_ZTS|10call_stack.*4top_E$|15keyword_tss_ptr.*6value_E$")

execute_process(COMMAND ${NM} --defined-only ${ARCHIVE} OUTPUT_VARIABLE listed ERROR_VARIABLE why RESULT_VARIABLE failed)
if(NOT failed)
  # Local symbols too: some of them name groups of sections, of which the linker keeps one for each name.
  string(REGEX MATCHALL " (DW\\.ref\\.)?_Z[^\n]*5boost[^\n]*" symbols "${listed}")
  list(TRANSFORM symbols STRIP)
  list(REMOVE_DUPLICATES symbols)
  list(FILTER symbols EXCLUDE REGEX "${shared}")
  list(TRANSFORM symbols REPLACE ".+" "\\0 \\0${SUFFIX}\n")
  file(WRITE ${ARCHIVE}.renamed ${symbols})
  # Clang's table of addresses refers to symbols by their position, which changes.
  execute_process(COMMAND ${OBJCOPY} --redefine-syms=${ARCHIVE}.renamed --remove-section=.llvm_addrsig ${ARCHIVE}
    ERROR_VARIABLE why RESULT_VARIABLE failed)
endif()
if(failed OR why)
  message(WARNING "valkeyxx could not rename its copy of Boost, as is usual with link-time optimization. All code in a \
process with this static library must use the same Boost.\n${why}")
endif()
