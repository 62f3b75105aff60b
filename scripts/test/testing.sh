# What the scripts that run tests share; sourced in place of steps.sh.
# shellcheck shell=bash disable=SC2034
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

# The logs of servers in tests that failed.
export VALKEYXX_TEST_LOGS=$PWD/$logs/servers
rm -rf "$VALKEYXX_TEST_LOGS"

# Builds beside the tests keep the disk busy, and a server that waits for it answers nobody. So tests keep their files
# in memory if there is room. They also run programs from there.
in_memory=()
if [[ -w /dev/shm && $(findmnt -no OPTIONS /dev/shm) != *noexec* ]] &&
    (($(df --output=avail /dev/shm | tail -n 1) > 1000000)); then
    in_memory=(env TMPDIR=/dev/shm)
fi

# Sanitizers of this age need their shadow memory where kernels with more than 28 bits of randomness may put the program.
fixed_addresses=(setarch "$(uname -m)" -R)
"${fixed_addresses[@]}" true 2>/dev/null || fixed_addresses=()

# For the tests that start a newer Valkey beside the usual one. Where it cannot be had, they are skipped.
use_newer_server() {
    local folder
    if folder=$(scripts/servers/debian_server.sh forky 2>"$logs/newer-server.log"); then
        export VALKEY_NEWER_BIN_DIR=$folder
    else
        skipped "the tests with a newer server" "$logs/newer-server.log"
    fi
}

# Tests with random input use a fixed seed, unless this has drawn another.
use_new_input_seed() {
    export VALKEYXX_INPUT_SEED=${VALKEYXX_INPUT_SEED-$RANDOM}
    echo "VALKEYXX_INPUT_SEED=$VALKEYXX_INPUT_SEED"
}

# configure PRESET [OPTION...]
configure() { step "$1: configure" cmake --preset "$1" -DVALKEYXX_BUILD_TESTS=ON "${@:2}"; }

# compile PRESET NAME [OPTION...]
compile() { step "$1: $2" cmake --build --preset "$1" -j "$jobs" "${@:3}"; }

# Options of ctest. The report, whose file follows them, has all that GoogleTest says about each test.
reporting=(--output-on-failure --no-tests=error --test-output-size-passed 10000000 --test-output-size-failed 10000000
    --output-junit)

# tests NAME COMMAND...: the command takes the options of ctest. It ends with a count of the tests that were skipped.
tests() {
    local report=$PWD/$logs/${1//: /-}.xml
    rm -f "$report"
    show='tests passed' step "$1" "${in_memory[@]}" "${@:2}" "${reporting[@]}" "$report"
    python3 -B scripts/servers/servers_summary.py "$report" --count-skipped || [[ -n $failed ]]
}

# ctest_on_server FILE SETTING OPTION...: runs ctest with a variable, NAME=VALUE, or none. It writes FILE.log and FILE.xml,
# from which servers_summary.py reads whether the tests have passed.
ctest_on_server() {
    rm -f "$1.xml"
    run "${in_memory[@]}" env ${2:+"$2"} VALKEYXX_TEST_LOGS="$VALKEYXX_TEST_LOGS/${1##*/}" \
        ctest "${@:3}" "${reporting[@]}" "$1.xml" >"$1.log" 2>&1 </dev/null || true
}

# sanitized_tests PRESET: runs the tests of a build with a sanitizer. Most of them wait for servers.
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
    # Unit tests compute, so fewer of them run at once. A build need not have any.
    if [[ $(ctest --test-dir "build/$1" --show-only -L unit) != *"Total Tests: 0"* ]]; then
        tests "$1: unit" "${sanitized[@]}" -L unit -j "$jobs"
    fi
    tests "$1: others" "${sanitized[@]}" -LE unit -j "$((3 * jobs))"
}

# passed WHAT: the last lines of a run, with the time of each step. The closing line names what was skipped.
passed() {
    local remarks
    remarks=$(sed -En "/$remark_pattern/{s/ \(.*//;s/^/; /;p;}" "$times" | tr -d '\n')
    printf '\nwhere the time went (the sum counts steps that ran side by side twice):\n'
    sed -E "/$remark_pattern/d" "$times" | awk '{print; sum += $(NF - 1)} END {printf "  %-20s %8.1f s\n\n", "sum", sum}'
    [[ -z $failed ]] || { echo "FAILED:$failed" && exit 1; }
    printf '%s passed in %d min %d s%s\n' "$1" "$((SECONDS / 60))" "$((SECONDS % 60))" "$remarks"
}
