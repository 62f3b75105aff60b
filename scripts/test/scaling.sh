#!/usr/bin/env bash
# Grows a cluster from three shards to five and back under load and 100,000 shard channels, on Valkey 8 and 9.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

set_up demo test
use_newer_server
configure release
compile release build --target integration_cluster
VALKEYXX_SCALING=full exec build/release/bin/integration_cluster --only=grow_and_shrink_test
