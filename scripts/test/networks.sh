#!/usr/bin/env bash
# Runs a tour of the features and a rolling restart through HAProxy, twemproxy and a network like that of Kubernetes.
#
#   scripts/test/networks.sh [haproxy|twemproxy|pods|pods-single|pods-cluster|pods-sentinel ...]
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"

packages=build/networks/packages

set_up demo test
step "networks: packages" scripts/setup/unpack_packages.sh "$packages" haproxy nutcracker dnsmasq-base nftables iproute2
grep -v ^lib "$packages/versions"
configure release
compile release build --target valkeyxx_networks
exec python3 -B tests/networks/check_networks.py --packages "$packages" --logs "$logs/networks" \
    build/release/bin/valkeyxx_networks "$@"
