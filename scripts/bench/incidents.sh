#!/usr/bin/env bash
# Takes valkeyxx and its peers through incidents; the arguments are those of bench/run_incidents.py.
# With npm, which must be that of Node.js 26, it installs ioredis and GLIDE in build/incidents.
# PKG_CONFIG_PATH and PYTHONPATH name the other peers.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"

scripts/setup/setup.sh demo bench
step "networks: packages" scripts/setup/unpack_packages.sh build/networks/packages haproxy nutcracker dnsmasq-base nftables iproute2
if command -v npm >/dev/null; then
    mkdir -p build/incidents
    cp bench/incidents/clients/package.json build/incidents
    step "peers from npm" npm install --prefix build/incidents --engine-strict --ignore-scripts --no-audit --no-fund
    export NODE_PATH=$PWD/build/incidents/node_modules
fi

tests=OFF
! scripts/setup/setup.sh --check test || tests=ON
step "configure" cmake --preset release -DVALKEYXX_BUILD_TESTS=$tests -DVALKEYXX_BUILD_BENCH=ON
step "build" cmake --build --preset release -j "$jobs" --target valkeyxx_bench_incidents
exec python3 -B bench/run_incidents.py "$@"
