#!/usr/bin/env bash
# Looks for what a profile needs, and says nothing if all is there. With apt it installs what is missing. Elsewhere
# it names the packages for dnf, apk or Homebrew, and fails. It works with bash 3.2, which macOS has.
#
#   scripts/setup/setup.sh demo|playground|test|check|docs|bench|fuzz|package|compilers|opentelemetry|platforms|hosts|systems ...
#   scripts/setup/setup.sh --check demo ...        only looks: exit code 0 if nothing is missing
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."
umask 022  # apt reads its sources as another user
# shellcheck source=prefixes.sh
. scripts/setup/prefixes.sh
# shellcheck source=private_apt.sh
. scripts/setup/private_apt.sh
use_prefixes

# Profiles; the package of apt, dnf, apk and Homebrew (-: none is known); and what fulfils the need wherever it
# came from: a command, a header, one of some files below a prefix, or a version. A profile with ? can do without it.
# Where the usual package of apt is too old, choose_for_apt takes another one.
needs='
demo                     g++                    gcc-c++          g++           llvm          compiler any
package,test,bench       g++                    gcc-c++          g++           gcc           compiler g++
demo,package             cmake                  cmake            cmake         cmake         cmake    4.4
demo,package             ninja-build            ninja-build      samurai       ninja         command  ninja
demo?,test,bench,fuzz    lld                    lld              lld           lld           command  ld.lld
demo,package             libboost-dev           boost-devel      boost-dev     boost         header   boost/url.hpp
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
test,compilers           clang                  clang            clang         llvm          clang    any
check,fuzz,hosts         clang-22               clang22          clang22       -             command  clang++-22
test,compilers           libc++-dev             libcxx-devel     libc++-dev    llvm          libcxx   any
test,compilers           libc++abi-dev          libcxxabi-devel  libc++-dev    llvm          file     lib/llvm-2[2-9]/lib/libc++abi.* lib/llvm-[34]?/lib/libc++abi.* opt/llvm/lib/*/libc++abi.* lib64/libc++abi.* lib/libc++abi.*
check,fuzz,hosts         libclang-rt-22-dev     -                -             -             file     lib/llvm-22/lib/clang/22*/lib/*/libclang_rt.tsan*.a
fuzz                     llvm                   llvm             llvm          llvm          command  llvm-symbolizer
check                    clang-format-16        -                -             -             command  clang-format-16
check                    clang-tidy-22          -                -             -             command  clang-tidy-22
check                    shellcheck             ShellCheck       shellcheck    shellcheck    command  shellcheck
check                    flake8                 python3-flake8   py3-flake8    flake8        command  flake8
check                    mypy                   python3-mypy     py3-mypy      mypy          command  mypy
check                    eslint                 -                -             eslint        command  eslint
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
platforms                qemu-user              qemu-user        qemu-aarch64  -             command  qemu-aarch64
platforms                wine64                 wine             wine          -             file     lib/wine/wine64 bin/wine64
platforms                wine64-preloader       wine             wine          -             file     lib/wine/wine64-preloader bin/wine64-preloader
platforms                wine                   wine             wine          -             command  wine
platforms                llvm                   llvm             llvm          llvm          command  llvm-ar
systems                  debootstrap            debootstrap      debootstrap   -             command  debootstrap
systems                  iproute2               iproute          iproute2      -             command  ip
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
    local patterns clang
    case $1 in
        command) command -v "$2" >/dev/null ;;
        compiler) if [[ $2 == any ]]; then find_compiler; else compiler_kind "$2"; fi >/dev/null ;;
        clang) find_clang >/dev/null ;;
        libcxx) clang=$(find_clang) && has_new_library "$clang" -stdlib=libc++ ;;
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

# new_enough PACKAGE MAJOR.MINOR: prints how to ask apt for that version or a newer one, and fails if it has none.
new_enough() {
    # shellcheck disable=SC2016  # awk's variables, not the shell's
    local versions='$1 == "Package:" {is_it = $2 == name} is_it && $1 == "Version:" {
        version = $2; sub(/^[0-9]+:/, "", version); split(version, has, /[^0-9]/); split(least, needs, /[.]/)
        if (has[1] * 1000 + has[2] >= needs[1] * 1000 + needs[2] && found == "") found = $2
    } END {print found}' version
    grep -qxF -- "$1" <<<"$known" || return 1
    version=$(apt-cache show --no-all-versions "$1" | awk -v name="$1" -v least="$2" "$versions")
    [[ -z $version ]] || { echo "$1" && return 0; }
    # apt takes a backport in place of an older package only if it is told the version.
    version=$(apt-cache show "$1" | awk -v name="$1" -v least="$2" "$versions")
    [[ -n $version ]] && echo "$1=$version"
}

# first_known PACKAGE...: prints the first one that apt has, and fails if it has none.
first_known() {
    local name
    for name in "$@"; do
        ! grep -qxF -- "$name" <<<"$known" || { echo "$name" && return 0; }
    done
    return 1
}

# What follows "clang" and "libc++" in the names of packages, such as -22: that of the Clang that is installed, or else
# nothing if the usual one is new enough, or else that of the oldest that is.
clang_suffix() {
    local name version
    if name=$(find_clang) && version=$("$name" -dumpversion) && name=$(first_known "clang-${version%%.*}"); then
        echo "${name#clang}"
    elif [[ $(new_enough clang 22.0) != clang ]]; then
        name=$(first_known clang-{22..40}) && echo "${name#clang}"
    fi
}

# apt_package NAME: prints what to ask apt for in place of this name of the table, and fails if it has nothing suitable.
apt_package() {
    local suffix
    case $1 in
        g++) new_enough "$1" 16.0 || first_known g++-{16..30} ;;
        cmake) new_enough "$1" 4.4 ;;
        valkey-tools) new_enough "$1" 8.0 ;;
        libboost-dev) new_enough "$1" 1.81 || first_known libboost1.{81..120}-dev ;;
        clang) suffix=$(clang_suffix) && first_known "clang$suffix" ;;
        libc++-dev | libc++abi-dev) suffix=$(clang_suffix) && first_known "${1%-dev}$suffix-dev" ;;
        *) first_known "$1" ;;
    esac
}

# choose_for_apt NAMES: sets `offered` to what to ask apt for, and `not_offered` to the names that it has nothing for.
choose_for_apt() {
    local name package
    known=$(apt-cache pkgnames) offered='' not_offered=''
    for name in $1; do
        if package=$(apt_package "$name"); then
            [[ " $offered " == *" $package "* ]] || offered=${offered:+$offered }$package
        else
            not_offered=${not_offered:+$not_offered }$name
        fi
    done
}

# What the name of a package does not tell.
print_hints() {
    local debian
    debian=" $(packages 1 "$missing") "
    if [[ $debian == *" g++ "* ]] && find_compiler >/dev/null; then
        echo "The command g++ must be GCC 16 or newer. If that has another name, put a link named g++ to it first in PATH."
    elif [[ $debian == *" g++ "* ]]; then
        echo "The compiler must be GCC 16, or Clang 22 with libstdc++ 16 or libc++ 22, or newer."
        echo "CXX may name it, and CXXFLAGS=-stdlib=libc++ chooses libc++."
    fi
    [[ $debian != *" clang "* ]] || echo "The tests need Clang 22 or newer, as clang++ or clang++-N."
    [[ $debian != *" cmake "* ]] || echo "CMake must be version 4.4 or newer; Debian 13 has it in trixie-backports."
    [[ $debian != *" libboost-dev "* ]] ||
        echo "Boost must be version 1.81 or newer. If the package is older, unpack a release and set BOOST_ROOT to it."
    [[ $debian != *" libssl-dev "* ]] || echo "OpenSSL must be version 3.0 or newer. OPENSSL_ROOT_DIR may name it."
    [[ $debian != *" valkey-tools "* ]] ||
        echo "Valkey must be version 8 or newer; Debian 12 has it in bookworm-backports. VALKEY_BIN_DIR may name its folder."
}

print_packages() {
    local column=1 install='' names unknown=''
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
    if [[ $install == apt-get* ]]; then
        choose_for_apt "$names"
        # Before its first update, apt cannot tell what it offers.
        [[ -z $(apt-get indextargets) ]] || names=$offered unknown=$not_offered
    else
        unknown=$(packages 1 "$(awk -v column="$column" '$column == "-"' <<<"$missing")")
    fi
    [[ -z $names ]] || echo "    ${install:-what Debian calls} $names"
    [[ -z $unknown ]] || echo "    from another source, what Debian calls $unknown"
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

# Some of a machine's sources may be out of reach; whether what we need can be had, the lists will tell.
update_lists() { as_root apt-get update -q -o Acquire::Retries=1 -o Acquire::http::Timeout=20 || true; }

# Adds the backports of this release of Debian from the mirror the machine already uses, and fails if there is nothing to
# add. They rank below the release itself, so that only what the release lacks comes from them.
add_backports() {
    local mirror name file
    mirror=$(debian_mirror) || return 1
    name=${mirror%% *}-backports
    file=$system_root/etc/apt/sources.list.d/$name.sources
    # shellcheck disable=SC2016  # apt's variable, not the shell's
    [[ ! -e $file && $(apt-get indextargets --format ' $(CODENAME) ') != *" $name "* ]] || return 1
    added=$file
    debian_source "${mirror#* }" "$name" | as_root tee "$added"
}

remove_backports() {
    [[ -z $added ]] || as_root rm -f "$added"
    added=
}

# find_packages NAMES: as choose_for_apt, with new lists, and with backports if only they have what the case names.
find_packages() {
    local before
    update_lists
    choose_for_apt "$1"
    before=$offered
    case " $not_offered " in
        *" cmake "* | *" valkey-tools "* | *" opentelemetry-cpp-dev "*) add_backports || return 0 ;;
        *) return 0 ;;
    esac
    update_lists
    choose_for_apt "$1"
    [[ $offered != "$before" ]] || remove_backports  # the release has none, or they do not help
}

# in_the_way PACKAGE...: prints what apt would remove for them, except for libraries that it has installed by itself.
# Debian 12 has room for only one version of libc++, for example, and a newer one serves the same programs.
in_the_way() {
    local name
    for name in $(apt-get --simulate install --no-install-recommends "$@" | awk '$1 == "Remv" {print $2}'); do
        [[ $name == lib* && $name != *-dev && -n $(apt-mark showauto "$name") ]] || printf ' %s' "$name"
    done
}

install_packages() {
    as_root env DEBIAN_FRONTEND=noninteractive apt-get install -q -y --no-install-recommends \
        -o DPkg::Lock::Timeout=120 "$@"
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

command -v apt-get >/dev/null || give_up "this system has no apt"
may_become_root || give_up "there are no root rights here and sudo gives none"

log=build/logs/setup.log
added=  # the source of packages this run has added
mkdir -p build/logs
find_packages "$(packages 1 "$missing")" >"$log" 2>&1 </dev/null
if [[ -n $offered ]]; then
    read -ra wanted <<<"$offered"
    removed=$(in_the_way "${wanted[@]}" 2>>"$log" </dev/null)
    [[ -z $removed ]] || { remove_backports && give_up "apt-get would remove$removed"; }
    echo "setup: installing $offered"
    install_packages "${wanted[@]}" >>"$log" 2>&1 </dev/null || { remove_backports && give_up "apt-get could not (see $log)"; }
    hash -r
fi
[[ -z $not_offered || -n $(apt-get indextargets) ]] || give_up "apt could not read its lists of packages (see $log)"
[[ -z $not_offered ]] || give_up "apt does not offer them in a version that is new enough (see $log)"
[[ -z $(unmet_needs '') ]] || give_up "apt-get installed them and they still are not found (see $log)"
echo "setup: done in $SECONDS s"
