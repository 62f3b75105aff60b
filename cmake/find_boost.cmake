# Looks for the headers of Boost, for this project and for the installed package; Boost_FOUND says whether they are there.
if(Boost_FOUND AND TARGET Boost::headers AND Boost_VERSION_STRING VERSION_GREATER_EQUAL 1.81)
  return()  # A second search would empty Boost_LIBRARIES of the user's project.
endif()
if(NOT Boost_NO_BOOST_CMAKE)
  find_package(Boost 1.81 CONFIG QUIET HINTS ${BOOST_ROOT} ENV BOOST_ROOT ENV BOOSTROOT)
endif()
if(Boost_NO_BOOST_CMAKE OR NOT Boost_FOUND)
  # An unpacked release has no files for CMake. Only the module FindBoost finds it, which CMake hides behind a policy.
  cmake_policy(SET CMP0167 OLD)
  find_package(Boost 1.81 MODULE QUIET)
endif()
if(NOT Boost_FOUND)
  set(valkeyxx_NOT_FOUND_MESSAGE "valkeyxx needs the headers of Boost 1.81 or newer. Install them, or unpack a release of \
Boost and name its folder: -DBoost_NO_BOOST_CMAKE=ON -DBoost_INCLUDE_DIR=FOLDER")
endif()
