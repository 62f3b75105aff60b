#!/usr/bin/env bash
# Runs the patterns under random faults, in a cluster and with Sentinel, all at once: patterns.sh [SECONDS] [PATTERN...]
set -euo pipefail
length=${1:-600} patterns=("${@:2}")
[ ${#patterns[@]} -gt 0 ] || patterns=(lock limiter consumer cache)
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test
step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=ON
step "build" cmake --build --preset release -j "$jobs" --target valkeyxx_patterns_faults
for pattern in "${patterns[@]}"; do
  printf '%s\n' "$pattern cluster $length" "$pattern sentinel $length"
done | xargs -L 1 -P 0 build/release/bin/valkeyxx_patterns_faults
