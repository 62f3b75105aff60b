# Read by valkeyxxConfig.cmake.
include("${CMAKE_CURRENT_LIST_DIR}/valkeyxx-testingTargets.cmake")
