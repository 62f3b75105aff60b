#!/usr/bin/env bash
# Builds and tests what a small change concerns: see quick.py.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test
exec python3 -B scripts/test/quick.py "$@"
