# Include this in a triplet: it makes the source tree a part of the port's key in vcpkg's binary cache.
if(PORT STREQUAL "valkeyxx")
  get_filename_component(valkeyxx_root "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)
  file(GLOB_RECURSE valkeyxx_hashed_sources
    "${valkeyxx_root}/cmake/*" "${valkeyxx_root}/components/*" "${valkeyxx_root}/include/*"
    "${valkeyxx_root}/src/*")
  list(APPEND VCPKG_HASH_ADDITIONAL_FILES "${valkeyxx_root}/CMakeLists.txt" ${valkeyxx_hashed_sources})
endif()
