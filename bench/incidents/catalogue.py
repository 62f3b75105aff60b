"""The incidents. Each function returns when the servers accept writes again. Its pauses are part of the incident."""
from __future__ import annotations

import random
import re
import signal
import time
from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from incidents.deployments import CLIENT_ADDRESS, Cluster, Deployment, Endpoint, Forwarder, Name, Sentinel
from processes import Failure, wait_until

Fault = Callable[[Deployment], None]


def pause(seconds: float) -> None:
    """Up to a second more or less, so that no client's period of retries happens to fit in every round."""
    time.sleep(seconds + random.uniform(-1, 1))


def kill(site: Deployment) -> None:
    site.primary.process.kill()


def freeze(site: Deployment) -> None:
    site.primary.process.send_signal(signal.SIGSTOP)
    site.frozen.append(site.primary)


def lose_power(site: Deployment) -> None:
    """Nothing answers, and no connection is closed."""
    site.drop(f"ip daddr {site.primary.address}", f"ip saddr {site.primary.address}")
    kill(site)


def fail_over_after(fault: Fault, site: Deployment) -> None:
    fault(site)
    site.await_promotion()


def kill_ahead_of_replicas(site: Cluster) -> None:
    """Only replication stalls, not the cluster bus. The rule stays, or the kernel would still deliver what it holds."""
    replicas = ", ".join(replica.address for replica in site.replicas)
    site.drop(f"ip saddr {site.primary.address} tcp sport {site.primary.port} ip daddr {{ {replicas} }}")
    site.primary.order("set", "{b}held", "1")
    time.sleep(1.5)
    fail_over_after(kill, site)
    if site.primary.ask("exists", "{b}held").strip() != "0":
        raise Failure("the new primary has a write that it should have missed")


def leave_dead_after(fault: Fault, site: Cluster) -> None:
    """The replicas keep the data, but may only take over after 25 s."""
    for replica in site.replicas:
        replica.order("config", "set", "cluster-replica-no-failover", "yes")
    fault(site)
    pause(25)
    if any(replica.is_primary() for replica in site.replicas):
        raise Failure("a replica has taken over too early")
    for replica in site.replicas:
        replica.order("config", "set", "cluster-replica-no-failover", "no")
    site.await_promotion()


def fail_over_cluster(site: Cluster) -> None:
    site.replicas[0].order("cluster", "failover")
    site.await_promotion()


def move_slot(site: Cluster) -> None:
    """Three times, key by key."""
    slot = site.primary.ask("cluster", "keyslot", "b").strip()
    primaries = [shard[0] for shard in site.shards]
    for target in primaries[1], primaries[2], primaries[1]:
        pause(2)
        source = site.primary
        target.order("cluster", "setslot", slot, "importing", site.id_of(source))
        source.order("cluster", "setslot", slot, "migrating", site.id_of(target))
        while key := source.ask("cluster", "getkeysinslot", slot, "1").strip():
            source.ask("migrate", target.address, str(target.port), key, "0", "5000")  # NOKEY if it has expired
            time.sleep(0.05)
        for node in target, source, *primaries:
            node.order("cluster", "setslot", slot, "node", site.id_of(target))
        site.primary = target


def restart_all_nodes(site: Cluster) -> None:
    for primary, successor, other in site.shards:
        for node, its_primary in (successor, primary), (other, primary), (primary, successor):
            if node is primary:
                successor.order("cluster", "failover")
                wait_until(f"{successor.name} is promoted", successor.is_primary)
                site.primary = successor if site.primary is primary else site.primary
                site.await_sync(primary, successor)
            node.stop()
            time.sleep(1)
            site.start_again(node)
            site.await_sync(node, its_primary)
            time.sleep(1)


def close_connections(site: Deployment) -> None:
    for _ in range(5):
        pause(2)
        for server in reversed(site.servers):
            for kind in "pubsub", "normal":
                server.ask("client", "kill", "type", kind)


def forget_connections(site: Deployment) -> None:
    """As a firewall does that has lost its state."""
    open_ones = ", ".join(f"{port} . {server.address}" for server in site.servers
                          for port in re.findall(rf" addr={re.escape(CLIENT_ADDRESS)}:(\d+)",
                                                 server.ask("client", "list")))
    site.drop(f"tcp sport . ip daddr {{ {open_ones} }}", f"tcp dport . ip saddr {{ {open_ones} }}")


def lose_packets(site: Deployment) -> None:
    """At first, clients cannot tell this from forget_connections(). But TCP sends the packets again."""
    for _ in range(3):
        pause(4)
        site.drop(f"ip saddr {CLIENT_ADDRESS} ip daddr != {CLIENT_ADDRESS}")
        time.sleep(0.9)
        site.drop_nothing()


def fail_over_sentinel(site: Sentinel) -> None:
    wait_until("a sentinel begins the failover",
               lambda: site.sentinels[1].ask("sentinel", "failover", "main").startswith("OK"))
    site.await_promotion()


def restart(seconds: float, site: Deployment) -> None:
    site.primary.stop()
    pause(seconds)
    site.start_again(site.primary)
    site.await_writes()


def fail_over_endpoint(site: Endpoint) -> None:
    new = site.replicas[0]
    site.primary.order("failover", "to", site.inner_address(new), str(new.port))
    wait_until(f"{new.name} is promoted", new.is_primary)
    site.lead_to(new)


def demote(site: Endpoint) -> None:
    """The address follows two seconds later."""
    site.follow(site.primary, site.replicas[0])
    new = site.promote()
    pause(2)
    site.lead_to(new)


def replace_after(fault: Fault, site: Endpoint) -> None:
    fault(site)
    pause(7)
    site.lead_to(site.promote())


@dataclass(frozen=True)
class Incident:
    deployment: type[Deployment]
    title: str
    happen: Callable[[Any], None]  # takes an instance of `deployment`
    has_pool: bool = False  # the load is that of a pool of workers


INCIDENTS = {
    "cluster-calm": Incident(Cluster, "nothing happens", lambda site: None),
    "cluster-killed": Incident(Cluster, "primary killed", partial(fail_over_after, kill)),
    "cluster-black-holed": Incident(Cluster, "primary loses power", partial(fail_over_after, lose_power)),
    "cluster-frozen": Incident(Cluster, "primary frozen", partial(fail_over_after, freeze)),
    "cluster-lagging": Incident(Cluster, "killed, replicas lag", kill_ahead_of_replicas),
    "cluster-failover": Incident(Cluster, "planned failover", fail_over_cluster),
    "cluster-resharding": Incident(Cluster, "slot moves", move_slot),
    "cluster-rolling-restart": Incident(Cluster, "rolling restart", restart_all_nodes),
    "cluster-cut": Incident(Cluster, "connections closed", close_connections),
    "cluster-dropped": Incident(Cluster, "firewall forgets", forget_connections),
    "cluster-lossy": Incident(Cluster, "packets lost for 0.9 s", lose_packets),
    "pool-killed": Incident(Cluster, "primary killed", partial(leave_dead_after, kill), has_pool=True),
    "pool-black-holed": Incident(Cluster, "primary loses power", partial(leave_dead_after, lose_power), has_pool=True),
    "sentinel-killed": Incident(Sentinel, "primary killed", partial(fail_over_after, kill)),
    "sentinel-frozen": Incident(Sentinel, "primary frozen", partial(fail_over_after, freeze)),
    "sentinel-failover": Incident(Sentinel, "planned failover", fail_over_sentinel),
    "name-restart-2s": Incident(Name, "restart of 2 s", partial(restart, 2)),
    "name-restart-8s": Incident(Name, "restart of 8 s", partial(restart, 8)),
    "name-failover": Incident(Name, "planned failover", fail_over_endpoint),
    "name-demoted": Incident(Name, "primary demoted", demote),
    "name-killed": Incident(Name, "primary killed", partial(replace_after, kill)),
    "name-black-holed": Incident(Name, "primary loses power", partial(replace_after, lose_power)),
    "name-frozen": Incident(Name, "primary frozen", partial(replace_after, freeze)),
    "forwarder-demoted": Incident(Forwarder, "primary demoted", demote),
    "forwarder-killed": Incident(Forwarder, "primary killed", partial(replace_after, kill)),
    "forwarder-frozen": Incident(Forwarder, "primary frozen", partial(replace_after, freeze)),
}
