#!/usr/bin/env bash
# `make servers`: runs the integration tests against each server that is there or can be installed, and prints what
# passed, what was skipped and why. The exit code is 0 if no test failed.
#
#   scripts/servers/servers.sh [NAME...]     only those whose names begin so, such as redis or valkey-9
#   scripts/servers/servers.sh --list        prints the names
#
# SERVER_DIRS lists more folders with a valkey-server or redis-server, separated by colons. Each is its own name.
set -euo pipefail

# The name, and a command that prints the folder of the server; nothing for the one that `make test` uses.
known=(
    'valkey-system true'
    'valkey-8.1    scripts/servers/debian_server.sh trixie'
    'valkey-9      scripts/servers/debian_server.sh forky'
    'redis-6.2     scripts/servers/conda_server.sh 6.2'
    'redis-7.2     scripts/servers/conda_server.sh 7.2'
    'redis-8       scripts/servers/conda_server.sh 8'
    'kvrocks       scripts/servers/conda_server.sh 2.14 kvrocks'
)
[[ ${1-} != --list ]] || exec echo "${known[@]%% *}"
# shellcheck source=../test/testing.sh
. "$(dirname "${BASH_SOURCE[0]}")/../test/testing.sh"

wanted=("$@")
names=()
folders=()
table=
all_passed=true

add_row() { table+=$(printf '\n%-16s %s' "$1" "$2"); }

# A server that cannot be had is a failure only if it was asked for.
find_known_servers() {
    local line words name folder
    for line in "${known[@]}"; do
        read -ra words <<<"$line"
        name=${words[0]}
        is_wanted "$name" "${wanted[@]}" || continue
        if folder=$("${words[@]:1}" 2>"$logs/$name-install.log"); then
            names+=("$name") folders+=("$folder")
        else
            skipped "the tests on $name" "$logs/$name-install.log"
            add_row "$name" "not run (see $logs/$name-install.log)"
            ((${#wanted[@]} == 0)) || all_passed=false
        fi
    done
}

find_own_servers() {
    local own folder
    IFS=: read -ra own <<<"${SERVER_DIRS-}"
    for folder in "${own[@]}"; do
        [[ -x $folder/valkey-server || -x $folder/redis-server ]] ||
            { echo "servers: there is no valkey-server or redis-server in '$folder'" >&2 && exit 2; }
        is_wanted "$folder" "${wanted[@]}" || continue
        names+=("$folder") folders+=("$(realpath "$folder")")
    done
}

# test_server NAME FOLDER
test_server() {
    local file=$PWD/$logs/${1//\//-} summary setting=${2:+"VALKEY_BIN_DIR=$2"} tests=.
    # Kvrocks is no supported server. It only stands in for the modules, whose commands it has.
    [[ $1 != kvrocks ]] || setting=VALKEYXX_TEST_KVROCKS=$2/kvrocks tests='^integration\.modules$'
    printf '\n== %s\n' "$1"
    ctest_on_server "$file" "$setting" --test-dir build/release -L integration -R "$tests" -j "$((3 * jobs))"
    if summary=$(python3 -B scripts/servers/servers_summary.py "$file.xml"); then
        add_row "$1" "${summary##*$'\n'}"
    else
        add_row "$1" "${summary##*$'\n'}  FAILED (see ${file#"$PWD/"}.log)"
        all_passed=false
    fi
    echo "$summary"
}

# Every test is to use the one server that the summary names.
unset VALKEY_BIN_DIR VALKEY_NEWER_BIN_DIR VALKEYXX_TEST_KVROCKS

find_own_servers
set_up demo test
find_known_servers
[[ ${#names[@]} -gt 0 || -n $table ]] ||
    { echo "servers: no name begins with '${wanted[*]}'; there are ${known[*]%% *}" >&2 && exit 2; }

if ((${#names[@]} > 0)); then
    configure release
    compile release build --target valkeyxx_server_tests integration_examples
fi
for i in "${!names[@]}"; do test_server "${names[i]}" "${folders[i]}"; done

echo "$table"
((${#names[@]} > 0)) || exit 77  # nothing has run
$all_passed
