#!/usr/bin/env bash
# Checks that programs for the released versions (tests/compatibility/releases/list.txt) work with this one. What these
# versions left on servers is read by the tests named released_*_test.cpp.
#
# Needs build/release, or the build that VALKEYXX_BUILD names, with the libraries, the command-line program and the
# examples. Everything is written below build/compatibility.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
export PYTHONDONTWRITEBYTECODE=1

work=$PWD/build/compatibility
built=$(realpath -m "${VALKEYXX_BUILD:-build/release}")
releases=tests/compatibility/releases

rm -rf "$work/released" "$work/installed"
sources=() missing=
while read -r version commit; do
    if git cat-file -e "$commit^{commit}" 2>/dev/null; then
        sources+=("$work/released/$version")
        mkdir -p "$work/released/$version"
        git archive "$commit" | tar -x -C "$work/released/$version"
    else
        missing="this clone lacks the commit $commit of release $version"
    fi
done < <(grep -v '^#' "$releases/list.txt")

if [[ -n $missing && $(git rev-parse --is-shallow-repository) != true ]]; then
    echo "$missing: correct $releases/list.txt" >&2 && exit 1
elif [[ -n $missing && -n ${CI-} ]]; then
    echo "$missing, since it is shallow: let CI fetch the whole history" >&2 && exit 1
fi

[[ -x $built/bin/valkeyxx ]] || { echo "there is no $built/bin/valkeyxx: run make check, or build the preset release" >&2 && exit 1; }

echo "--- options, exit codes, JSON fields, metrics, defaults"
tests/compatibility/program/interface.py check "$built/bin/valkeyxx" docs/reference/options.md "$releases"/*/program.json
if [[ -n $missing ]]; then
    echo "SKIPPED: the headers and programs of releases ($missing; run git fetch --unshallow)" && exit 0
fi

echo "--- the declarations in their public headers"
tests/compatibility/api/check_api_test.py
tests/compatibility/api/check_api.py . "${sources[@]}"

echo "--- their programs and tests, with this library"
cmake --install "$built" --prefix "$work/installed" >/dev/null
# Clang compiles unoptimized tests faster than GCC.
cmake -S tests/compatibility -B "$work/build" -G Ninja -DRELEASED="$work/released" \
    -DBUILT_EXAMPLES="$built/bin/examples" -DCMAKE_PREFIX_PATH="$work/installed" -DCMAKE_CXX_COMPILER=clang++-16 \
    -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER-}" -DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld
GLIBC_TUNABLES=glibc.malloc.hugetlb=1 cmake --build "$work/build" -j "${JOBS:-$(nproc)}"
# These tests cannot be changed any more, and some have deadlines that a busy machine misses.
VALKEYXX_TEST_TIME_FACTOR=${VALKEYXX_TEST_TIME_FACTOR:-3} ctest --test-dir "$work/build" --output-on-failure \
    --no-tests=error -j 8 --repeat until-pass:2 | tee "$work/tests.log"
sed -En "s|.*Test +#[0-9]+: ([^ ]+) .*\*\*\*.*|REPEATED: \1 (its first run failed; see build/compatibility/tests.log)|p" \
    "$work/tests.log"
