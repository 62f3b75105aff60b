# Compiles the target's files in as few groups as a limit of MOST files allows, of equal size. More files may be added.
function(valkeyxx_compiled_together target most)
  get_target_property(sources ${target} SOURCES)
  list(LENGTH sources files)
  math(EXPR groups "(${files} + ${most} - 1) / ${most}")
  math(EXPR files_at_once "(${files} + ${groups} - 1) / ${groups}")
  if(groups EQUAL 1)
    set(files_at_once ${most})
  endif()
  set_target_properties(${target} PROPERTIES
    UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE ${files_at_once})
endfunction()

# Gives the sources whose paths match the pattern to another target, which compiles them with its own options.
function(valkeyxx_move_sources from to pattern)
  get_target_property(kept ${from} SOURCES)
  set(moved ${kept})
  list(FILTER kept EXCLUDE REGEX "${pattern}")
  list(FILTER moved INCLUDE REGEX "${pattern}")
  set_target_properties(${from} PROPERTIES SOURCES "${kept}")
  target_sources(${to} PRIVATE ${moved})
endfunction()
