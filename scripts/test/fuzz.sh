#!/usr/bin/env bash
# Builds the fuzzers, and runs each for some seconds: fuzz.sh SECONDS [TARGET...]
set -euo pipefail
length=$1
shift
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo fuzz
step "configure" cmake --preset fuzz
step "build" cmake --build --preset fuzz -j "$jobs"
exec python3 -B scripts/test/fuzz.py run --seconds "$length" --jobs "$jobs" "$@"
