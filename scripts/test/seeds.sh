#!/usr/bin/env bash
# `make simulate`: simulates runs with seeds that nobody has chosen, on all processors where it can.
set -euo pipefail
kind=${1-} runs=${2-} first=${3:-$((1000000 + RANDOM * 32768 + RANDOM))}
[[ "$kind $runs $first" =~ ^(engine|laws|store|backlog)\ [1-9][0-9]*\ (0|[1-9][0-9]*)$ ]] ||
  { echo "usage: seeds.sh engine|laws|store|backlog RUNS [FIRST_SEED], the last two numbers" >&2 && exit 2; }
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

set_up demo test
configure release
compile release build --target valkeyxx_simulation
echo "again with: make simulate ONLY=$kind RUNS=$runs SEED=$first"
share=$(((runs + jobs - 1) / jobs))
[[ $kind != laws ]] || share=$runs  # The limits for rare exceptions need all seeds in one count.
for ((before = 0; before < runs; before += share)); do
    echo "--runs $((runs - before < share ? runs - before : share)) --first-seed $((first + before))"
done | xargs -L 1 -P "$jobs" build/release/bin/valkeyxx_simulation "--$kind" --keep-going
