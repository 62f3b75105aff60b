# Programs of released versions, built against today's library: scripts/release/check_compatibility.sh brings their sources.
cmake_minimum_required(VERSION 3.25)
project(valkeyxx_compatibility LANGUAGES CXX)

set(RELEASED "" CACHE PATH "The sources of the released version")
set(EARLIER "" CACHE PATH "The examples of the version before, and their test")
set(BUILT_EXAMPLES "" CACHE PATH "Today's examples, built with the same library")
set(CMAKE_CXX_STANDARD 20)
set(CMAKE_RUNTIME_OUTPUT_DIRECTORY ${PROJECT_BINARY_DIR}/bin)
find_package(valkeyxx REQUIRED)
find_package(GTest REQUIRED)
find_package(OpenSSL REQUIRED)
enable_testing()

# The fixtures that the released version had.
file(GLOB fixtures ${RELEASED}/tests/support/*.cpp)
list(FILTER fixtures EXCLUDE REGEX "/unit_main\\.cpp$")
add_library(fixtures STATIC ${fixtures} ${RELEASED}/tests/integration/all_faces.cpp)
set_target_properties(fixtures PROPERTIES UNITY_BUILD ON UNITY_BUILD_BATCH_SIZE 40)
target_include_directories(fixtures PUBLIC ${RELEASED}/tests)
target_link_libraries(fixtures PUBLIC valkeyxx::valkeyxx GTest::gtest OpenSSL::SSL)

# A test as it was.
function(old_test name source)
  add_executable(${name} ${source})
  target_link_libraries(${name} PRIVATE fixtures)
  add_test(NAME ${name} COMMAND ${name})
endfunction()

# What the users of a version were shown, and the test that runs it. Recipes are only built.
function(old_examples version root test)
  set(folder ${PROJECT_BINARY_DIR}/bin/${version})
  file(MAKE_DIRECTORY ${folder})
  file(GLOB examples RELATIVE ${root} ${root}/examples/*.cpp ${root}/examples/recipes/*.cpp)
  foreach(source IN LISTS examples)
    cmake_path(GET source STEM name)
    if(IS_SYMLINK ${folder}/${name})
      file(REMOVE ${folder}/${name})
    endif()
    # An example that has not changed since is built already.
    execute_process(COMMAND ${CMAKE_COMMAND} -E compare_files ${root}/${source} ${PROJECT_SOURCE_DIR}/../../${source}
      RESULT_VARIABLE changed)
    if(NOT changed AND EXISTS ${BUILT_EXAMPLES}/${name})
      file(CREATE_LINK ${BUILT_EXAMPLES}/${name} ${folder}/${name} SYMBOLIC)
      continue()
    endif()
    add_executable(${version}_${name} ${root}/${source})
    target_link_libraries(${version}_${name} PRIVATE valkeyxx::valkeyxx)
    set_target_properties(${version}_${name} PROPERTIES OUTPUT_NAME ${name} RUNTIME_OUTPUT_DIRECTORY ${folder})
    if(name MATCHES "no_exceptions")
      target_compile_options(${version}_${name} PRIVATE -fno-exceptions -fno-rtti)
    endif()
  endforeach()
  old_test(${version}_examples_test ${root}/${test})
  target_compile_definitions(${version}_examples_test PRIVATE VALKEYXX_EXAMPLES="${folder}")
endfunction()

old_test(transaction_test ${RELEASED}/tests/integration/client/transaction_test.cpp)
old_test(cluster_sync_test ${RELEASED}/tests/integration/cluster/cluster_sync_test.cpp)
old_examples(released ${RELEASED} tests/integration/examples/examples_test.cpp)
old_examples(earlier ${EARLIER} tests/integration/examples_test.cpp)

# The project that stands for those of users.
add_executable(consumer ${RELEASED}/tests/compile/consumer/main.cpp)
target_link_libraries(consumer PRIVATE valkeyxx::valkeyxx)
add_test(NAME consumer COMMAND consumer)
