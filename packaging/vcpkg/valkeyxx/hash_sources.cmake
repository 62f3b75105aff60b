# Include this in a triplet: it makes the source tree a part of the port's key in vcpkg's binary cache.
if(PORT STREQUAL "valkeyxx")
  get_filename_component(valkeyxx_root "${CMAKE_CURRENT_LIST_DIR}/../../.." ABSOLUTE)
  include("${CMAKE_CURRENT_LIST_DIR}/sources.cmake")
  valkeyxx_list_sources(valkeyxx_hashed_sources "${valkeyxx_root}")
  list(APPEND VCPKG_HASH_ADDITIONAL_FILES ${valkeyxx_hashed_sources})
endif()
