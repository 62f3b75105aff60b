#!/usr/bin/env bash
# Causes faults for which doctor prints steps, also with a dead primary, and follows the steps.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

set_up demo test
configure release
compile release build --target integration_cli
VALKEYXX_ALL_ADVICE=1 build/release/bin/integration_cli --only=cli_advice_test
