"""twemproxy (Debian's nutcracker), which divides the keys between two servers by a hash of its own."""
from __future__ import annotations

import json
import pathlib
import signal
import socket

from client_program import ANY_ERROR, NOT_RUN, ClientProgram
from processes import start, wait_until
from valkey_server import Server

LACKS = {
    "transaction": ANY_ERROR,  # it closes the connection at MULTI, SCAN, BLPOP and SUBSCRIBE
    "scan": ANY_ERROR,
    "blpop": ANY_ERROR,
    "pubsub": ANY_ERROR,
    "once-several-keys": NOT_RUN,  # a script goes to the server of its first key, which may not own the others
}
POOL = """
{name}:
  listen: 127.0.0.1:{port}
  redis: true
  hash: murmur
  distribution: ketama
  timeout: 2000
  servers:
    - 127.0.0.1:7001:1 first
    - 127.0.0.1:7002:1 second
"""
CONFIGURATION = POOL.format(name="plain", port=7000) + POOL.format(name="tagged", port=7003) + '  hash_tag: "{}"\n'
URL, TAGGED_URL = "valkey://127.0.0.1:7000", "valkey://127.0.0.1:7003"


def statistic(server: Server, name: str) -> int:
    """Of the pool without hash tags; -1 while twemproxy does not listen."""
    try:
        with socket.create_connection(("127.0.0.1", 7009)) as connection:
            return int(json.load(connection.makefile())["plain"][server.name][name])
    except ConnectionError:
        return -1


def restart(server: Server) -> None:
    server.stop()
    errors = statistic(server, "server_err")
    wait_until(f"twemproxy misses {server.name}", lambda: statistic(server, "server_err") >= errors + 5)
    server.start()


def stall(server: Server) -> None:
    """twemproxy answers with an error of its own for writes that run when the server goes on."""
    timeouts = statistic(server, "server_timedout")
    server.process.send_signal(signal.SIGSTOP)
    wait_until(f"twemproxy gives up on {server.name}", lambda: statistic(server, "server_timedout") > timeouts)
    server.process.send_signal(signal.SIGCONT)


def check(client: ClientProgram) -> None:
    servers = [Server("first", 7001), Server("second", 7002)]
    for server in servers:
        server.start()
    pathlib.Path("nutcracker.yml").write_text(CONFIGURATION)
    start("nutcracker", "nutcracker", "--conf-file=nutcracker.yml", "--stats-addr=127.0.0.1", "--stats-port=7009",
          "--stats-interval=100", "--output=nutcracker.log")
    wait_until("twemproxy listens", lambda: statistic(servers[0], "requests") >= 0)

    client.tour("through twemproxy", URL, LACKS)
    sizes = [int(server.ask("dbsize")) for server in servers]
    client.judge("both servers used", min(sizes) > 100, f"they have {sizes[0]} and {sizes[1]} keys")
    client.tour("through twemproxy with hash_tag", TAGGED_URL, LACKS)

    # twemproxy answers with errors while a server is down, so calls fail.
    with client.load("during a rolling restart and a stall of each server", URL, "--no-subscriber",
                     "--calls-may-fail") as await_progress:
        for fault in (restart, stall):
            for server in servers:
                fault(server)
                await_progress()
