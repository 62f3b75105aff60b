#!/usr/bin/env bash
# Builds the library with another version of Boost, and runs the tests of Asio's requirements with it.
#
#   scripts/test/boost.sh PREFIX     the Boost in PREFIX/include
#   scripts/test/boost.sh            the newest one of conda-forge, which micromamba installs in build/boost-headers
set -euo pipefail
prefix=${1:+$(realpath "$1")}
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

if [[ -z $prefix ]]; then
    command -v micromamba >/dev/null || { echo "install micromamba, or name a Boost: make boost BOOST=FOLDER" >&2 && exit 1; }
    prefix=$PWD/build/boost-headers
    step "install" micromamba create -y -p "$prefix" --override-channels -c conda-forge libboost-headers
fi
version=$(sed -n 's/^#define BOOST_LIB_VERSION "\(.*\)"/\1/p' "$prefix/include/boost/version.hpp")
work=build/boost-$version
echo "Boost ${version/_/.}"

set_up demo test
# Without optimization, which would take most of the time.
step "configure" cmake --preset release -B "$work" -DVALKEYXX_BUILD_TESTS=ON -DCMAKE_CXX_FLAGS_RELEASE=-O0 \
    -DBoost_NO_BOOST_CMAKE=ON -DBoost_INCLUDE_DIR="$prefix/include"
step "build" cmake --build "$work" -j "$jobs" --target integration_asio
show='tests passed' step "tests" ctest --test-dir "$work" -R 'integration\.asio_' --output-on-failure --no-tests=error
