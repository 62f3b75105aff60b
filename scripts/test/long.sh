#!/usr/bin/env bash
# `make long`: the sanitizers on what `make check` runs only without them, or with one of them. These are the tests in
# RESP2, and those that VALKEYXX_LONG_TESTS names in CMakePresets.json.
#
#   scripts/test/long.sh [asan|tsan]
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"
# shellcheck source=sanitizers.sh
. scripts/test/sanitizers.sh

times=$logs/long-times.txt
: >"$times"
set_up demo test check
use_newer_server

export VALKEYXX_TEST_BOTH_PROTOCOLS=1 VALKEYXX_INPUT_SEED=${VALKEYXX_INPUT_SEED-$RANDOM}
echo "VALKEYXX_INPUT_SEED=$VALKEYXX_INPUT_SEED"
(($# > 0)) || set -- asan tsan
for preset; do
    configure "$preset" -DVALKEYXX_LONG_TESTS=
    compile "$preset" build
    sanitized_tests "$preset"
done

passed "the long tests"
