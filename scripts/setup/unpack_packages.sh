#!/usr/bin/env bash
# Unpacks packages of Debian 12 into a folder, with the libraries that this machine lacks. Nothing is installed, so no
# service of the system starts. The programs need FOLDER/{usr/,}lib/*-linux-gnu in LD_LIBRARY_PATH.
#
#   scripts/setup/unpack_packages.sh build/networks/packages haproxy nutcracker
set -euo pipefail
# shellcheck source=private_apt.sh
. "$(dirname "${BASH_SOURCE[0]}")/private_apt.sh"

(($# > 1)) || { echo "usage: scripts/setup/unpack_packages.sh FOLDER PACKAGE..." >&2 && exit 2; }
folder=$(realpath -m "$1")
shift
[[ ! -f $folder/wanted || $(<"$folder/wanted") != "$*" ]] || exit 0
grep -qx VERSION_CODENAME=bookworm /etc/os-release || { echo "this is not Debian 12" >&2 && exit 1; }

apt=$folder.new/apt
rm -rf "$folder.new"
private_apt "$apt" bookworm
apt-get update -q --error-on=any
cp /var/lib/dpkg/status "$apt/status"  # so that apt leaves out what is installed
needed=$(apt-get install --simulate --no-install-recommends "$@" | awk '$1 == "Inst" && $2 ~ /^lib/ {print $2}')
: >"$apt/status"  # so that it takes the mirror's version of a package that is installed

cd "$apt"
# shellcheck disable=SC2086  # a list of names
apt-get download -q "$@" $needed
for deb in *.deb; do
    dpkg-deb -x "$deb" ..
    dpkg-deb --show "$deb" >>../versions
done
cd ..
echo "$*" >wanted
rm -rf "$folder" "$apt"
mv "$folder.new" "$folder"
