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
    # objcopy cannot rename the symbols in code for link-time optimization.
    get_property(parts GLOBAL PROPERTY VALKEYXX_PARTS)
    set_property(TARGET ${parts} APPEND PROPERTY COMPILE_OPTIONS -fno-lto)
    add_custom_command(TARGET ${target} POST_BUILD VERBATIM
      COMMAND ${CMAKE_COMMAND} -DARCHIVE=$<TARGET_FILE:${target}> -DNM=${CMAKE_NM} -DOBJCOPY=${CMAKE_OBJCOPY}
        -DSUFFIX=.valkeyxx.${Boost_VERSION} -P ${CMAKE_CURRENT_FUNCTION_LIST_DIR}/rename_boost.cmake)
  endif()
endfunction()

# For the parts that use Asio: keeps the memory of their copy from that of a program.
function(valkeyxx_private_asio)
  if(CMAKE_EXECUTABLE_FORMAT STREQUAL "ELF")
    foreach(part IN LISTS ARGN)
      target_compile_options(${part} PRIVATE "SHELL:-include io/call_stack.hpp")
    endforeach()
  endif()
endfunction()
