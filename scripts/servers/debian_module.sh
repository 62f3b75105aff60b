#!/usr/bin/env bash
# Puts the module in a package of Debian 12 into the build folder, and says where its file is. Nothing is installed.
#
#   export VALKEYXX_TEST_MODULES=$(scripts/servers/debian_module.sh redis-redisearch)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=../setup/private_apt.sh
. scripts/setup/private_apt.sh

package=${1:?usage: scripts/servers/debian_module.sh PACKAGE}
module=$PWD/build/servers/$package.so
if [[ ! -f $module ]]; then
    work=$PWD/build/servers/$package.new
    rm -rf "$work"
    private_apt "$work/apt" bookworm
    (cd "$work" && apt-get update -q --error-on=any && apt-get download -q "$package" && dpkg-deb -x ./*.deb root) >&2
    install -m 755 "$work"/root/usr/lib/redis/modules/*.so "$work/module"  # a server loads only what is executable
    mv "$work/module" "$module"
    rm -rf "$work"
fi
echo "$module"
