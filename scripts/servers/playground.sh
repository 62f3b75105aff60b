#!/usr/bin/env bash
# Runs a cluster of three servers on this machine until Ctrl-C. It needs no compiler; `valkeyxx playground` also starts
# replicas and sentinels.
#
#   scripts/servers/playground.sh [PORT]     the servers listen on 127.0.0.1, on PORT (22000) and the next two
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/../.."

first=${1:-22000}
# Each server also listens on its port + 10000, which must stay below 65536.
if ! [[ $first =~ ^[1-9][0-9]{3,4}$ ]] || ((first < 1024 || first > 55533)); then
    echo "playground: '$first' is not a port between 1024 and 55533" >&2
    exit 2
fi
scripts/setup/setup.sh playground

PATH=${VALKEY_BIN_DIR:+$VALKEY_BIN_DIR:}$PATH
folder=$(mktemp -d)
servers=()
stop() {
    ((${#servers[@]} == 0)) || kill "${servers[@]}" 2>/dev/null || true  # some may have ended by themselves
    wait
    rm -rf "$folder"
}
trap stop EXIT
trap 'exit 0' INT TERM HUP

# Debian's valkey-tools has the server under the name valkey-check-rdb: the binary takes its role from its name.
ln -s "$(command -v valkey-server || command -v valkey-check-rdb)" "$folder/valkey-server"

# until_true PORT WHAT COMMAND...: gives up after 30 seconds, or when the server has ended.
until_true() {
    local port=$1 what=$2 end=$((SECONDS + 30))
    shift 2
    until "$@" "$port"; do
        kill -0 "${servers[port - first]}" 2>/dev/null || give_up "$port" "has ended"
        ((SECONDS < end)) || give_up "$port" "$what within 30 seconds"
        sleep 0.1
    done
}
give_up() {
    printf 'playground: the server for port %s %s:\n' "$1" "$2" >&2
    tail -n 2 "$folder/$1/log" >&2
    exit 1
}
# By its log: another program may have the port, and never answer.
listens() { grep -qs 'Ready to accept connections' "$folder/$1/log"; }
serves() { [[ $(valkey-cli -h 127.0.0.1 -p "$1" cluster info 2>&1) == *cluster_state:ok* ]]; }

ports=("$first" "$((first + 1))" "$((first + 2))")
for port in "${ports[@]}"; do
    mkdir "$folder/$port"
    # In a process group of its own, so that Ctrl-C reaches only this script, which then stops it.
    set -m
    "$folder/valkey-server" --port "$port" --bind 127.0.0.1 --dir "$folder/$port" --save '' \
        --cluster-enabled yes --cluster-node-timeout 1000 >"$folder/$port/log" 2>&1 </dev/null &
    servers+=($!)
    set +m
done
for port in "${ports[@]}"; do until_true "$port" "does not listen" listens; done
valkey-cli --cluster create "${ports[@]/#/127.0.0.1:}" --cluster-yes >"$folder/create.log" 2>&1 ||
    { cat "$folder/create.log" >&2 && exit 1; }
for port in "${ports[@]}"; do until_true "$port" "serves no keys" serves; done

echo "URL valkey://127.0.0.1:$first"
wait
