# Debian packages of a build with VALKEYXX_SHARED_TOO, for cpack: the shared library, the archive, and the command-line
# program, which needs no other package of ours.
# scripts/release/package.sh calls it: version=0.4.0 built=FOLDER cpack -G DEB --config packaging/debian.cmake
set(version $ENV{version})
string(REGEX MATCH "^[0-9]+\\.[0-9]+" abi "${version}")  # before 1.0 every minor version may change the ABI
set(library libvalkeyxx${abi})

set(CPACK_PACKAGE_NAME valkeyxx)
set(CPACK_PACKAGE_VERSION ${version})
set(CPACK_PACKAGE_FILE_NAME valkeyxx-${version})
set(CPACK_PACKAGE_VENDOR valkeyxx)
set(CPACK_PACKAGE_DESCRIPTION_SUMMARY "C++20 client for Valkey clusters, single servers and Sentinel")
set(CPACK_PACKAGE_DESCRIPTION ${CPACK_PACKAGE_DESCRIPTION_SUMMARY})
set(CPACK_PACKAGE_CONTACT "The valkeyxx authors <valkeyxx@localhost>")
set(CPACK_CMAKE_GENERATOR Ninja)
set(CPACK_PACKAGING_INSTALL_PREFIX /usr)
set(CPACK_SET_DESTDIR OFF)
set(CPACK_STRIP_FILES ON)
set(CPACK_INSTALL_CMAKE_PROJECTS
  $ENV{built} valkeyxx runtime /
  $ENV{built} valkeyxx dev /
  $ENV{built} valkeyxx archive /
  $ENV{built} valkeyxx program /)

set(CPACK_COMPONENTS_ALL runtime dev archive program)
foreach(component IN LISTS CPACK_COMPONENTS_ALL)
  string(TOUPPER ${component} name)
  set(CPACK_COMPONENTS_${name} ${component})  # what cpack installs of a line above
endforeach()
set(CPACK_COMPONENT_GROUPS_ALL runtime dev program)
set(CPACK_COMPONENT_RUNTIME_GROUP runtime)
set(CPACK_COMPONENT_DEV_GROUP dev)
set(CPACK_COMPONENT_ARCHIVE_GROUP dev)
set(CPACK_COMPONENT_PROGRAM_GROUP program)

set(CPACK_DEB_COMPONENT_INSTALL ON)
set(CPACK_DEBIAN_FILE_NAME DEB-DEFAULT)
set(CPACK_DEBIAN_PACKAGE_SHLIBDEPS ON)
set(CPACK_DEBIAN_PACKAGE_GENERATE_SHLIBS ON)

set(CPACK_DEBIAN_RUNTIME_PACKAGE_NAME ${library})
set(CPACK_DEBIAN_RUNTIME_PACKAGE_SECTION libs)
set(CPACK_DEBIAN_RUNTIME_PACKAGE_PROVIDES libvalkeyxx0)
set(CPACK_COMPONENT_RUNTIME_DESCRIPTION "The shared library.")

set(CPACK_DEBIAN_DEV_PACKAGE_NAME libvalkeyxx-dev)
set(CPACK_DEBIAN_DEV_PACKAGE_SECTION libdevel)
set(CPACK_DEBIAN_DEV_PACKAGE_DEPENDS
  "${library} (= ${version}), libboost-dev (>= 1.81) | libboost1.81-dev, libssl-dev")
set(CPACK_DEBIAN_DEV_PACKAGE_SUGGESTS "valkey-tools")
set(CPACK_COMPONENT_DEV_DESCRIPTION "Headers, the static library, the library for tests, and the files for CMake and pkg-config.")

set(CPACK_DEBIAN_PROGRAM_PACKAGE_NAME valkeyxx)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SECTION database)
set(CPACK_DEBIAN_PROGRAM_PACKAGE_SUGGESTS "valkey-tools")
set(CPACK_COMPONENT_PROGRAM_DESCRIPTION "The command-line program: it runs commands, scans keys, imports commands from files,
measures load, shows the topology and subscribes to channels.")
