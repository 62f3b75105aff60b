# Warnings for our own targets only; a dependency's headers are system headers.
function(valkeyxx_warnings target)
  if(MSVC)
    # C5030: it ignores the attributes gnu::, which only guide the optimizer.
    target_compile_options(${target} PRIVATE /W3 /wd5030 /permissive- /utf-8)
    return()
  endif()
  target_compile_options(${target} PRIVATE
    -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wnon-virtual-dtor -Woverloaded-virtual
    $<$<BOOL:${VALKEYXX_WERROR}>:-Werror>
    # GCC takes the members of a moved std::variant for uninitialized once Asio's handlers are inlined around it.
    $<$<CXX_COMPILER_ID:GNU>:-Wno-maybe-uninitialized>
    # GCC takes a file that is compiled with others for a header, whose local types it would not have as members.
    $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>
    # GCC cannot see fences under TSan and says so for each one in Boost.Asio.
    $<$<CXX_COMPILER_ID:GNU>:-Wno-tsan>)
endfunction()
