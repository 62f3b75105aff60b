"""valkey-py in the benchmark of incidents. ../programs.py describes the arguments and the output.

The files that the comments name are those of valkey-py's documentation.
"""
import contextlib
import importlib
import itertools
import socket
import sys
import threading
import time
from typing import Any, Callable

valkey: Any = importlib.import_module("valkey")  # by name, so that this file can be checked without the package

TAGS = ("{b}", "{c}", "{a}")  # one for each shard
CHANNEL = "news"
SHARD_CHANNEL = "{b}news"
SERVICE = "main"
PACE = 0.06
WORKERS = 6
ARRIVAL = 0.01  # between the requests for the pool
LONGEST_WAIT = 0.5  # of a request for a worker

# valkey-py has no deadline for a call, so the timeouts of its attempts add up to the 5 s of the other clients.
RETRIES = 3  # retry.rst; also the default of cluster_error_retry_attempts
ATTEMPT = 5 / (1 + RETRIES)
# Only the subscriber has health checks. With them, a call to a frozen server does not end after its retries.
HEALTH_CHECK = 2  # examples/connection_examples.ipynb; ValkeyCluster ignores this option
SENTINEL_TIMEOUT = 0.1  # connections.rst
SETTINGS = (
    f"socket_timeout={ATTEMPT}, socket_connect_timeout={ATTEMPT}, keepalive after {HEALTH_CHECK} s, "
    f"retry=Retry(ExponentialBackoff(), {RETRIES}), a new PubSub after an error or a sunsubscribe; "
    f"cluster: cluster_error_retry_attempts={RETRIES}; "
    f"sentinel and single: health_check_interval={HEALTH_CHECK} for the subscriber, "
    "retry_on_error=[BusyLoadingError, ConnectionError, TimeoutError, ReadOnlyError]; "
    f"sentinel: sentinel_kwargs with socket_timeout={SENTINEL_TIMEOUT}"
)

output = threading.Lock()


def connect(mode: str, addresses: list[tuple[str, int]], health_check: int = 0) -> Any:
    backoff = importlib.import_module("valkey.backoff").ExponentialBackoff()
    options = {
        "socket_timeout": ATTEMPT,
        "socket_connect_timeout": ATTEMPT,
        "socket_keepalive": True,
        "socket_keepalive_options": {socket.TCP_KEEPIDLE: HEALTH_CHECK, socket.TCP_KEEPINTVL: 1, socket.TCP_KEEPCNT: 3},
        "retry": importlib.import_module("valkey.retry").Retry(backoff, RETRIES),
        "decode_responses": True,
    }
    if mode == "cluster":
        nodes = [valkey.cluster.ClusterNode(*address) for address in addresses]
        return valkey.ValkeyCluster(startup_nodes=nodes, cluster_error_retry_attempts=RETRIES, **options)
    # The first three are those of retry.rst. A retry reconnects, so the last one leaves a demoted primary.
    errors = [valkey.BusyLoadingError, valkey.ConnectionError, valkey.TimeoutError, valkey.ReadOnlyError]
    options.update(retry_on_error=errors, health_check_interval=health_check)
    if mode == "sentinel":
        sentinels = valkey.Sentinel(addresses, sentinel_kwargs={"socket_timeout": SENTINEL_TIMEOUT})
        return sentinels.master_for(SERVICE, **options)
    return valkey.Valkey(*addresses[0], **options)


def say(*words: object) -> None:
    with output:
        sys.stdout.write(" ".join(map(str, words)) + "\n")
        sys.stdout.flush()


def record(kind: str, shard: int, number: int, start: float, action: Callable[[], object]) -> bool:
    """Runs `action`, which returns False for a stale reply, and prints the outcome. True: it was "ok"."""
    try:
        outcome = "stale" if action() is False else "ok"
    except Exception as failure:  # not all that the client raises is a ValkeyError
        outcome = " ".join(f"error {type(failure).__name__}: {failure}".split())
    say(kind, shard, number, f"{start:.6f}", f"{time.monotonic():.6f}", outcome)
    return outcome == "ok"


def sleep_until(moment: float) -> None:
    time.sleep(max(0.0, moment - time.monotonic()))


def call(kind: str, shard: int, number: int, action: Callable[[], object]) -> bool:
    """Like record(), and keeps the pace of a caller."""
    start = time.monotonic()
    is_ok = record(kind, shard, number, start, action)
    sleep_until(start + PACE)
    return is_ok


def push(client: Any, shard: int, prefix: str) -> None:
    for n in itertools.count():
        call("push", shard, n, lambda: client.rpush(f"{prefix}:list", n))


def set_and_get(client: Any, shard: int, prefix: str) -> None:
    key = f"{prefix}:value"
    for n in itertools.count():
        is_written = call("set", shard, n, lambda: client.set(key, n))
        call("get", shard, n, lambda: client.get(key) == str(n) or not is_written)


def start_callers(name: str, client: Any) -> None:
    for shard, tag in enumerate(TAGS):
        for caller in (push, set_and_get):
            threading.Thread(target=caller, args=(client, shard, tag + name), daemon=True).start()
            time.sleep(PACE / 6)


def start_pool(name: str, client: Any) -> None:
    """The number of a request gives the time of its arrival, so a counter is the whole queue."""
    origin, numbers = time.monotonic(), itertools.count()

    def serve(write: Callable[[str, int], object], key: str, n: int, start: float) -> None:
        if time.monotonic() > start + LONGEST_WAIT:
            raise TimeoutError("no worker was free")
        write(key, n)

    def work() -> None:
        for n in numbers:
            start, shard = origin + n * ARRIVAL, n % len(TAGS)
            kind, write, suffix = ("push", client.rpush, "list") if n % 2 == 0 else ("set", client.set, "value")
            sleep_until(start)
            record(kind, shard, n, start, lambda: serve(write, f"{TAGS[shard]}{name}:{suffix}", n, start))

    for _ in range(WORKERS):
        threading.Thread(target=work, daemon=True).start()


def consume(receive: Callable[[], Any]) -> None:
    """Prints the messages until the server ends the subscription, as it does when the slot moves."""
    while True:
        message = receive()
        if message is None:
            continue
        if message["type"] == "sunsubscribe":
            return
        if message["type"] in ("message", "smessage"):
            say("message", message["channel"], message["data"], f"{time.monotonic():.6f}")


def follow_channel(client: Any) -> None:
    with client.pubsub() as subscriber:
        subscriber.subscribe(CHANNEL)
        consume(lambda: subscriber.get_message(timeout=ATTEMPT))


def follow_shard_channel(client: Any) -> None:
    with client.pubsub() as subscriber:
        try:
            subscriber.ssubscribe(SHARD_CHANNEL)
            node = client.get_node_from_key(SHARD_CHANNEL)  # without a node, get_sharded_message does not wait
            consume(lambda: subscriber.get_sharded_message(timeout=ATTEMPT, target_node=node))
        finally:
            # close() leaves these open. If the garbage collector closes one, it can deadlock in the pool.
            for at_node in subscriber.node_pubsub_mapping.values():
                at_node.close()


def listen(follow: Callable[[Any], None], client: Any) -> None:
    """A PubSub subscribes again when it reconnects (advanced_features.rst). When it gives up, a new one takes over."""
    while True:
        with contextlib.suppress(Exception):
            follow(client)
        time.sleep(PACE)


def main(words: list[str]) -> int:
    if words == ["--describe"]:
        say(valkey.__version__)
        say(SETTINGS)
        return 0
    has_pool = words[3:] == ["pool"]
    if (len(words) != 3 and not has_pool) or words[1] not in ("cluster", "sentinel", "single"):
        print("arguments: --describe, or NAME cluster|sentinel|single HOST:PORT,... [pool]", file=sys.stderr)
        return 2
    name, mode, addresses = words[:3]
    parts = (address.rpartition(":") for address in addresses.split(","))
    nodes = [(host, int(port)) for host, _, port in parts]
    client = connect(mode, nodes)
    # In a cluster, the subscribers profit from what the callers learn about the slots.
    listener = client if mode == "cluster" else connect(mode, nodes, HEALTH_CHECK)
    threading.Thread(target=listen, args=(follow_channel, listener), daemon=True).start()
    if mode == "cluster":
        threading.Thread(target=listen, args=(follow_shard_channel, listener), daemon=True).start()
    (start_pool if has_pool else start_callers)(name, client)
    threading.Event().wait()  # until the program is killed
    return 0


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
