#!/usr/bin/env bash
# `make test`: a build with assertions, and in it the unit tests, the scenarios, some seeds of the simulation, and the main
# tests on the installed server. `make check` and `make long` have the other tests.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

times=$logs/test-times.txt
: >"$times"
set_up demo test

configure test
compile test build --target valkeyxx_server_tests
# These tests often wait for servers. The rest of the build uses the time.
beside compile test rest
tests "test: servers" ctest --test-dir build/test -L integration -j "$((3 * jobs + 1))"
join
tests "test: others" ctest --test-dir build/test -L 'unit|short' -j "$((jobs + 1))"

passed "all tests"
