#!/usr/bin/env bash
# Installs packages of another release of Debian, from the mirror that apt uses. It needs root rights, and is for
# containers and bare roots: no one release has GCC 16, CMake 4.4 and clang-format 16.
#
#   scripts/setup/install_from.sh bookworm clang-format-16
#   scripts/setup/install_from.sh experimental {cmake,cmake-data}/experimental     in place of the system's version
set -euo pipefail
umask 022  # apt reads its sources as another user
# shellcheck source=private_apt.sh
. "$(dirname "${BASH_SOURCE[0]}")/private_apt.sh"

(($# > 1)) || { echo "usage: scripts/setup/install_from.sh RELEASE PACKAGE..." >&2 && exit 2; }
release=$1
shift
apt-get update -q
mirror=$(debian_mirror)
sources=${VALKEYXX_SYSTEM_ROOT-}/etc/apt/sources.list.d/valkeyxx-$release.sources
trap 'rm -f "$sources"' EXIT  # nothing else is to come from there
debian_source "${mirror#* }" "$release" >"$sources"
apt-get update -q --error-on=any
DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends "$@"
