#!/usr/bin/env bash
# Builds the library with another version of Boost, and runs the tests of Asio's requirements with it.
#
#   scripts/test/boost.sh PREFIX     the Boost in PREFIX/include
set -euo pipefail
prefix=$(realpath "${1:?name the folder that has include/boost}")
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

version=$(sed -n 's/^#define BOOST_LIB_VERSION "\(.*\)"/\1/p' "$prefix/include/boost/version.hpp")
work=build/boost-$version
echo "Boost ${version/_/.}"

set_up demo test
# Without optimization, which would take most of the time.
step "configure" cmake --preset release -B "$work" -DVALKEYXX_BUILD_TESTS=ON -DCMAKE_CXX_FLAGS_RELEASE=-O0 \
    -DBoost_NO_BOOST_CMAKE=ON -DBoost_INCLUDE_DIR="$prefix/include"
step "build" cmake --build "$work" -j "$jobs" --target integration_asio
show='tests passed' step "tests" ctest --test-dir "$work" -R 'integration\.asio_' --output-on-failure --no-tests=error
