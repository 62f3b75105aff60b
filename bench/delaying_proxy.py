"""A TCP proxy on 127.0.0.1 that adds a fixed time to each round trip, half of it in each direction.

    delaying_proxy.py PORT SERVER_PORT SECONDS

It runs until it is killed. It sends with blocking calls, so both sides must keep reading.
"""

import select
import socket
import sys
import time
from collections import deque
from contextlib import suppress


def relay(listener: socket.socket, server_port: int, delay: float) -> None:
    other_side: dict[socket.socket, socket.socket] = {}
    held: deque[tuple[float, socket.socket, bytes]] = deque()  # when due, for whom, what; no bytes: the end
    while True:
        # Unlike poll and epoll, select waits for fractions of a millisecond.
        patience = max(0.0, held[0][0] - time.monotonic()) if held else None
        for source in select.select([listener, *other_side], [], [], patience)[0]:
            if source is listener:
                client, server = listener.accept()[0], socket.create_connection(("127.0.0.1", server_port))
                for side in (client, server):
                    side.setsockopt(socket.IPPROTO_TCP, socket.TCP_NODELAY, 1)
                other_side |= {client: server, server: client}
                continue
            data = b""
            with suppress(ConnectionError):  # a reset ends the connection too
                data = source.recv(1 << 16)
            held.append((time.monotonic() + delay, other_side[source], data))
            if not data:
                del other_side[source]
        while held and held[0][0] <= time.monotonic():
            _, target, data = held.popleft()
            with suppress(OSError):  # the target has gone, which reading from it shows
                if data:
                    target.sendall(data)
                else:
                    target.shutdown(socket.SHUT_WR)  # it is closed when nothing refers to it any more


if __name__ == "__main__":
    if len(sys.argv) != 4:
        sys.exit(__doc__)
    relay(socket.create_server(("127.0.0.1", int(sys.argv[1]))), int(sys.argv[2]), float(sys.argv[3]) / 2)
