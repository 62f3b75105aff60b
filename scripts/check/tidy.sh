#!/usr/bin/env bash
# Runs clang-tidy on what changed since it last passed.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test check
for preset in asan release; do
    step "$preset: configure" cmake --preset "$preset" -DVALKEYXX_BUILD_TESTS=ON
done
exec python3 -B scripts/check/tidy.py build/asan build/release
