#!/usr/bin/env bash
# Runs the first three tests of docs/testing.md many times, eight at a time beside a busy loop on each core. Fails if
# one run fails, or if a process or file is left.
#
#   scripts/test/repeat_guide_tests.sh RUNS
set -euo pipefail
runs=$1
[[ $runs =~ ^[1-9][0-9]*$ ]] || { echo "repeat_guide_tests: '$runs' is not a number of runs" >&2 && exit 2; }
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"
work=$PWD/build/repeated

build_tests() {
    cmake --install build/release --prefix "$work/installed" &&
        cmake -S examples/testing -B "$work/build" -G Ninja -DCMAKE_PREFIX_PATH="$work/installed" &&
        cmake --build "$work/build"
}

run_all() {
    local loops=() code=0
    for _ in $(seq "$jobs"); do
        while :; do :; done &
        loops+=($!)
    done
    seq "$runs" | TMPDIR=$work/tmp xargs -P 8 -I '{}' "$work/build/wallets_test" --gtest_filter='wallets.*' || code=$?
    kill "${loops[@]}"
    return "$code"
}

# A server runs in its folder, and the process that removes a folder has it as an argument.
nothing_is_left() {
    local left
    left=$(ls -A "$work/tmp")
    # find fails for processes that end meanwhile, and pgrep if it finds none.
    left+=$(find /proc/[0-9]*/cwd -maxdepth 0 -lname "$work/tmp/*" 2>/dev/null || true)
    left+=$(pgrep -af "$work/tmp/" || true)
    echo "$left"
    [[ -z $left ]]
}

set_up demo test
rm -rf "$work/tmp"
mkdir -p "$work/tmp"
configure release
compile release build --target valkeyxx valkeyxx_testing
step "repeated: build" build_tests
step "repeated: runs" run_all
step "repeated: traces" nothing_is_left
echo "$runs runs passed, and left no process or file"
