#!/usr/bin/env bash
# Builds the README's program with Bazel in a project outside the checkout, once with BoringSSL and once with OpenSSL,
# and runs it against a cluster. It needs micromamba, and runs on Debian 12.
#
# Bazel gets no registry: Debian's packages replace the modules that MODULE.bazel names. Bazel 9 would need newer rules
# than Debian has. Bazel unpacks itself into ~/.cache/bazel, and stays there.
set -euo pipefail
# shellcheck source=testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/testing.sh"
# shellcheck source=../setup/private_apt.sh
. scripts/setup/private_apt.sh

checkout=$PWD
tools=$PWD/build/bazel
work=$(mktemp -d)
servers=()
trap 'stop; ((${#servers[@]} == 0)) || kill "${servers[@]}"; wait; chmod -R u+w "$work"; rm -rf "$work"' EXIT

get_tools() (
    [[ ! -f $tools/complete ]] || return 0
    rm -rf "$tools" &&
        micromamba create --yes --quiet --prefix "$tools/bazel" --override-channels --channel conda-forge bazel=7.7.1 &&
        scripts/setup/unpack_packages.sh "$tools/boringssl" android-libboringssl{,-dev} &&
        private_apt "$tools/apt" testing && cd "$tools/apt" && apt-get update -q --error-on=any &&
        apt-get download -q bazel-{platforms,skylib,rules-cc,rules-license} || return
    for deb in *.deb; do dpkg-deb -x "$deb" ../rules || return; done
    touch ../complete
)

# The system's headers would hide it if the library used a part of Boost that BUILD.bazel does not name.
check_boost() {
    local library
    while read -r library; do
        grep -qF "\"@boost.$library\"" BUILD.bazel || { echo "BUILD.bazel lacks @boost.$library" && return 1; }
    done < <(grep -rhoP '#include <boost/\K\w+(?=/)' src include --exclude-dir=windows --exclude=boost_json.hpp)
}

overrides=()

# module NAME [RULE]: a module in place of that of the registry.
module() {
    mkdir -p "$work/modules/$1"
    echo "module(name = '$1')" >"$work/modules/$1/MODULE.bazel"
    printf '%s\n' "package(default_visibility = ['//visibility:public'])" "${2-}" >"$work/modules/$1/BUILD.bazel"
    overrides+=("--override_module=$1=$work/modules/$1")
}

write_modules() {
    local rules=$tools/rules/usr/share/bazel name
    overrides+=(--override_module={platforms="$rules/tools/platforms",bazel_skylib="$rules/tools/skylib"}
        --override_module={rules_cc="$rules/rules/cc",rules_license="$rules/rules/license"})
    # Bazel itself names these, but C++ needs none of them.
    for name in apple_support buildozer protobuf rules_java rules_proto rules_python zlib; do module "$name"; done

    while read -r name; do
        [[ $name == boost.asio ]] || module "$name" "cc_library(name = '$name')"
    done < <(grep -oP 'name = "\Kboost\.\w+' MODULE.bazel)
    # Compiled, as in the registry.
    module boost.asio "cc_library(name = 'boost.asio', srcs = ['asio.cpp'], defines = ['BOOST_ASIO_SEPARATE_COMPILATION'])"
    echo '#include <boost/asio/impl/src.hpp>' >"$work/modules/boost.asio/asio.cpp"

    module boringssl "cc_library(name = 'ssl', srcs = glob(['*.so.0']), hdrs = glob(['android/**']), includes = ['android'])"
    cp -r "$tools"/boringssl/usr/{include/android,lib/*/android/*.so.0} "$work/modules/boringssl"
}

write_project() {
    mkdir "$work/project" "$work/registry"
    cp examples/hello.cpp "$work/project"
    cat >"$work/project/MODULE.bazel" <<END
bazel_dep(name = "rules_cc", version = "0.2.19")
bazel_dep(name = "valkeyxx")
local_path_override(module_name = "valkeyxx", path = "$checkout")
END
    cat >"$work/project/BUILD.bazel" <<'END'
load("@rules_cc//cc:cc_binary.bzl", "cc_binary")
load("@rules_cc//cc:cc_library.bzl", "cc_library")

cc_binary(name = "hello", srcs = ["hello.cpp"], copts = ["-std=c++20"], deps = ["@valkeyxx"])
cc_library(name = "system_openssl", linkopts = ["-lssl", "-lcrypto"], visibility = ["//visibility:public"])
END
}

# build COMPILER [OPTION...]: no --output_user_root, since the helpers of this Bazel find their libraries from the default.
# The sandbox would hide a checkout in /tmp.
build() (
    cd "$work/project"
    CC=$1 "$tools/bazel/bin/bazel" --batch --nohome_rc --nosystem_rc --output_base="$work/bazel" \
        --server_javabase="$tools/bazel/lib/jvm" build //:hello --jobs="$jobs" --registry="file://$work/registry" \
        --sandbox_add_mount_pair=/tmp --noenable_workspace --lockfile_mode=off --experimental_repository_disable_download \
        "${overrides[@]}" "${@:2}"
)

# await COMMAND...
await() {
    local end=$((SECONDS + 60))
    until "$@"; do
        ((SECONDS < end)) || { echo "in vain for a minute: $*" && return 1; }
        sleep 0.1
    done
}

# Node N has the port 2280N, and 2281N with TLS.
start_cluster() {
    local n program
    # Debian's valkey-tools has the server under the second name.
    program=$(command -v valkey-server || command -v valkey-check-rdb)
    openssl req -x509 -newkey rsa:2048 -noenc -subj /CN=test -addext subjectAltName=IP:127.0.0.1 \
        -keyout "$work/key.pem" -out "$work/certificate.pem" 2>"$logs/bazel-certificate.log"
    for n in 1 2 3; do
        mkdir "$work/node$n"
        (exec -a valkey-server "$program" --bind 127.0.0.1 --port "2280$n" --tls-port "2281$n" --cluster-port "2282$n" \
            --cluster-enabled yes --dir "$work/node$n" --save '' --tls-auth-clients no \
            --tls-cert-file "$work/certificate.pem" --tls-key-file "$work/key.pem") >"$logs/bazel-node$n.log" &
        servers+=($!)
    done
    for n in 1 2 3; do await grep -qs 'Ready to accept' "$logs/bazel-node$n.log"; done
    step "bazel: cluster" valkey-cli --cluster create 127.0.0.1:2280{1,2,3} --cluster-yes
    for n in 1 2 3; do await grep -q 'Cluster state changed: ok' "$logs/bazel-node$n.log"; done
}

# ends CODE TEXT URL: the program ends with the code, and prints the text.
ends() {
    local said code=0
    said=$("$work/project/bazel-bin/hello" "$3" 2>&1) || code=$?
    echo "$3 ends with $code: $said"
    [[ $code == "$1" && $said == *"$2"* ]]
}

# run_program TEXT: what it says if it needs an OCSP response, which tells the two libraries apart.
run_program() {
    local encrypted="valkeys://127.0.0.1:22811?tls_ca=$work/certificate.pem"
    local aborted=134  # the program does not catch exceptions
    ulimit -c 0
    ends 0 hello valkey://127.0.0.1:22801 && ends 0 hello "$encrypted" &&
        ends $aborted "$1" "$encrypted&tls_ocsp=required" &&
        ends $aborted "hostname mismatch" "$encrypted&tls_server_name=elsewhere.test"
}

set_up demo test check
step "bazel: tools" get_tools
step "bazel: Boost" check_boost
write_modules
write_project
start_cluster
step "bazel: BoringSSL" build gcc
step "bazel: run-BoringSSL" run_program "BoringSSL cannot check OCSP responses"
step "bazel: OpenSSL" build clang-22 -c opt --@valkeyxx//:ssl=//:system_openssl
step "bazel: run-OpenSSL" run_program "the server has sent no OCSP response"
echo "Bazel passed"
