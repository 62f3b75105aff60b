#!/usr/bin/env bash
# Does what a new user does, on a bare Debian testing and with the newest tools and libraries.
#
#   scripts/test/systems.sh [NAME...]     only those whose names begin so, such as debian or newest
#
#   debian-testing-readme     the first program of README.md, by its steps
#   debian-testing-commands   `make demo` and `make test`
#   newest                    the working tree with the newest GCC, CMake and libraries of conda-forge
#
# Each run for Debian gets a new root from debootstrap, with only make, git, a clone of HEAD, GCC 16 and CMake 4.4 added;
# this needs root rights. No earlier release has that GCC, and CMake comes from experimental. A root stays in build/systems
# only after a failure. `newest` needs micromamba. Downloads are kept in ~/.cache/valkeyxx/systems, which may be deleted at
# any time between runs.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"
# shellcheck source=../setup/private_apt.sh
. scripts/setup/private_apt.sh

downloads=${XDG_CACHE_HOME:-$HOME/.cache}/valkeyxx/systems

# isolated COMMAND...: no mount and no process of the command is seen outside or outlives it. The first process is a shell,
# which collects the servers that tests leave without a parent.
isolated() {
    unshare --mount --propagation private --pid --fork --kill-child --mount-proc bash -c '"$@"; exit' isolated "$@"
}

# in_root COMMAND...: runs it in the clone in $root, with the packages that earlier runs have downloaded. With
# `own_network=true` in front, it has only a loopback of its own, on which every port is free.
in_root() {
    local network=()
    # shellcheck disable=SC2016  # for the inner shell
    ! ${own_network-false} || network=(unshare --net bash -ec 'ip link set lo up; exec "$@"' network)
    # shellcheck disable=SC2016
    isolated "${network[@]}" bash -ec '
        mount --bind "$1" "$1"
        mount -t proc proc "$1/proc"
        mount -t sysfs -o ro sysfs "$1/sys"
        mount --rbind /dev "$1/dev"
        mount -t tmpfs tmpfs "$1/dev/shm"
        mount --bind "$2" "$1/var/cache/apt/archives"
        exec chroot "$1" "${@:3}"' in_root "$root" "$packages" \
        /usr/bin/env -i -C /root/valkeyxx HOME=/root PATH=/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin \
        ${JOBS:+"JOBS=$JOBS"} ${http_proxy:+"http_proxy=$http_proxy"} "$@"
}

# make_root RELEASE
make_root() {
    local mirror
    mirror=$(debian_mirror) && rm -rf --one-file-system "$root" && mkdir -p "$root" "$packages/partial" &&
        isolated debootstrap --variant=minbase --include=make,git --cache-dir="$packages" "$1" "$root" "${mirror#* }" &&
        git clone --quiet --no-hardlinks . "$root/root/valkeyxx" &&
        # It uses the mirror of this machine, and so needs what this machine has configured for that mirror.
        apt-config dump | sed -En '/^Acquire::(Check-(Date|Valid-Until)|https?::Proxy)/p' >"$root/etc/apt/apt.conf.d/mirror" &&
        # Every installed system and every container has this file.
        printf '127.0.0.1 localhost\n::1 localhost\n' >"$root/etc/hosts" &&
        in_root scripts/setup/install_from.sh experimental g++ {cmake,cmake-data}/experimental &&
        rm -r "$root/var/lib/apt/lists"  # as in a container, apt knows no package before its first update
}

# readme_block LANGUAGE TEXT: the one block of the clone's README in this language that has this text.
readme_block() {
    awk -v opening="\`\`\`$1" -v text="$2" '
        $0 == opening {inside = 1; block = ""; next}
        inside && $0 == "```" {inside = 0; if (index(block, text)) {printf "%s", block; found++}}
        inside {block = block $0 "\n"}
        END {if (found != 1) {print "README.md has " found + 0 " such blocks with: " text >"/dev/stderr"; exit 1}}
    ' "$root/root/valkeyxx/README.md"
}

# The user here is root already, and answers apt with yes. With JOBS, the machine has so many processors.
install_by_readme() {
    local steps
    printf '%s\n' 'APT::Get::Assume-Yes "true";' 'Binary::apt::APT::Keep-Downloaded-Packages "true";' \
        >"$root/etc/apt/apt.conf.d/unattended" && steps=$(readme_block sh 'cmake --install') &&
        in_root env DEBIAN_FRONTEND=noninteractive OMP_NUM_THREADS="$jobs" bash -exc "sudo() { \"\$@\"; }; $steps"
}

run_by_readme() {
    local folder=$root/root/hello playground steps
    mkdir "$folder" && readme_block cpp 'int main(' >"$folder/main.cpp" &&
        readme_block cmake find_package >"$folder/CMakeLists.txt" &&
        playground=$(readme_block sh 'valkeyxx playground') && steps=$(readme_block sh '# prints: ') || return
    # shellcheck disable=SC2016  # for the inner shell
    own_network=true in_root bash -exc '
        cd /root/hello
        exec 3< <(eval "exec $1")
        read -r -t 120 first_line <&3
        [[ $first_line == "URL "* ]]
        bash -exc "$2" | tee output
        [[ ${PIPESTATUS[0]} == 0 && $(tail -n 1 output) == "${2##*# prints: }" ]]' run_by_readme "$playground" "$steps"
}

# debian NAME: one of the names that begin with debian-.
debian() {
    local root=$PWD/build/systems/$1 packages=$downloads/debian-testing
    ((EUID == 0)) || { echo "$1 needs root rights" >&2 && exit 1; }
    set_up systems
    step "$1: root" make_root testing
    if [[ $1 == *-readme ]]; then
        step "$1: install" without_warning install_by_readme
        step "$1: program" without_warning run_by_readme
    else
        show='make demo: passed' step "$1: demo" in_root make demo
        show='where the time went' step "$1: test" in_root make test
    fi
    rm -rf --one-file-system "$root"
}

# without_warning COMMAND...: fails if the command does, or if CMake, a compiler or a linker warns.
without_warning() {
    local said=build/systems/said.txt
    mkdir -p build/systems && "$@" 2>&1 | tee "$said" &&
        awk '/^CMake (Deprecation )?Warning|: warning: / && !/^(dpkg[-a-z]*|update-[a-z]+): / {print "warned:", $0; warned = 1}
            END {exit warned}' "$said"
}

# Tools and libraries have a folder each, since CMake's own needs would hold OpenSSL back.
install_newest() {
    local create=(micromamba create --yes --quiet --override-channels --channel conda-forge --prefix)
    "${create[@]}" "$tools" 'gxx>=16' 'cmake>=4.4' ninja &&
        "${create[@]}" "$libraries" openssl libboost-devel cli11 nlohmann_json libedit gtest gmock &&
        echo "versions:" "$tools"/conda-meta/{gxx,cmake}-[0-9]* "$libraries"/conda-meta/{openssl,libboost,cli11}-[0-9]* |
        sed -E 's#/[^ ]*/##g; s/-[^- ]*\.json//g'
}

# build_project SOURCE NAME TARGETS OPTION...
build_project() {
    # shellcheck disable=SC2086  # a list of names
    cmake -S "$1" -B "$work/$2" -G Ninja -DCMAKE_CXX_COMPILER="$tools/bin/g++" \
        -DCMAKE_CXX_COMPILER_LAUNCHER="${VALKEYXX_COMPILER_LAUNCHER-}" \
        -DCMAKE_PREFIX_PATH="$work/installed;$libraries" "${@:4}" && cmake --build "$work/$2" -j "$jobs" --target $3
}

# run_project SOURCE NAME PROGRAM OPTION...: a project of a user.
run_project() { build_project "$@" -DCMAKE_CXX_FLAGS="-Wall -Wextra" && "$work/$2/$3"; }

newest() {
    local tools=$downloads/newest/tools libraries=$downloads/newest/libraries work=$PWD/build/systems/newest
    local PATH=$tools/bin:$PATH
    command -v micromamba >/dev/null || { echo "newest needs micromamba" >&2 && exit 1; }
    set_up demo test
    show=versions: step "newest: download" install_newest
    rm -rf "$work"  # what is not built again would not warn again

    step "newest: build" without_warning build_project . valkeyxx "valkeyxx_cli valkeyxx_testing" \
        -DCMAKE_BUILD_TYPE=Release -DVALKEYXX_BUILD_EXAMPLES=OFF -DVALKEYXX_TEST_STRUCTURE=OFF
    step "newest: install" without_warning cmake --install "$work/valkeyxx" --prefix "$work/installed"
    step "newest: package" without_warning run_project tests/compile/consumer package consumer
    step "newest: own Boost" without_warning run_project tests/compile/consumer own_boost consumer \
        -DBoost_NO_BOOST_CMAKE=ON -DBoost_INCLUDE_DIR="$libraries/include"
    step "newest: testing" without_warning run_project examples/testing testing wallets_test
    step "newest: FetchContent" without_warning run_project tests/compile/consumer fetched consumer -DFETCH="$PWD"

    step "newest: build tests" cmake --build "$work/valkeyxx" -j "$jobs" --target unit_io integration_{tls,asio}
    tests "newest: tests" ctest --test-dir "$work/valkeyxx" -j "$jobs" -R '^(unit\.io|integration\.(tls|asio)_.*)$'
}

names=(debian-testing-{readme,commands} newest)
for beginning in "$@"; do
    [[ " ${names[*]}" == *" $beginning"* ]] || { echo "no name begins with $beginning: ${names[*]}" >&2 && exit 2; }
done

times=$logs/systems-times.txt
: >"$times"
ran=()
for name in "${names[@]}"; do
    is_wanted "$name" "$@" || continue
    if [[ $name == newest ]]; then newest; else debian "$name"; fi
    ran+=("$name")
done
passed "${ran[*]}"
