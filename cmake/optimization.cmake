# Targets that are optimized less than the build type says.

option(VALKEYXX_ONLY_FOR_TESTS "Optimize only the code in which tests spend their time; not for a build to install" OFF)

# For code that computes little in tests: the optimizer would take two thirds of the time to compile it.
function(valkeyxx_unoptimized_for_tests)
  if(VALKEYXX_ONLY_FOR_TESTS OR CMAKE_CXX_FLAGS MATCHES "-fsanitize")
    foreach(target IN LISTS ARGN)
      target_compile_options(${target} PRIVATE -O0)
    endforeach()
  endif()
endfunction()

function(valkeyxx_unoptimized_with_sanitizers)
  if(CMAKE_CXX_FLAGS MATCHES "-fsanitize")
    valkeyxx_unoptimized_for_tests(${ARGN})
  endif()
endfunction()

function(valkeyxx_unoptimized_with_thread_sanitizer)
  if(CMAKE_CXX_FLAGS MATCHES "-fsanitize=thread")
    valkeyxx_unoptimized_for_tests(${ARGN})
  endif()
endfunction()

# For code that no command runs through: it takes about half of the space in a program.
function(valkeyxx_optimized_for_size)
  foreach(target IN LISTS ARGN)
    target_compile_options(${target} PRIVATE $<$<CONFIG:Release>:$<IF:$<BOOL:${MSVC}>,/O1,-Os>>)
  endforeach()
endfunction()

# For a benchmark's code that mostly waits: half of the time to compile it.
function(valkeyxx_optimized_little target)
  target_compile_options(${target} PRIVATE $<$<AND:$<CONFIG:Release>,$<CXX_COMPILER_ID:GNU,Clang>>:-Og>)
endfunction()
