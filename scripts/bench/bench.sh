#!/usr/bin/env bash
# Builds the benchmarks and runs them; the arguments are those of bench/run.py. With `isolation`, `large`, `wide` or
# `ycsb` first: that benchmark, and the arguments of its bench/run_*.py. With `replicas`, `patterns` or `footprint` first:
# that program, and its arguments.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

targets=(valkeyxx_bench) runner=(python3 bench/run.py)
if [[ ${1-} == isolation ]]; then
    targets=(valkeyxx_bench_isolation) runner=(python3 bench/run_isolation.py)
    shift
elif [[ ${1-} == large ]]; then
    targets=(valkeyxx_bench_large valkeyxx_cli) runner=(python3 -B bench/run_large.py)
    shift
elif [[ ${1-} == wide ]]; then
    targets=(valkeyxx_bench_wide) runner=(python3 -B bench/run_wide.py)
    shift
elif [[ ${1-} == ycsb ]]; then
    runner=(python3 -B bench/run_ycsb.py)
    shift
elif [[ ${1-} == replicas || ${1-} == patterns || ${1-} == footprint ]]; then
    targets=("valkeyxx_bench_$1") runner=("build/release/bin/$1/valkeyxx_bench_$1")
    shift
fi
scripts/setup/setup.sh demo bench

tests=OFF
! scripts/setup/setup.sh --check test || tests=ON
step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=$tests -DVALKEYXX_BUILD_BENCH=ON
step "build" cmake --build --preset release -j "$jobs" --target "${targets[@]}"
exec "${runner[@]}" "$@"
