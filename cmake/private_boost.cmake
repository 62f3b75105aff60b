# Gives the library's copy of Boost symbols of its own, so that no linker or loader mixes it with that of a program.
#
# Hidden visibility would not do: Boost marks its classes as visible, a static link merges hidden symbols too, and the
# program's own copy would become hidden with ours.
function(valkeyxx_private_boost target)
  if(NOT CMAKE_EXECUTABLE_FORMAT STREQUAL "ELF")
    return()
  endif()
  get_target_property(type ${target} TYPE)
  if(type STREQUAL SHARED_LIBRARY)
    set(script ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/private_boost.map)
    target_link_options(${target} PRIVATE "LINKER:--version-script=${script}")
    set_property(TARGET ${target} APPEND PROPERTY LINK_DEPENDS ${script})
  else()
    add_custom_command(TARGET ${target} POST_BUILD VERBATIM
      COMMAND ${CMAKE_COMMAND} -DARCHIVE=$<TARGET_FILE:${target}> -DNM=${CMAKE_NM} -DOBJCOPY=${CMAKE_OBJCOPY}
        -DSUFFIX=.valkeyxx.${Boost_VERSION} -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/rename_boost.cmake)
  endif()
endfunction()
