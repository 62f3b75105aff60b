# What `make test`, `make check` and `make platforms` share; sourced in place of steps.sh.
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

# Where it cannot be had, the tests of what only a newer Valkey has are skipped.
use_newer_server() {
    local folder
    if folder=$(scripts/servers/debian_server.sh forky 2>"$logs/newer-server.log"); then
        export VALKEY_NEWER_BIN_DIR=$folder
    else
        echo "no newer server beside the system's: see $logs/newer-server.log"
    fi
}

configure() { step "$1: configure" cmake --preset "$1" -DVALKEYXX_BUILD_TESTS=ON; }

# compile PRESET NAME [OPTION...]
compile() { step "$1: $2" cmake --build --preset "$1" -j "$jobs" "${@:3}"; }

# tests NAME COMMAND...: the command takes the options of ctest.
tests() { show='tests passed' step "$1" "${in_memory[@]}" "${@:2}" --output-on-failure --no-tests=error; }

# passed WHAT: the last lines of a run.
passed() {
    printf '\nwhere the time went (some steps ran side by side):\n%s\n\n' "$(<"$times")"
    printf '%s passed in %d min %d s\n' "$1" "$((SECONDS / 60))" "$((SECONDS % 60))"
}
