"""HAProxy in TCP mode before a primary and its replica. It sends connections to the one that says it is the primary."""
from __future__ import annotations

import csv
import pathlib
import socket

from client_program import ClientProgram
from processes import run, start, wait_until
from valkey_server import LOGIN, Server

URL = f"valkey://{LOGIN}@127.0.0.1:7000"

# A replica tells clients the address of its primary. They must not get past HAProxy with it, so the servers know each
# other by an address that clients cannot reach.
INNER_ADDRESS = "127.0.0.2"
INNER_NETWORK = (f"bind 127.0.0.1 {INNER_ADDRESS}", f"bind-source-addr {INNER_ADDRESS}")
FIREWALL = """
table ip firewall {
    chain input { type filter hook input priority 0; ip saddr 127.0.0.1 ip daddr %s drop; }
}
""" % INNER_ADDRESS

CONFIGURATION = r"""
global
    maxconn 200
    stats socket ipv4@127.0.0.1:7009
defaults
    mode tcp
    timeout connect 2s
    timeout check 5s
    timeout client 1m
    timeout server 1m
listen valkey
    bind 127.0.0.1:7000
    option tcp-check
    tcp-check send INFO\ replication\r\nQUIT\r\n
    tcp-check expect string role:master
    default-server check inter 100ms fall 1 rise 1 on-marked-down shutdown-sessions
    server first 127.0.0.1:7001
    server second 127.0.0.1:7002
"""


def statistic(row: str, column: str) -> str:
    """Empty while HAProxy does not listen."""
    try:
        with socket.create_connection(("127.0.0.1", 7009)) as connection:
            connection.sendall(b"show stat\n")
            rows = list(csv.DictReader(connection.makefile()))
    except ConnectionError:
        return ""
    return next(one[column] for one in rows if one["svname"] == row)


def await_routing(primary: Server, replica: Server) -> None:
    wait_until(f"{replica.name} follows", lambda: replica.follows(INNER_ADDRESS))
    wait_until(f"HAProxy uses only {primary.name}", lambda: statistic(primary.name, "status") == "UP" and
               statistic(replica.name, "status") == "DOWN")


def start_replica(replica: Server, primary: Server) -> None:
    replica.start(*INNER_NETWORK, f"replicaof {INNER_ADDRESS} {primary.port}")
    await_routing(primary, replica)


def outage(primary: Server, connections: int) -> None:
    """Restarts the primary after HAProxy, which has no server meanwhile, has accepted and closed so many."""
    primary.stop()
    goal = int(statistic("FRONTEND", "stot")) + connections
    wait_until("the clients have tried again", lambda: int(statistic("FRONTEND", "stot")) >= goal)
    primary.start(*INNER_NETWORK)


def check(client: ClientProgram) -> None:
    run("nft", FIREWALL)
    primary, replica = Server("first", 7001), Server("second", 7002)
    primary.start(*INNER_NETWORK)
    pathlib.Path("haproxy.cfg").write_text(CONFIGURATION)
    start("haproxy", "haproxy", "-db", "-f", "haproxy.cfg")
    start_replica(replica, primary)
    client.tour("through HAProxy", URL)

    with client.load("during rolling restarts and outages", URL, servers=[primary, replica]) as await_progress:
        for _ in range(2):
            replica.stop()
            start_replica(replica, primary)
            await_progress()
            primary.order("failover")
            primary, replica = replica, primary
            await_routing(primary, replica)
            await_progress()
            replica.stop()
            start_replica(replica, primary)
        for connections in (14, 21, 28):
            outage(primary, connections)
            await_progress()
