#!/usr/bin/env bash
# `make test`: the release build, and the tests of its behaviour on the installed server. `make check` adds those of the
# repository, of packaging and of costs.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

times=$logs/test-times.txt
: >"$times"
set_up demo test

configure release
compile release build --target valkeyxx_server_tests
# These tests often wait for servers. The rest of the build uses the time.
with_servers='integration|chaos'
beside compile release rest --target valkeyxx_unit_tests valkeyxx_simulation
tests "release: servers" ctest --test-dir build/release -L "$with_servers" -j "$((3 * jobs))"
join
# Nearly all others compute.
tests "release: others" ctest --test-dir build/release -LE "$with_servers|$only_in_check" -j "$((jobs + 1))"

passed "all tests"
