# Compilers and libraries for other platforms; sourced by platforms.sh and hosts.sh. Each platform has the folder $work:
#
#   bin/cc, bin/c++   its compilers
#   gcc/              the unpacked cross compiler that they run
#   prefix/           its libraries; CMake looks nowhere else
#   toolchain.cmake
# shellcheck shell=bash disable=SC2154  # steps.sh and platforms.sh set the variables
# shellcheck source=private_apt.sh
. scripts/setup/private_apt.sh

# write_script FILE LINE: a file that has not changed keeps its time, by which ccache knows a compiler.
write_script() {
    local text=$'#!/usr/bin/env bash\n'$2
    [[ -f $1 && $(<"$1") == "$text" ]] || printf '%s\n' "$text" >"$1"
    chmod +x "$1"
}

# toolchain SYSTEM PROCESSOR C_COMPILER CXX_COMPILER [CMAKE_LINE...]
toolchain() {
    mkdir -p "$work"/{bin,prefix/{include,lib,share/cmake}}
    write_script "$work/bin/cc" "exec $3 \"\$@\""
    write_script "$work/bin/c++" "exec $4 \"\$@\""
    # Libraries that are only headers serve every platform.
    ln -sfn /usr/include/{boost,CLI,nlohmann,histedit.h} "$work/prefix/include"
    cp -r /usr/share/cmake/{CLI11,nlohmann_json} "$work/prefix/share/cmake"
    printf '%s\n' "set(CMAKE_SYSTEM_NAME $1)" "set(CMAKE_SYSTEM_PROCESSOR $2)" \
        "set(CMAKE_C_COMPILER $work/bin/cc)" "set(CMAKE_CXX_COMPILER $work/bin/c++)" \
        "set(CMAKE_FIND_ROOT_PATH $work/prefix)" "set(CMAKE_PREFIX_PATH /)" \
        "set(CMAKE_FIND_ROOT_PATH_MODE_"{INCLUDE,LIBRARY,PACKAGE}" ONLY)" \
        "set(ENV{PKG_CONFIG_LIBDIR} $work/prefix/lib/pkgconfig)" "${@:5}" >"$work/toolchain.cmake"
}

# zig_toolchain SYSTEM PROCESSOR TARGET: Clang and libc++, with the headers of many systems.
zig_toolchain() {
    local zig tool
    if ! zig=$(command -v zig); then
        command -v micromamba >/dev/null || { echo "install zig 0.15, or micromamba to get it" && return 1; }
        zig=$PWD/build/zig/bin/zig
        [[ -x $zig ]] || micromamba create -y -p "$PWD/build/zig" --override-channels -c conda-forge zig=0.15 || return
    fi
    # Without these options, it would add debug information and a sanitizer.
    local options="-target $3 -g0 -fno-sanitize=undefined"
    toolchain "$1" "$2" "$zig cc $options" "$zig c++ $options" \
        "set(CMAKE_AR $work/bin/ar)" "set(CMAKE_RANLIB $work/bin/ranlib)" "set(CMAKE_INSTALL_NAME_TOOL false)" \
        "set(CMAKE_LINK_DEPENDS_USE_LINKER OFF)"  # zig refuses the option for that
    for tool in ar ranlib; do write_script "$work/bin/$tool" "exec $zig $tool \"\$@\""; done
}

# cross_gcc TRIPLE PACKAGE: unpacks a cross compiler of Debian testing into $work/gcc, since Debian 12 has only GCC 12.
# Nothing is installed. Its programs need a newer glibc, so each becomes a script that starts it with the unpacked one.
cross_gcc() (
    local root=$work/gcc file libraries
    [[ ! -f $root/complete ]] || return 0
    rm -rf "$root" && private_apt "$root/apt" testing && apt-get update -q --error-on=any &&
        apt-get install -q -y --download-only --no-install-recommends "$2" || return
    for file in "$root"/apt/cache/archives/*.deb; do dpkg-deb -x "$file" "$root" || return; done
    libraries=$root/usr/lib/x86_64-linux-gnu
    while IFS= read -r file; do
        [[ $(head -c 4 "$file" | tr -d '\0') == $'\x7fELF' ]] || continue
        mv "$file" "$file.elf"
        write_script "$file" \
            "exec $libraries/ld-linux-x86-64.so.2 --library-path $libraries --argv0 \"\$0\" $file.elf \"\$@\""
    done <<<"$(find "$root"/usr/{bin,lib/gcc*,libexec} -type f -executable -path "$root/*$1*" ! -name '*.so*')"
    rm -rf "$root/apt" && touch "$root/complete"
)

# From the sources that libgtest-dev installs.
add_gtest() {
    cmake -S /usr/src/googletest -B "$work/gtest" -G Ninja --toolchain "$work/toolchain.cmake" -DBUILD_GMOCK=ON \
        -DCMAKE_CXX_STANDARD=23 -DCMAKE_INSTALL_PREFIX="$work/prefix" -DCMAKE_INSTALL_LIBDIR=lib &&
        cmake --build "$work/gtest" -j "$jobs" --target install
}

# add_openssl_package ARCHITECTURE TRIPLE
add_openssl_package() (
    [[ ! -f $work/prefix/lib/libssl.a ]] || return 0
    private_apt "$work/apt" bookworm deb "$1" && apt-get update -q && cd "$work/apt" &&
        apt-get download -q libssl-dev && dpkg-deb -x libssl-dev_*.deb . &&
        cp -r usr/include/openssl "usr/include/$2/openssl" "$work/prefix/include" &&
        cp "usr/lib/$2"/lib{crypto,ssl}.a "$work/prefix/lib"
)

# add_openssl_source TARGET [OPTION...]: Debian's source package, for a target of OpenSSL's Configure. It is only for
# these tests: unoptimized, and without the algorithms that they do not use.
add_openssl_source() (
    [[ ! -f $work/prefix/lib/libssl.a ]] || return 0
    private_apt "$work/apt" bookworm deb-src && apt-get update -q && cd "$work/apt" &&
        apt-get source -q --download-only openssl && tar xf openssl_*.orig.tar.gz && cd openssl-*/ &&
        ./Configure "$@" --prefix="$work/prefix" --libdir=lib --openssldir=/etc/ssl CC="$work/bin/cc" CFLAGS=-O0 \
            no-{shared,module,tests,asm,engine,legacy,async,aria,bf,blake2,camellia,cast,cmp,cms,comp,ct,dsa,dtls,ec2m} \
            no-{idea,md4,mdc2,rc2,rc4,rmd160,seed,siv,sm2,sm3,sm4,srp,srtp,ts,whirlpool} &&
        make -j "$jobs" build_libs && make install_dev
)
