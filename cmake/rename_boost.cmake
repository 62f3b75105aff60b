# A script that appends SUFFIX to the symbols of Boost in ARCHIVE, with the programs NM and OBJCOPY.
#
# Besides our own functions, these keep their names, since a program may share an io_context with the library:
#  - the names of types, by which Asio finds its services and handlers catch exceptions;
#  - the thread's list of running event loops, in which the reactor of one copy looks for the run() of the other.
#    src/io/call_stack.hpp makes that safe.
cmake_minimum_required(VERSION 4.4)
set(shared "^_Z(GV)?Z?NK?8valkeyxx|^_ZTS|10call_stack.*4top_E$|15keyword_tss_ptr.*6value_E$")

execute_process(COMMAND ${NM} --defined-only ${ARCHIVE} OUTPUT_VARIABLE listed ERROR_VARIABLE why RESULT_VARIABLE failed)
if(NOT failed)
  # Local symbols too: some of them name groups of sections, of which the linker keeps one for each name.
  # The function in which a thread of Asio starts has a C name.
  string(REGEX MATCHALL " ((DW\\.ref\\.)?_Z[^\n]*5boost|(boost_)?asio_)[^\n]*" symbols "${listed}")
  list(TRANSFORM symbols STRIP)
  list(REMOVE_DUPLICATES symbols)
  list(FILTER symbols EXCLUDE REGEX "${shared}")
  list(TRANSFORM symbols REPLACE ".+" "\\0 \\0${SUFFIX}\n")
  file(WRITE ${ARCHIVE}.renamed ${symbols})
  # Clang's table of addresses refers to symbols by their position, which changes.
  # To another file: if objcopy cannot read the members, it may write an archive without an index.
  execute_process(ERROR_VARIABLE why RESULT_VARIABLE failed
    COMMAND ${OBJCOPY} --redefine-syms=${ARCHIVE}.renamed --remove-section=.llvm_addrsig ${ARCHIVE} ${ARCHIVE}.new)
endif()
file(REMOVE ${ARCHIVE}.renamed)
if(failed OR why)
  file(REMOVE ${ARCHIVE} ${ARCHIVE}.new)  # it would corrupt the memory of a program with another Boost
  message(FATAL_ERROR "valkeyxx could not rename its copy of Boost. Set CMAKE_NM and CMAKE_OBJCOPY to programs for the \
target system, or build the shared library. They are ${NM} and ${OBJCOPY}, with the result: ${failed}\n${why}")
endif()
file(RENAME ${ARCHIVE}.new ${ARCHIVE})
