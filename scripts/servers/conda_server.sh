#!/usr/bin/env bash
# Puts a Redis or Kvrocks from conda-forge into the build folder, and says where it is. It needs micromamba.
#
#   export VALKEY_BIN_DIR=$(scripts/servers/conda_server.sh 7.2)
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

version=${1:?usage: scripts/servers/conda_server.sh VERSION [kvrocks]}
program=${2:-redis-server}
folder=$PWD/build/servers/${program%-server}-$version
# An environment cannot be moved, so a file tells a complete one from one whose installation was interrupted.
if [[ ! -f $folder/complete ]]; then
    command -v micromamba >/dev/null || { echo "conda_server: micromamba is not installed" >&2 && exit 1; }
    rm -rf "$folder"
    micromamba create --yes --quiet --prefix "$folder" --override-channels --channel conda-forge \
        "$program=$version" >&2
    "$folder/bin/$program" --version >&2
    touch "$folder/complete"
fi
echo "$folder/bin"
