#!/usr/bin/env bash
# Builds the program as `make demo` does, and runs `valkeyxx playground` until Ctrl-C.
#
#   scripts/servers/playground.sh [PORT]     the servers listen on 127.0.0.1, on PORT (22000) and the next five
set -euo pipefail

first=${1:-22000}
# The program checks the port too, but only after a build of some minutes.
if ! [[ $first =~ ^[1-9][0-9]{3,4}$ ]] || ((first < 1024 || first > 65530)); then
    echo "playground: '$first' is not a port between 1024 and 65530" >&2
    exit 2
fi

# shellcheck source=../test/demo.sh
. "$(dirname "${BASH_SOURCE[0]}")/../test/demo.sh"
build_programs valkeyxx_cli >&2  # the standard output has only the URL
exec "$folder/bin/valkeyxx" playground --port "$first"
