#!/usr/bin/env bash
# Builds the library and three examples with each compiler and standard library that is installed, runs the examples on a
# cluster, and prints a table of what passed. The exit code is 0 if everything did.
#
#   scripts/test/compilers.sh [NAME...]     only those whose names begin so, such as g++ or clang++-22-libc++
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

work=build/compilers
examples=(00_first 03_coroutine 04_pipeline)  # a cluster, the same in coroutines, and a pipeline
wanted=("$@")
all_passed=true
table=

# Each compiler with its flags: "clang++-22", "clang++-22 -stdlib=libc++".
compilers() {
    local name
    for name in g++ g++-{16..30} clang++-{22..40}; do
        command -v "$name" >/dev/null || continue
        [[ $name != g++-* || ! $(command -v "$name") -ef $(command -v g++) ]] || continue
        ! has_new_library "$name" || echo "$name"
        [[ $name != clang* ]] || ! has_new_library "$name" -stdlib=libc++ || echo "$name -stdlib=libc++"
    done
}

# As `step`, but a failure ends only this compiler's column.
passes() {
    if (step "$@"); then
        table+=$(printf ' %-8s' passed)
    else
        table+=$(printf ' %-8s' FAILED)
        all_passed=false
        return 1
    fi
}

build_library() {
    cmake -S . -B "$1/library" -G Ninja -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_COMPILER="$2" -DCMAKE_CXX_FLAGS="$3" \
        -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER-}" -DVALKEYXX_WERROR=ON \
        -DVALKEYXX_BUILD_TESTS=OFF -DVALKEYXX_BUILD_TOOLS=OFF -DVALKEYXX_BUILD_EXAMPLES=OFF &&
        cmake --build "$1/library" -j "$jobs" && cmake --install "$1/library" --prefix "$PWD/$1/installed"
}

run_examples() {
    local folder=$1 compiler=$2 flags=$3 standard=$4 example programs
    programs=$(printf "$PWD/examples/%s.cpp;" "${examples[@]}")
    cmake -S tests/compile/consumer -B "$folder/$standard" -G Ninja -DCMAKE_CXX_COMPILER="$compiler" \
        -DCMAKE_CXX_FLAGS="$flags -Wall -Wextra -Werror" -DCMAKE_CXX_STANDARD="$standard" \
        -DCMAKE_PREFIX_PATH="$PWD/$folder/installed" -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER-}" \
        -DPROGRAMS="${programs%;}" &&
        cmake --build "$folder/$standard" -j "$jobs" || return 1
    for example in "${examples[@]}"; do
        echo "--- $example"
        "$folder/$standard/$example" "$url" || return 1
    done
}

set_up demo test
scripts/setup/setup.sh compilers || echo "trying the compilers that are installed"
step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=ON
step "playground: build" cmake --build --preset release -j "$jobs" --target valkeyxx_cli

build/release/bin/valkeyxx playground --replicas 0 >"$logs/playground.log" 2>&1 </dev/null &
playground=$!
trap 'kill "$playground" 2>/dev/null || true; stop' EXIT
url=
while [[ -z $url ]]; do
    kill -0 "$playground" || { cat "$logs/playground.log" >&2 && exit 1; }
    sleep 0.1
    url=$(sed -n 's/^URL //p' "$logs/playground.log")
done

while read -r compiler flags; do
    name=$compiler${flags:+-libc++}
    is_wanted "$name" "${wanted[@]}" || continue
    table+=$(printf '\n%-20s' "$name")
    passes "$name: library" build_library "$work/$name" "$compiler" "$flags" || continue
    passes "$name: C++20" run_examples "$work/$name" "$compiler" "$flags" 20 || true
    passes "$name: C++23" run_examples "$work/$name" "$compiler" "$flags" 23 || true
done < <(compilers)

[[ -n $table ]] || { echo "none of these compilers is installed: ${wanted[*]}" >&2 && exit 1; }
printf '\n%-20s %-8s %-8s %-8s%s\n' compiler library C++20 C++23 "$table"
$all_passed
