#!/usr/bin/env bash
# Kills primaries whose replicas lag while 64 callers write, and counts lost and doubled writes: failovers.sh [ROUNDS]
set -euo pipefail
rounds=${1:-20}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || { echo "failovers: '$rounds' is not a number of rounds" >&2 && exit 2; }
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test
step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=ON
step "build" cmake --build --preset release -j "$jobs" --target integration_exactly_once
VALKEYXX_FAILOVER_ROUNDS=$rounds exec build/release/bin/integration_exactly_once --only=failover_rounds_test
