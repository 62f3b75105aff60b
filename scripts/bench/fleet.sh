#!/usr/bin/env bash
# Simulates both fleets in all scenarios, checks their bounds, and draws docs/images/fleet*.svg, also if one is broken.
#
#   scripts/bench/fleet.sh [FOLDER]     draws into that folder
set -euo pipefail
pictures=${1:+$(realpath "$1")}
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test
step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=ON
step "build" cmake --build --preset release -j "$jobs" --target valkeyxx_simulation

# A scenario with 2,000 clients takes up to 4 GB, and is a third faster with huge pages.
at_once=$((jobs < 2 ? jobs : 2))
export GLIBC_TUNABLES=glibc.malloc.hugetlb=1

verdict=0
simulate() {
    local counts=build/fleet-$1.csv code=0
    echo
    build/release/bin/valkeyxx_simulation --fleet "$1" --csv "$counts" --jobs "$at_once" || code=$?
    ((code <= 1)) || exit "$code"
    ((code == 0)) || verdict=1
    python3 -B scripts/bench/draw_fleet.py "$counts" "${pictures:-docs/images}/$2"
}
simulate many-clients fleet.svg
simulate large-cluster fleet-large-cluster.svg
exit "$verdict"
