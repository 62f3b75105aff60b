#!/usr/bin/env bash
# Builds the demo and runs it; exits with its exit code. A script that sources this file gets only `build_programs`.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

# build_programs TARGET...: installs the packages that they need, and builds them in $folder/bin.
build_programs() {
    scripts/setup/setup.sh demo

    if [[ $OSTYPE == linux* && $(compiler_kind g++) == gcc ]] && command -v ld.lld >/dev/null; then
        # Tests and benchmarks need more packages than the demo. Where these are installed they stay configured, so that
        # going back and forth between `make demo` and `make long` rebuilds nothing.
        local more=OFF
        ! scripts/setup/setup.sh --check test || more=ON
        folder=build/release
        step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=$more -DVALKEYXX_BUILD_BENCH=$more
    else  # the preset needs GCC and lld
        folder=build/demo
        step "configure" cmake -S . -B $folder -G Ninja -DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_COMPILER="$(find_compiler)" \
            -DVALKEYXX_BUILD_TESTS=OFF -DVALKEYXX_BUILD_EXAMPLES=OFF
    fi
    step "build" cmake --build $folder -j "$jobs" --target "$@"
}

if [[ ${BASH_SOURCE[0]} == "$0" ]]; then
    build_programs valkeyxx_demo valkeyxx_cli

    code=0
    $folder/bin/valkeyxx_demo "$@" </dev/null || code=$?
    if ((code == 0)); then
        echo "make demo: passed in $SECONDS s, set-up and build included"
    else
        echo "make demo: FAILED with exit code $code after $SECONDS s"
    fi
    exit "$code"
fi
