#!/usr/bin/env bash
# `make test`: the release build, with its unit and integration tests on the installed server, and the simulation of
# a backlog. `make check` adds the other runs with random faults, and the tests of the examples, of the repository, of
# packaging and of costs.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

times=$logs/test-times.txt
: >"$times"
set_up demo test

configure release
compile release build --target valkeyxx_server_tests
# These tests often wait for servers. The rest of the build uses the time.
beside compile release rest --target valkeyxx_unit_tests valkeyxx_simulation
tests "release: servers" ctest --test-dir build/release -L integration -LE examples -j "$((3 * jobs + 1))"
join
tests "release: unit" ctest --test-dir build/release -L unit -j "$((jobs + 1))"
tests "release: backlog" ctest --test-dir build/release -R '^simulation\.backlog$'

passed "all tests"
