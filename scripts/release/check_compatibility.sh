#!/usr/bin/env bash
# Checks that programs for the released versions (tests/compatibility/releases.sh) work with this one. What these versions
# left on servers is read by tests/integration/client/released_data_test.cpp.
#
# Needs build/release with the command-line program and the examples. Everything is written below build/compatibility.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=../../tests/compatibility/releases.sh
. tests/compatibility/releases.sh

work=$PWD/build/compatibility
built=$PWD/build/release

echo "--- options, exit codes, JSON fields, metrics, defaults"
tests/compatibility/interface.py check "$built/bin/valkeyxx" docs/reference/options.md tests/compatibility/released.json

for commit in "$released" "$earlier"; do
    ! git cat-file -e "$commit^{commit}" 2>/dev/null || continue
    if [[ $(git rev-parse --is-shallow-repository) == true ]]; then
        echo "skipped: this clone is shallow and lacks the released commit $commit; run git fetch --unshallow" && exit 0
    fi
    echo "there is no commit $commit" >&2 && exit 1
done

rm -rf "$work/released" "$work/earlier" "$work/installed"
mkdir -p "$work/released" "$work/earlier"
git archive "$released" examples tests | tar -x -C "$work/released"
git archive "$earlier" examples tests/integration/examples_test.cpp | tar -x -C "$work/earlier"
cmake --install "$built" --prefix "$work/installed" >/dev/null

echo "--- their programs and tests, with this library"
# Clang compiles unoptimized tests faster than GCC.
cmake -S tests/compatibility -B "$work/build" -G Ninja -DRELEASED="$work/released" -DEARLIER="$work/earlier" \
    -DBUILT_EXAMPLES="$built/bin/examples" -DCMAKE_PREFIX_PATH="$work/installed" -DCMAKE_CXX_COMPILER=clang++-16 \
    -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER-}" -DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld
GLIBC_TUNABLES=glibc.malloc.hugetlb=1 cmake --build "$work/build" -j "${JOBS:-$(nproc)}"
# These tests cannot be changed any more, and some have deadlines that a busy machine misses.
VALKEYXX_TEST_TIME_FACTOR=${VALKEYXX_TEST_TIME_FACTOR:-3} ctest --test-dir "$work/build" --output-on-failure \
    --no-tests=error -j 4 --repeat until-pass:2
