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
    python3 -B scripts/servers/servers_summary.py "$report" --count-skipped
}

# ctest_on_server FILE SETTING OPTION...: runs ctest with a variable, NAME=VALUE, or none. It writes FILE.log and FILE.xml,
# from which servers_summary.py reads whether the tests have passed.
ctest_on_server() {
    rm -f "$1.xml"
    run "${in_memory[@]}" env ${2:+"$2"} VALKEYXX_TEST_LOGS="$VALKEYXX_TEST_LOGS/${1##*/}" \
        ctest "${@:3}" "${reporting[@]}" "$1.xml" >"$1.log" 2>&1 </dev/null || true
}

# unless_unchanged NAME FUNCTION PATH...: runs the function, unless it has passed completely with the same files in these
# paths. Its verdict is kept like those of scripts/check/verdicts.py.
unless_unchanged() {
    local folder=${VALKEYXX_VERDICTS-${XDG_CACHE_HOME:-$HOME/.cache}/valkeyxx/verdicts} subject remarks
    subject=$({ echo "$1" && declare -f "$2" && existing_files "${@:3}" | xargs -rd '\n' sha256sum; } | sha256sum)
    local verdict=$folder/${subject%% *}
    if [[ -n $folder && -e $verdict ]]; then
        touch "$verdict"  # the oldest are deleted
        echo "SKIPPED: $1, whose subject has not changed (since it passed; VALKEYXX_VERDICTS= runs it)" | pass_on_remarks
        return
    fi
    remarks=$(sed -n '/^SKIPPED: /p' "$times")
    "$2"
    [[ -z $folder || $(sed -n '/^SKIPPED: /p' "$times") != "$remarks" ]] || { mkdir -p "$folder" && touch "$verdict"; }
}

# passed WHAT: the last lines of a run. The closing line names what was skipped or repeated.
passed() {
    local remarks
    remarks=$(sed -En "/$remark_pattern/{s/ \(.*//;s/^/; /;p;}" "$times" | tr -d '\n')
    printf '\nwhere the time went (some steps ran side by side):\n%s\n\n' "$(sed -E "/$remark_pattern/d" "$times")"
    printf '%s passed in %d min %d s%s\n' "$1" "$((SECONDS / 60))" "$((SECONDS % 60))" "$remarks"
}
