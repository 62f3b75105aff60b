# The files that the port builds, and their digest.
function(valkeyxx_list_sources out root)
  file(GLOB_RECURSE files "${root}/cmake/*" "${root}/components/*" "${root}/include/*" "${root}/src/*")
  list(FILTER files EXCLUDE REGEX "(/\\.[^/]*|~|\\.orig)$")  # left by editors and merges
  set(${out} "${root}/CMakeLists.txt" ${files} PARENT_SCOPE)
endfunction()

function(valkeyxx_digest_sources out root)
  valkeyxx_list_sources(files "${root}")
  set(all "")
  foreach(file IN LISTS files)
    if(EXISTS "${file}" AND NOT IS_DIRECTORY "${file}")  # not true of every link
      file(SHA256 "${file}" digest)
      file(RELATIVE_PATH name "${root}" "${file}")
      string(APPEND all "${digest} ${name}\n")
    endif()
  endforeach()
  string(SHA256 digest "${all}")
  set(${out} ${digest} PARENT_SCOPE)
endfunction()
