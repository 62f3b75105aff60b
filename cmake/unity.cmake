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
