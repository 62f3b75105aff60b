#!/usr/bin/env bash
# Checks that tests notice errors: compiles the mutations of tests/mutations/list.toml and runs their tests. See mutate.py.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test
JOBS=$jobs exec python3 scripts/test/mutate.py "$@"
