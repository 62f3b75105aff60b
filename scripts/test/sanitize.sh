#!/usr/bin/env bash
# A part of the release check: a sanitizer on all tests that it can tell something about, in RESP2 and RESP3.
#
#   scripts/test/sanitize.sh asan|tsan
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

case ${1-} in
    asan) suites= ;;
    tsan) suites='threads;library;testing' ;;
    *) echo "usage: $0 asan|tsan" >&2 && exit 2 ;;
esac

times=$logs/$1-times.txt
: >"$times"
set_up demo test check
use_newer_server
use_new_input_seed
export VALKEYXX_TEST_BOTH_PROTOCOLS=1

configure "$1" -DVALKEYXX_TEST_SUITES="$suites"
compile "$1" build
sanitized_tests "$1"

passed "the tests with $1"
