#!/usr/bin/env bash
# Causes faults for which doctor advises commands, also with a dead primary, and follows the advice.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

set_up demo test
configure release
compile release build --target integration_cli
# The tests mostly wait, so several run at a time.
parts=6
seq 0 $((parts - 1)) | VALKEYXX_ALL_ADVICE=1 GTEST_TOTAL_SHARDS=$parts xargs -P "$parts" -I '{}' \
    "${in_memory[@]}" env 'GTEST_SHARD_INDEX={}' build/release/bin/integration_cli --only=cli_advice_test
