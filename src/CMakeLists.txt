# The sources for other systems, and those for a build with or without OpenSSL.
set(not_for_linux "posix|windows|portable")
set(not_for_posix "linux|windows")
set(not_for_windows "linux|posix|unix")
set(VALKEYXX_UNUSED_SOURCES "/src/io/system/(${not_for_${VALKEYXX_SYSTEM}})/")
if(VALKEYXX_TLS)
  set(openssl OpenSSL::SSL OpenSSL::Crypto)
  string(APPEND VALKEYXX_UNUSED_SOURCES "|_absent\\.cpp$")
else()
  set(openssl "")
  string(APPEND VALKEYXX_UNUSED_SOURCES "|/src/io/tls/|/signature_v4\\.cpp$")
endif()

# Arrows point down only. Without sockets, clocks and threads: base <- resp <- command_core <- {commands, protocol,
# topology <- routing} <- features, base <- config. With them: base <- io <- secrets, and the client, which sees both sides.
valkeyxx_module(base)
valkeyxx_module(resp         SEES base)
valkeyxx_module(command_core SEES resp)
valkeyxx_module(commands     SEES command_core)
valkeyxx_module(types        SEES command_core LINKS Boost::headers)
valkeyxx_module(protocol     SEES command_core LINKS Boost::headers)
valkeyxx_module(topology     SEES command_core)
valkeyxx_module(routing      SEES topology LINKS Boost::headers)
valkeyxx_module(features/blocking     SEES routing)
valkeyxx_module(features/caching      SEES routing)
valkeyxx_module(features/exactly_once SEES routing protocol)
valkeyxx_module(features/membership   SEES routing)
valkeyxx_module(features/pubsub       SEES routing)
valkeyxx_module(features/scan         SEES features/membership)
valkeyxx_module(config       SEES base)
valkeyxx_module(telemetry    SEES topology)
valkeyxx_module(io           SEES base LINKS Boost::headers Threads::Threads ${openssl} ${VALKEYXX_SYSTEM_LIBRARIES})
valkeyxx_module(secrets      SEES io)
valkeyxx_module(client/connection   SEES features/blocking features/caching protocol io)
valkeyxx_module(client/engine       SEES client/connection)
valkeyxx_module(client/cache        SEES client/engine)
valkeyxx_module(client/exactly_once SEES client/engine features/exactly_once)
valkeyxx_module(client/replication  SEES client/engine)
valkeyxx_module(client/fanout       SEES client/replication features/scan)
valkeyxx_module(client/pipeline     SEES client/fanout client/exactly_once)
valkeyxx_module(client/assembly     SEES client/cache client/pipeline)
valkeyxx_module(client/discovery    SEES client/engine features/membership config)
valkeyxx_module(client/pubsub       SEES client/engine features/pubsub)
valkeyxx_module(client/api          SEES client/assembly client/discovery client/pubsub)
valkeyxx_module(patterns     SEES routing io)  # and of the client, only its public interface

# A header instead of a definition, so that a compiler cache serves all files that do not include it.
set(chosen ${PROJECT_BINARY_DIR}/modules/io)
file(CONFIGURE OUTPUT ${chosen}/chosen_system.hpp CONTENT "#include \"io/system/${VALKEYXX_SYSTEM}/native.hpp\"\n")
target_include_directories(valkeyxx_io INTERFACE ${chosen})

# The longest first, so that none of them is compiled alone in the end.
valkeyxx_part(engine    io client/connection client/engine client/cache client/exactly_once client/replication
                        client/fanout client/pipeline client/assembly)  # one file, so that hooks are inlined
valkeyxx_part(api       client/pubsub client/api)
valkeyxx_part(logic     base resp command_core protocol routing features/blocking features/caching features/exactly_once
                        features/membership features/pubsub features/scan)
valkeyxx_part(commands  commands telemetry types)
valkeyxx_part(patterns  patterns)
valkeyxx_part(discovery client/discovery secrets)
valkeyxx_part(setup     config topology)

valkeyxx_private_asio(valkeyxx_part_engine valkeyxx_part_api valkeyxx_part_patterns valkeyxx_part_discovery)
valkeyxx_optimized_for_size(valkeyxx_part_setup valkeyxx_part_discovery)
valkeyxx_unoptimized_for_tests(valkeyxx_part_engine valkeyxx_part_api valkeyxx_part_commands valkeyxx_part_discovery
  valkeyxx_part_patterns)
# These have random tests, which the thread sanitizer does not run.
valkeyxx_unoptimized_with_thread_sanitizer(valkeyxx_part_logic valkeyxx_part_setup)

# The library users link: every module's objects, the public headers, nothing of src/.
function(valkeyxx_library target)
  add_library(${target} ${ARGN})
  get_property(parts GLOBAL PROPERTY VALKEYXX_PARTS)
  foreach(part IN LISTS parts)
    target_sources(${target} PRIVATE $<TARGET_OBJECTS:${part}>)
  endforeach()
  target_include_directories(${target} PUBLIC $<BUILD_INTERFACE:${PROJECT_SOURCE_DIR}/include>)
  target_compile_features(${target} PUBLIC cxx_std_20)
  target_link_libraries(${target} PUBLIC Boost::headers Threads::Threads ${VALKEYXX_SYSTEM_LIBRARIES} PRIVATE ${openssl})
  valkeyxx_private_boost(${target})
  if(NOT PROJECT_IS_TOP_LEVEL)  # as if it were installed: the warnings of the parent do not apply to the headers
    set_target_properties(${target} PROPERTIES SYSTEM ON)
  endif()
  # Before 1.0 every minor version may change the ABI.
  set_target_properties(${target} PROPERTIES
    VERSION ${PROJECT_VERSION} SOVERSION ${PROJECT_VERSION_MAJOR}.${PROJECT_VERSION_MINOR})
endfunction()

valkeyxx_library(valkeyxx)
add_library(valkeyxx::valkeyxx ALIAS valkeyxx)
get_target_property(type valkeyxx TYPE)
if(type STREQUAL STATIC_LIBRARY)
  # A program that links the archive leaves out what it does not call. pkg-config's users get the same from
  # valkeyxx.pc.in.
  target_link_options(valkeyxx INTERFACE ${VALKEYXX_DROP_UNUSED})
endif()
if(type STREQUAL STATIC_LIBRARY AND NOT WIN32)
  # The same objects as a shared library, for packages that have both, and for tests.
  valkeyxx_library(valkeyxx_shared SHARED)
  set_target_properties(valkeyxx_shared PROPERTIES OUTPUT_NAME valkeyxx EXPORT_NAME valkeyxx)
  if(NOT VALKEYXX_SHARED_TOO)
    set_target_properties(valkeyxx_shared PROPERTIES EXCLUDE_FROM_ALL ON)
  endif()
endif()
