# Each pattern in several processes under random faults, with a check of its invariant.
file(GLOB sources CONFIGURE_DEPENDS *.cpp)
add_executable(valkeyxx_patterns_faults ${sources})
target_link_libraries(valkeyxx_patterns_faults PRIVATE valkeyxx valkeyxx_fixtures)
valkeyxx_warnings(valkeyxx_patterns_faults)
valkeyxx_compiled_together(valkeyxx_patterns_faults 16)
target_compile_options(valkeyxx_patterns_faults PRIVATE
  ${VALKEYXX_TEST_OPTIONS} $<$<CXX_COMPILER_ID:GNU>:-Wno-subobject-linkage>)

# Each kind of fault comes once. `make soak ONLY=patterns` has all pairs.
set(patterns lock limiter consumer cache)
set(deployments sentinel cluster cluster sentinel)
foreach(pattern servers IN ZIP_LISTS patterns deployments)
  valkeyxx_test_entry(chaos.${pattern} chaos 400 valkeyxx_patterns_faults ${pattern} ${servers} 5)
  set_tests_properties(chaos.${pattern} PROPERTIES COST 30)
endforeach()
