#!/usr/bin/env bash
# Builds the simulation for gcov, runs it, and prints how much of src/client has run. With --missed, also which lines have not.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

work=build/coverage
set_up demo test
step "configure" cmake -S . -B $work -G Ninja -DCMAKE_CXX_COMPILER=g++ -DCMAKE_BUILD_TYPE=None -DVALKEYXX_WERROR=ON \
    -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER:-}" -DVALKEYXX_BUILD_EXAMPLES=OFF \
    -DVALKEYXX_SIMULATION_COVERAGE=ON
step "build" cmake --build $work -j "$jobs" --target valkeyxx_simulation
find $work -name '*.gcda' -delete
step "seeds 1 to 600" $work/bin/valkeyxx_simulation --runs 600
scripts/test/simulation_coverage.py $work "$@"
