# VALKEYXX_CLANG: the Clang for tests. That is clang++ if it has version 22 or newer, and else the oldest clang++-N that
# has. find_clang in scripts/setup/prefixes.sh chooses the same one.
function(valkeyxx_is_supported_clang result program)
  execute_process(COMMAND ${program} -dumpversion OUTPUT_VARIABLE version OUTPUT_STRIP_TRAILING_WHITESPACE)
  if(NOT version VERSION_GREATER_EQUAL 22)
    set(${result} FALSE PARENT_SCOPE)
  endif()
endfunction()

block()
  set(names clang++)
  foreach(version RANGE 22 40)
    list(APPEND names clang++-${version})
  endforeach()
  find_program(VALKEYXX_CLANG NAMES ${names} VALIDATOR valkeyxx_is_supported_clang NO_CMAKE_FIND_ROOT_PATH
    DOC "A Clang of version 22 or newer, for tests")
endblock()
