#!/usr/bin/env bash
# A compiler launcher that runs another compiler than the build's:
#
#   tests/compile_with.sh OTHER COMPILER [LAUNCHER...] COMPILER ARGUMENT...
set -euo pipefail
other=$1 replaced=$2
shift 2
launcher=()
while [[ $1 != "$replaced" ]]; do
    launcher+=("$1")
    shift
done
for argument; do
    [[ $argument == *.gch ]] || continue
    rm -f "$argument"    # Clang would read a precompiled header that is being replaced as part of its successor
    unset CCACHE_BASEDIR # it contains absolute paths, so another clone cannot use it
done
exec "${launcher[@]}" "$other" "${@:2}"
