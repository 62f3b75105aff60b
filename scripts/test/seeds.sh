#!/usr/bin/env bash
# `make laws`, `make store` and `make backlog`: simulates runs with seeds that nobody has chosen.
set -euo pipefail
kind=${1-} runs=${2-} first=${3:-$((1000000 + RANDOM * 32768 + RANDOM))}
[[ "$kind $runs $first" =~ ^(laws|store|backlog)\ [1-9][0-9]*\ [0-9]+$ ]] ||
  { echo "usage: seeds.sh laws|store|backlog RUNS [FIRST_SEED], the last two numbers" >&2 && exit 2; }
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

set_up demo test
configure release
compile release build --target valkeyxx_simulation
echo "again with: make $kind RUNS=$runs SEED=$first"
exec build/release/bin/valkeyxx_simulation "--$kind" --keep-going --runs "$runs" --first-seed "$first"
