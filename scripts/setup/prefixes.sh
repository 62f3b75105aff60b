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
        __clang_major__) [[ $gcc == [0-9]* ]] && ((gcc >= 16)) && echo gcc ;;
        [0-9]*) ((clang >= 22)) && echo clang ;;
        *) return 1 ;;
    esac
}

# has_new_library COMMAND [FLAG...]: it compiles with libstdc++ 16, libc++ 22 or newer. Clang may find an older one.
has_new_library() {
    "$@" -E -x c++ - >/dev/null 2>&1 <<<'#include <version>
#if _GLIBCXX_RELEASE < 16 && _LIBCPP_VERSION < 220000
#error
#endif'
}

# Prints the first C++ compiler that is new enough.
find_compiler() {
    local name
    for name in "${CXX-}" g++ c++ clang++ g++-{30..16} clang++-{40..22}; do
        # shellcheck disable=SC2086  # a list of flags, which CMake reads too
        if command -v "$name" >/dev/null && compiler_kind "$name" >/dev/null && has_new_library "$name" ${CXXFLAGS-}; then
            echo "$name"
            return 0
        fi
    done
    return 1
}

# Prints the Clang for tests. cmake/find_clang.cmake chooses the same one.
find_clang() {
    local name
    for name in clang++ clang++-{22..40}; do
        if command -v "$name" >/dev/null && [[ $(compiler_kind "$name") == clang ]]; then
            echo "$name"
            return 0
        fi
    done
    return 1
}
