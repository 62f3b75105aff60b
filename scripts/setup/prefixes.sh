# Where headers, tools and a compiler are looked for; sourced by setup.sh and steps.sh. It works with bash 3.2.
# shellcheck shell=bash

system_root=${VALKEYXX_SYSTEM_ROOT-}  # for tests: a folder that stands in for /

# One on each line.
prefixes() {
    tr : '\n' <<<"${CMAKE_PREFIX_PATH-}:${HOMEBREW_PREFIX-}" | grep . || true
    printf '%s\n' "$system_root"/{opt/homebrew,opt/local,usr/local,usr}
}

# Lets the shell and CMake find what setup.sh finds. What the user has set goes first.
use_prefixes() {
    local prefix
    while IFS= read -r prefix; do
        [[ ! -d $prefix/bin || :$PATH: == *":$prefix/bin:"* ]] || PATH=$PATH:$prefix/bin
    done <<<"$(prefixes)"
    [[ -z ${HOMEBREW_PREFIX-} || :${CMAKE_PREFIX_PATH-}: == *":$HOMEBREW_PREFIX:"* ]] ||
        export CMAKE_PREFIX_PATH=${CMAKE_PREFIX_PATH:+$CMAKE_PREFIX_PATH:}$HOMEBREW_PREFIX
}

# compiler_kind COMMAND: prints gcc or clang if it is new enough, and fails otherwise. On macOS, g++ is Clang.
compiler_kind() {
    local clang gcc
    read -r clang gcc <<<"$(echo __clang_major__ __GNUC__ | "$1" -E -P -x c++ - 2>/dev/null | grep .)"
    case $clang in
        __clang_major__) [[ $gcc == [0-9]* ]] && ((gcc >= 11)) && echo gcc ;;
        [0-9]*) ((clang >= 16)) && echo clang ;;
        *) return 1 ;;
    esac
}

# Prints the first C++ compiler that is new enough.
find_compiler() {
    local name
    for name in "${CXX-}" g++ c++ clang++ g++-{20..11} clang++-{30..16}; do
        if command -v "$name" >/dev/null && compiler_kind "$name" >/dev/null; then
            echo "$name"
            return 0
        fi
    done
    return 1
}

# Prints the Clang for tests. cmake/find_clang.cmake chooses the same one.
find_clang() {
    local name
    for name in clang++ clang++-{16..40}; do
        if command -v "$name" >/dev/null && [[ $(compiler_kind "$name") == clang ]]; then
            echo "$name"
            return 0
        fi
    done
    return 1
}
