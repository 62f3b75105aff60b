#!/usr/bin/env bash
# Builds the released version, and records in tests/compatibility what its program offers and what its library stores.
# Run once after a release, so that the checks need not build the old library.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"
# shellcheck source=../../tests/compatibility/releases.sh
. tests/compatibility/releases.sh

set_up demo test
work=build/record/$released
mkdir -p "$work/source"
git archive "$released" | tar -x -C "$work/source"
step "record: configure" cmake -S "$work/source" -B "$work/build" -G Ninja -DCMAKE_CXX_COMPILER=clang++-16 \
    -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER-}" -DVALKEYXX_BUILD_TESTS=OFF -DVALKEYXX_BUILD_EXAMPLES=OFF
step "record: build" cmake --build "$work/build" -j "$jobs" --target valkeyxx_cli
step "record: writer" clang++-16 -std=c++20 -I"$work/source/include" tests/compatibility/record_once.cpp \
    "$work/build/src/libvalkeyxx.a" -lssl -lcrypto -pthread -o "$work/record_once"

program=$work/build/bin/valkeyxx
options=$work/source/docs/reference/options.md
[[ -f $options ]] || options=$work/source/docs/configuration.md # up to 0.2
tests/compatibility/interface.py record "$program" "$options" >"$work/released.json"

exec {said}< <(exec "$program" playground --replicas 0 </dev/null)
playground=$!
trap 'kill "$playground" 2>/dev/null || true; stop' EXIT
until [[ ${word-} == URL ]]; do read -r word url _ <&"$said"; done
"$work/record_once" "$url" >"$work/once_records.inc"

cp "$work/released.json" "$work/once_records.inc" tests/compatibility/
echo "recorded $released in tests/compatibility"
