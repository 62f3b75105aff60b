# The modules of src/, and how they are compiled.

# Declares a folder of src/ as a module: valkeyxx_NAME gives its headers and those of the modules that it may see.
# scripts/check/check_layers.py reads the same declarations, and fails if a file includes others.
# Subfolders only group files by subject: they belong to the module, and may include each other.
function(valkeyxx_module folder)
  cmake_parse_arguments(MODULE "" "" "SEES;LINKS" ${ARGN})
  string(REPLACE / _ name ${folder})
  set(root ${PROJECT_BINARY_DIR}/modules/${name})
  get_filename_component(parent ${root}/${folder} DIRECTORY)
  file(MAKE_DIRECTORY ${parent})
  if(CMAKE_HOST_WIN32)  # where a link needs special rights
    set(root ${PROJECT_SOURCE_DIR}/src)
  else()
    file(CREATE_LINK ${PROJECT_SOURCE_DIR}/src/${folder} ${root}/${folder} SYMBOLIC)
  endif()

  list(TRANSFORM MODULE_SEES REPLACE / _)
  list(TRANSFORM MODULE_SEES PREPEND valkeyxx_)
  add_library(valkeyxx_${name} INTERFACE)
  target_include_directories(valkeyxx_${name} INTERFACE ${root} ${PROJECT_SOURCE_DIR}/include)
  target_link_libraries(valkeyxx_${name} INTERFACE ${MODULE_LINKS} ${MODULE_SEES})
endfunction()

# Lets a target include "FOLDER/...", for a folder at the root of the project, without the other folders there.
function(valkeyxx_headers_of target folder)
  set(root ${PROJECT_BINARY_DIR}/modules/${folder})
  file(MAKE_DIRECTORY ${root})
  file(CREATE_LINK ${PROJECT_SOURCE_DIR}/${folder} ${root}/${folder} SYMBOLIC)
  target_include_directories(${target} PUBLIC ${root})
endfunction()

# For the thread sanitizer of users: see src/base/race_detector.hpp.
function(valkeyxx_annotate_atomics target)
  if(CMAKE_EXECUTABLE_FORMAT STREQUAL "ELF")
    target_compile_definitions(${target} PRIVATE VALKEYXX_WEAK_SYMBOLS)
    target_compile_options(${target} PRIVATE "SHELL:-include base/race_detector.hpp")
  endif()
endfunction()

# The OBJECT library valkeyxx_part_NAME, of these modules. A unity build compiles it as one file: reading the headers
# and instantiating their templates would take half of the time if each module did it again.
# The global property VALKEYXX_PART_OF_<folder> has the NAME for each module.
function(valkeyxx_part name)
  set(target valkeyxx_part_${name})
  add_library(${target} OBJECT)
  foreach(folder IN LISTS ARGN)
    file(GLOB_RECURSE sources CONFIGURE_DEPENDS ${PROJECT_SOURCE_DIR}/src/${folder}/*.cpp)
    list(FILTER sources EXCLUDE REGEX "${VALKEYXX_UNUSED_SOURCES}")
    target_sources(${target} PRIVATE ${sources})
    set_property(GLOBAL PROPERTY VALKEYXX_PART_OF_${folder} ${name})
    string(REPLACE / _ module ${folder})
    target_link_libraries(${target} PUBLIC valkeyxx_${module})
  endforeach()
  valkeyxx_hide_internals(${target})
  valkeyxx_annotate_atomics(${target})
  # Nobody replaces our functions at load time: lets GCC inline across functions of one file, as Clang does anyway.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-semantic-interposition>)
  # Files are compiled together, yet a program takes only the functions that it needs: see --gc-sections in src/.
  # Not on Windows, where the time that GNU's assembler and linker take grows with the square of the sections.
  if(NOT WIN32)
    target_compile_options(${target} PRIVATE -ffunction-sections -fdata-sections)
  endif()
  # GCC would guess at what a virtual call may lead to and name it, and so keep it in programs that never make one.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:-fno-devirtualize-speculatively>)
  # GCC collects its garbage less often: a tenth less time, for a quarter more memory (1.3 GB).
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:GNU>:--param=ggc-min-heapsize=1000000>)
  set_target_properties(${target} PROPERTIES
    POSITION_INDEPENDENT_CODE ON UNITY_BUILD ${VALKEYXX_UNITY_BUILD} UNITY_BUILD_BATCH_SIZE 0)
  valkeyxx_warnings(${target})
  # Users' objects of static storage may outlive ours: see src/base/immortal.hpp.
  target_compile_options(${target} PRIVATE $<$<CXX_COMPILER_ID:Clang>:-Wexit-time-destructors>)
  set_property(GLOBAL APPEND PROPERTY VALKEYXX_PARTS ${target})
endfunction()
