#!/usr/bin/env bash
# Hands over and restarts all servers while synchronous and asynchronous clients write, on Valkey 8 and 9: maintenance.sh [ROUNDS]
set -euo pipefail
rounds=${1:-20}
[[ $rounds =~ ^[1-9][0-9]*$ ]] || { echo "maintenance: '$rounds' is not a number of rounds" >&2 && exit 2; }
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

run_rounds() { VALKEYXX_MAINTENANCE_ROUNDS=$rounds build/release/bin/integration_exactly_once --only=maintenance_test; }

set_up demo test
use_newer_server
configure release
compile release build --target integration_exactly_once
echo "On the installed server:"
run_rounds
echo "On the newer server:"
VALKEY_BIN_DIR=${VALKEY_NEWER_BIN_DIR:?there is none} run_rounds
