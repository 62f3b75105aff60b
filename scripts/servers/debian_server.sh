#!/usr/bin/env bash
# Puts the Valkey of another release of Debian beside the system's, and says in which folder it is. Nothing is installed:
# the programs run with libraries of their own.
#
#   export VALKEY_NEWER_BIN_DIR=$(scripts/servers/debian_server.sh forky)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
# shellcheck source=../setup/private_apt.sh
. scripts/setup/private_apt.sh

suite=${1:?usage: scripts/servers/debian_server.sh RELEASE}
folder=$PWD/build/servers/$suite
[[ ! -x $folder/bin/valkey-server ]] || { echo "$folder/bin" && exit 0; }

apt=$folder.new/apt
rm -rf "$folder.new"
mkdir -p "$folder.new"/{debs,root,bin}
private_apt "$apt" "$suite"

(
    apt-get update -q --error-on=any
    cd "$folder.new/debs"
    wanted=$(apt-cache depends --recurse --no-{recommends,suggests,conflicts,breaks,replaces,enhances} valkey-tools |
        grep -E '^(lib|valkey-tools)' | sort -u)
    for package in $wanted; do  # some of them are names of nothing but alternatives
        apt-get download -q "$package" || [[ $package != valkey-tools ]]
    done
    for deb in *.deb; do dpkg-deb -x "$deb" ../root; done
) >&2

# Of valkey-tools: the program takes its role from the name that it is called by.
for name in valkey-server valkey-sentinel valkey-cli; do
    program=usr/bin/valkey-check-rdb
    [[ $name != valkey-cli ]] || program=usr/bin/valkey-cli
    cat >"$folder.new/bin/$name" <<END
#!/bin/sh
root=$folder/root
libraries=\$(echo "\$root"/usr/lib/*-linux-gnu)
exec "\$libraries"/ld-linux-*.so.? --argv0 $name --library-path "\$libraries" "\$root/$program" "\$@"
END
    chmod +x "$folder.new/bin/$name"
done
rm -rf "$folder" "$folder.new/debs" "$apt"
mv "$folder.new" "$folder"
# The next call would take a server that lacks a library for a complete one.
"$folder/bin/valkey-server" --version >&2 || { rm -rf "$folder" && exit 1; }
echo "$folder/bin"
