#!/usr/bin/env bash
# Runs clang-tidy. It needs no build, and configures folders of its own.
#
#   scripts/check/tidy.sh [PATH...]     only the files whose paths begin so
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

set_up demo test check

# configure NAME OPTION...: the two folders together have all sources that compile on Linux.
configure() {
    step "tidy: configure $1" cmake -S . -B "build/tidy/$1" -G Ninja -DCMAKE_CXX_COMPILER=clang++-22 "${@:2}"
}
configure linux -DVALKEYXX_BUILD_BENCH=ON
configure posix -DVALKEYXX_SYSTEM=posix -DVALKEYXX_TLS=OFF -DVALKEYXX_BUILD_EXAMPLES=OFF
exec python3 -B scripts/check/tidy.py build/tidy/linux build/tidy/posix --only "$@"
