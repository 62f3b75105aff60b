#!/usr/bin/env bash
# Looks for what a profile needs, and says nothing if all is there. On Debian 12 it installs what is missing. Elsewhere
# it names the packages for apt, dnf, apk or Homebrew, and fails. It works with bash 3.2, which macOS has.
#
#   scripts/setup/setup.sh demo|playground|test|quick|check|docs|bench|fuzz|package|compilers|opentelemetry|platforms|hosts ...
#   scripts/setup/setup.sh --check demo ...        only looks: exit code 0 if nothing is missing
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
umask 022  # apt reads its sources as another user
# shellcheck source=prefixes.sh
. scripts/setup/prefixes.sh
use_prefixes

# Profiles; the package of Debian 12, dnf, apk and Homebrew (-: none is known); and what fulfils the need wherever it
# came from: a command, a header, one of some files below a prefix, or a version. A profile with ? can do without it.
needs='
demo                     g++                    gcc-c++          g++           llvm          compiler any
demo?,package,test,bench g++                    gcc-c++          g++           gcc           command  g++
demo,package             cmake                  cmake            cmake         cmake         cmake    3.25
demo,package             ninja-build            ninja-build      samurai       ninja         command  ninja
demo?,test,bench,fuzz    lld                    lld              lld           lld           command  ld.lld
demo,package             libboost1.81-dev       boost-devel      boost-dev     boost         header   boost/url.hpp
demo,package             libssl-dev             openssl-devel    openssl-dev   openssl@3     header   openssl/provider.h
demo,package             libcli11-dev           cli11-devel      cli11-dev     cli11         header   CLI/CLI.hpp
demo?,package            libedit-dev            libedit-devel    libedit-dev   libedit       header   histedit.h
demo,package             nlohmann-json3-dev     json-devel       nlohmann-json nlohmann-json header   nlohmann/json.hpp
demo,playground          valkey-tools           valkey           valkey,valkey-cli valkey    valkey   8
test,docs                git                    git              git           git           command  git
test,bench,fuzz,package  python3                python3          python3       python        command  python3
test                     ccache                 ccache           ccache        ccache        command  ccache
test,bench               pkgconf                pkgconf-pkg-config pkgconf     pkgconf       command  pkg-config
test,bench               openssl                openssl          openssl       openssl@3     command  openssl
test                     libgtest-dev           gtest-devel      gtest-dev     googletest    header   gtest/gtest.h
test                     libzstd-dev            libzstd-devel    zstd-dev      zstd          header   zstd.h
test                     libgmock-dev           gmock-devel      gtest-dev     googletest    header   gmock/gmock.h
test,fuzz,compilers      clang-16               clang16          clang16       -             command  clang++-16
test,compilers           libc++-16-dev          libcxx-devel     libc++-dev    llvm          file     lib/llvm-*/include/c++/v1/version opt/llvm/include/c++/v1/version include/c++/v1/version
test,compilers           libc++abi-16-dev       libcxxabi-devel  libc++-dev    llvm          file     lib/llvm-*/lib/libc++abi.* opt/llvm/lib/*/libc++abi.* lib64/libc++abi.* lib/libc++abi.*
compilers                clang-19               clang19          clang19       -             command  clang++-19
check,fuzz,hosts         libclang-rt-16-dev     -                -             -             file     lib/llvm-16/lib/clang/16*/lib/linux/libclang_rt.tsan*.a
fuzz                     llvm                   llvm             llvm          llvm          command  llvm-symbolizer
check,quick              clang-format-16        -                -             -             command  clang-format-16
check                    clang-tidy-22          -                -             -             command  clang-tidy-22
check                    python3-clang-16       -                -             -             file     lib/python3/dist-packages/clang/cindex.py
check                    shellcheck             ShellCheck       shellcheck    shellcheck    command  shellcheck
check                    flake8                 python3-flake8   py3-flake8    flake8        command  flake8
check                    mypy                   python3-mypy     py3-mypy      mypy          command  mypy
test,bench               libhiredis-dev         hiredis-devel    hiredis-dev   hiredis       header   hiredis/hiredis.h
check,hosts              libuv1-dev             libuv-devel      libuv-dev     libuv         header   uv.h
hosts                    qtbase5-dev            qt5-qtbase-devel qt5-qtbase-dev qt@5         header   qt5/QtCore/QtCore
hosts                    libx11-dev             libX11-devel     libx11-dev    libx11        header   X11/Xlib.h
check,bench,hosts        valgrind               valgrind         valgrind      -             command  valgrind
check,bench              strace                 strace           strace        -             command  strace
docs                     mkdocs-material        -                -             -             file     share/mkdocs/themes/material/base.html
docs                     doxygen                doxygen          doxygen       doxygen       command  doxygen
package                  dpkg-dev               dpkg-dev         dpkg-dev      dpkg          command  dpkg-shlibdeps
package                  file                   file             file          -             command  file
opentelemetry            opentelemetry-cpp-dev  -                -             opentelemetry-cpp header opentelemetry/version.h
opentelemetry            libgrpc++-dev          grpc-devel       grpc-dev      grpc          header   grpcpp/grpcpp.h
test,opentelemetry       libprotobuf-dev        protobuf-devel   protobuf-dev  protobuf      header   google/protobuf/message.h
opentelemetry            protobuf-compiler-grpc grpc-plugins     grpc-plugins  grpc          command  grpc_cpp_plugin
platforms                g++-aarch64-linux-gnu  -                -             -             command  aarch64-linux-gnu-g++
platforms                qemu-user              qemu-user        qemu-aarch64  -             command  qemu-aarch64
platforms,hosts          g++-mingw-w64-x86-64-posix -            -             -             command  x86_64-w64-mingw32-g++-posix
platforms                wine64                 wine             wine          -             file     lib/wine/wine64 bin/wine64
platforms                wine64-preloader       wine             wine          -             file     lib/wine/wine64-preloader bin/wine64-preloader
platforms                wine                   wine             wine          -             command  wine
platforms                llvm                   llvm             llvm          llvm          command  llvm-ar
platforms                g++-11                 -                -             gcc@11        command  g++-11
'

# any_file PATTERN...: one of them exists below a prefix.
any_file() {
    local prefix pattern file
    while IFS= read -r prefix; do
        for pattern in "$@"; do
            for file in "$prefix"/$pattern; do [[ ! -e $file ]] || return 0; done
        done
    done <<<"$(prefixes)"
    return 1
}

header_is_there() {
    local root=
    case $1 in
        boost/*) root=${BOOST_ROOT-} ;;
        openssl/*) root=${OPENSSL_ROOT_DIR-} ;;
    esac
    [[ -n $root && (-f $root/include/$1 || -f $root/$1) ]] || any_file "include/$1" "include/*-linux-gnu/$1"
}

# Version $1 or newer.
cmake_is_there() {
    local pattern='version ([0-9]+)\.([0-9]+)'
    [[ $(cmake --version 2>/dev/null) =~ $pattern ]] &&
        ((BASH_REMATCH[1] * 1000 + BASH_REMATCH[2] >= ${1%.*} * 1000 + ${1#*.}))
}

# A server of major version $1 or newer. Debian's valkey-tools holds it under the name valkey-check-rdb: the binary
# takes its role from the name it is called by.
valkey_is_there() {
    local version PATH=${VALKEY_BIN_DIR:+$VALKEY_BIN_DIR:}$PATH
    if command -v valkey-server >/dev/null; then
        version=$(valkey-server --version) && version=${version#*v=}
    elif command -v valkey-check-rdb >/dev/null && command -v valkey-cli >/dev/null; then
        version=$(valkey-cli --version) && version=${version#* }
    else
        return 1
    fi
    ((${version%%.*} >= $1))
}

is_fulfilled() {
    local patterns
    case $1 in
        command) command -v "$2" >/dev/null ;;
        compiler) find_compiler >/dev/null ;;
        cmake) cmake_is_there "$2" ;;
        header) header_is_there "$2" ;;
        file) read -ra patterns <<<"$2" && any_file "${patterns[@]}" ;;
        valkey) valkey_is_there "$2" ;;
    esac
}

# unmet_needs ENDING: the rows of the chosen profiles that are not fulfilled. ENDING may follow the name of a profile.
unmet_needs() {
    local pattern="(^|,)($chosen)$1(,|$)" profiles apt dnf apk brew kind what
    while read -r profiles apt dnf apk brew kind what; do
        [[ $profiles =~ $pattern ]] || continue
        is_fulfilled "$kind" "$what" </dev/null || echo "$apt $dnf $apk $brew"
    done <<<"$needs"
}

# packages COLUMN ROWS: the names in one line, each once.
packages() {
    awk -v column="$1" 'NF && $column != "-" && !seen[$column]++ {printf "%s%s", blank, $column; blank = " "}' <<<"$2" |
        tr , ' '
}

# What the name of a package does not tell.
print_hints() {
    local debian
    debian=" $(packages 1 "$missing") "
    [[ $debian != *" g++ "* ]] || echo "The compiler must be GCC 11, Clang 16 or newer. CXX may name it."
    [[ $debian != *" cmake "* ]] || echo "CMake must be version 3.25 or newer."
    [[ $debian != *" libboost1.81-dev "* ]] ||
        echo "Boost must be version 1.81 or newer. If the package is older, unpack a release and set BOOST_ROOT to it."
    [[ $debian != *" libssl-dev "* ]] || echo "OpenSSL must be version 3.0 or newer. OPENSSL_ROOT_DIR may name it."
    [[ $debian != *" valkey-tools "* ]] ||
        echo "Valkey must be version 8 or newer; Debian 12 has it in bookworm-backports. VALKEY_BIN_DIR may name its folder."
}

print_packages() {
    local column=1 install='' names unknown
    if command -v apt-get >/dev/null; then
        install='apt-get install'
    elif command -v dnf >/dev/null; then
        column=2 install='dnf install'
    elif command -v apk >/dev/null; then
        column=3 install='apk add'
    elif command -v brew >/dev/null || [[ $OSTYPE == darwin* ]]; then
        column=4 install='brew install'
    fi
    names=$(packages "$column" "$missing")
    [[ -z $install || $codename == bookworm ]] || names=${names/libboost1.81-dev/libboost-dev}
    [[ -z $names ]] || echo "    ${install:-what Debian 12 calls} $names"
    unknown=$(packages 1 "$(awk -v column="$column" '$column == "-"' <<<"$missing")")
    [[ -z $unknown ]] || echo "    from another source, what Debian 12 calls $unknown"
}

# Ends the script, which is no failure if the profiles can do without all that is missing.
give_up() {
    missing=$(unmet_needs '')
    [[ -n $missing ]] || exit 0
    { echo "setup: please install these packages by hand, since $1:" && print_packages && print_hints; } >&2
    exit 1
}

as_root() { if ((EUID == 0)); then "$@"; else sudo "$@"; fi; }

# Without a terminal nobody can type a password.
may_become_root() {
    ((EUID == 0)) || { command -v sudo >/dev/null && { sudo -n true 2>/dev/null || { [[ -t 0 ]] && sudo -v; }; }; }
}

# Adds bookworm-backports from the mirror the machine already uses. It ranks below the release itself, so that only what
# the release lacks (Valkey) comes from it.
add_backports() {
    local name=bookworm-backports key=/usr/share/keyrings/debian-archive-keyring.gpg targets uri
    # shellcheck disable=SC2016  # apt's variables, not the shell's
    targets=$(apt-get indextargets --format '$(RELEASE) $(REPO_URI)' 'Created-By: Packages') || return 1
    ! grep -q "^$name " <<<"$targets" || return 0
    uri=$(awk '$1 ~ /^(bookworm|stable|oldstable)$/ {print $2; exit}' <<<"$targets")
    [[ -n $uri ]] || { echo "apt knows no mirror of bookworm" && return 1; }
    added=$system_root/etc/apt/sources.list.d/$name.sources
    printf 'Types: deb\nURIs: %s\nSuites: %s\nComponents: main\nSigned-By: %s\n' "$uri" "$name" "$key" |
        as_root tee "$added"
}

install_packages() {
    case " $* " in
        *" valkey-tools "* | *" opentelemetry-cpp-dev "*) add_backports || return 1 ;;
    esac
    # Some of a machine's other sources may be out of reach; whether what we need can be had, the install will tell.
    as_root apt-get update -q -o Acquire::Retries=1 -o Acquire::http::Timeout=20 || true
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends \
        -o DPkg::Lock::Timeout=120 "$@" && return 0
    [[ -z $added ]] || as_root rm -f "$added"
    return 1
}

only_look=false
[[ ${1-} != --check ]] || { only_look=true && shift; }
(($# > 0)) || { echo "usage: scripts/setup/setup.sh [--check] demo|test|bench ..." >&2 && exit 2; }

chosen=$(IFS='|' && echo "$*")
if $only_look; then
    [[ -z $(unmet_needs '') ]] || exit 1
    exit 0
fi
missing=$(unmet_needs '[?]?')
[[ -n $missing ]] || exit 0

codename=$(sed -n 's/^VERSION_CODENAME=//p' "$system_root/etc/os-release" 2>/dev/null | tr -d '"') || codename=
{ command -v apt-get >/dev/null && [[ $codename == bookworm ]]; } || give_up "this is not Debian 12"
may_become_root || give_up "there are no root rights here and sudo gives none"

log=build/logs/setup.log
added=  # the source of packages this run has added
mkdir -p build/logs
read -ra wanted <<<"$(packages 1 "$missing")"
echo "setup: installing ${wanted[*]}"
install_packages "${wanted[@]}" >"$log" 2>&1 </dev/null || give_up "apt-get could not (see $log)"
hash -r
[[ -z $(unmet_needs '') ]] || give_up "apt-get installed them and they still are not found (see $log)"
echo "setup: done in $SECONDS s"
