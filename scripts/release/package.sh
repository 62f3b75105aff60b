#!/usr/bin/env bash
# Builds the Debian packages libvalkeyxx*, libvalkeyxx-dev and valkeyxx for the release of Debian that it runs on.
set -euo pipefail
# shellcheck source=../steps.sh
. "$(dirname "${BASH_SOURCE[0]}")/../steps.sh"
umask 022  # packages keep the modes of their files, which every user must be able to read

output=build/packages
version=$(sed -n 's/.*string_view version.*"\(.*\)".*/\1/p' include/valkeyxx/version.hpp)
scripts/setup/setup.sh package

step "configure" cmake -B $output/built -G Ninja -DCMAKE_BUILD_TYPE=Release -DVALKEYXX_SHARED_TOO=ON \
    -DVALKEYXX_BUILD_TESTS=OFF -DVALKEYXX_BUILD_EXAMPLES=OFF -DCMAKE_INSTALL_PREFIX=/usr \
    "-DCMAKE_CXX_COMPILER_LAUNCHER=${VALKEYXX_COMPILER_LAUNCHER-}"
step "build" cmake --build $output/built -j "$jobs" --target valkeyxx valkeyxx_shared valkeyxx_testing valkeyxx_cli
step "man page" python3 -B scripts/generate/gen_cli_pages.py $output/built/bin/valkeyxx $output/built/pages

rm -f $output/*.deb
export version built=$PWD/$output/built
step "packages" cpack -G DEB --config packaging/debian.cmake -B "$PWD/$output"
printf '\nInstall them with: sudo apt install ./%s/*.deb\n' "$output"
ls $output/*.deb
