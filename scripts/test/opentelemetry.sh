#!/usr/bin/env bash
# Builds and tests valkeyxx::opentelemetry. Not part of `make long`: the SDK's headers take long to compile.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

configure() { cmake --preset release -DVALKEYXX_BUILD_TESTS=ON -DVALKEYXX_OPENTELEMETRY="$1"; }

step "set-up" scripts/setup/setup.sh demo test opentelemetry
use_ccache  # which may have been installed just now
step "configure" configure ON
trap 'configure OFF >/dev/null' EXIT  # other builds in this folder leave it out again
step "build" cmake --build --preset release -j "$jobs" --target integration_opentelemetry
show='tests passed' step "tests" ctest --test-dir build/release -R integration.opentelemetry_test --output-on-failure \
    --no-tests=error
