#!/usr/bin/env bash
# Builds and runs all of tests/hosts: programs with their own Asio, macros, checkers or flags.
#
#   scripts/test/hosts.sh [PREFIX]     PREFIX/include has another version of Boost; by default that of `systems.sh newest`
set -euo pipefail
prefix=${1:+$(realpath "$1")}
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"
# shellcheck source=../setup/toolchains.sh
. scripts/setup/toolchains.sh

newest=${XDG_CACHE_HOME:-$HOME/.cache}/valkeyxx/systems/newest/libraries
[[ -n $prefix || ! -d $newest ]] || prefix=$newest
set_up demo test hosts
work=$PWD/build/platform-windows
step "windows: compiler" cross_gcc x86_64-w64-mingw32 g++-mingw-w64-x86-64-posix
export WINDOWS_COMPILER=$work/gcc/usr/bin/x86_64-w64-mingw32-g++-posix
configure release
compile release build --target valkeyxx valkeyxx_shared valkeyxx_testing
OTHER_BOOST=${prefix:+$prefix/include} python3 -B tests/hosts/hosts_test.py build/release g++
