#!/usr/bin/env bash
# `make laws`: checks the laws of the simulation with seeds that nobody has chosen: laws.sh RUNS [FIRST_SEED]
set -euo pipefail
runs=${1-} first=${2:-$((1000000 + RANDOM * 32768 + RANDOM))}
[[ "$runs $first" =~ ^[1-9][0-9]*\ [0-9]+$ ]] || { echo "usage: laws.sh RUNS [FIRST_SEED], both numbers" >&2 && exit 2; }
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

set_up demo test
configure release
compile release build --target valkeyxx_simulation
echo "again with: make laws RUNS=$runs SEED=$first"
exec build/release/bin/valkeyxx_simulation --laws --keep-going --runs "$runs" --first-seed "$first"
