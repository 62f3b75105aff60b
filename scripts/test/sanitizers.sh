# Runs the tests of a build with a sanitizer; sourced by .ci/run and long.sh, after testing.sh.
# shellcheck shell=bash disable=SC2154

# sanitized_tests PRESET. Unit tests compute, all others mostly wait for servers.
sanitized_tests() {
    # Tests start hundreds of programs, each in two thirds of the time if a thread remembers fewer frames that have
    # returned and an allocation fewer of its callers.
    local asan=max_uar_stack_size_log=16:malloc_context_size=15 tsan='' symbolizer
    # Clang's package has no program that finds the names and lines for a report; GCC's has one.
    if symbolizer=$(command -v addr2line); then
        asan+=:external_symbolizer_path=$symbolizer
        tsan=external_symbolizer_path=$symbolizer
    fi
    local sanitized=(env VALKEYXX_TEST_TIME_FACTOR=3 ASAN_OPTIONS="$asan" TSAN_OPTIONS="$tsan" "${fixed_addresses[@]}"
        ctest --test-dir "build/$1")
    tests "$1: unit" "${sanitized[@]}" -L unit -j "$jobs"
    tests "$1: others" "${sanitized[@]}" -LE unit -j "$((3 * jobs))"
}
