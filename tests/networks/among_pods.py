"""A cluster, a Sentinel service and a single server in pods, which come back at new addresses. All use TLS."""
from __future__ import annotations

from client_program import ClientProgram
from pod_network import HEADLESS, SERVICE, PodNetwork
from processes import wait_until
from valkey_server import LOGIN, Server


class Pod:
    """Keeps its name and its data, as a pod of a StatefulSet does."""

    def __init__(self, network: PodNetwork, number: int) -> None:
        self.network, self.number = network, number
        self.name = f"valkey-{number}.{HEADLESS}"
        self.server = Server(f"valkey-{number}", 6379, certificates=network.certificates)
        self.programs = [self.server]

    def schedule(self) -> None:
        address = self.network.add(self.name)
        for program in self.programs:
            program.address = address

    def delete(self) -> None:
        self.network.set_ready(self.name, False)
        for program in self.programs:
            program.stop()
        self.network.remove(self.name)


class SinglePod(Pod):
    def create(self) -> None:
        self.schedule()
        self.server.start()
        self.network.set_ready(self.name, True)


class ClusterPod(Pod):
    def create(self) -> None:
        self.schedule()
        self.server.start("cluster-enabled yes", "cluster-node-timeout 5000", f"cluster-announce-hostname {self.name}",
                          "cluster-preferred-endpoint-type hostname")

    def knows(self, pods: list[ClusterPod]) -> bool:
        """Whether it is connected to the others at their present addresses, and knows their names and roles."""
        nodes = self.server.ask("cluster", "nodes").splitlines()
        return ("cluster_state:ok" in self.server.ask("cluster", "info") and
                sum("slave" in node for node in nodes) == len(pods) // 2 and
                all(any(f" {pod.server.address}:" in node and pod.name in node and " connected" in node and
                        "fail" not in node for node in nodes) for pod in pods if pod is not self))


class SentinelPod(Pod):
    def __init__(self, network: PodNetwork, number: int) -> None:
        super().__init__(network, number)
        self.sentinel = Server(f"sentinel-{number}", 26379, certificates=network.certificates)
        self.programs.append(self.sentinel)

    def create(self, primary: SentinelPod) -> None:
        self.schedule()
        self.server.start(f"replica-announce-ip {self.name}",
                          *([] if primary is self else [f"replicaof {primary.name} 6379"]))
        if primary is not self:
            wait_until(f"{self.name} follows", lambda: self.server.follows(primary.name))
        self.sentinel.start("sentinel resolve-hostnames yes", "sentinel announce-hostnames yes",
                            f"sentinel announce-ip {self.name}", f"sentinel myid {str(self.number + 1) * 40}",
                            f"sentinel monitor shop {primary.name} 6379 2",
                            "sentinel down-after-milliseconds shop 2000", "sentinel failover-timeout shop 4000",
                            sentinel=True)
        self.network.set_ready(self.name, True)

    def reported_primary(self) -> str:
        return self.sentinel.ask("sentinel", "get-master-addr-by-name", "shop").partition("\n")[0]

    def sees_all_others(self) -> bool:
        others = self.sentinel.ask("sentinel", "replicas", "shop") + self.sentinel.ask("sentinel", "sentinels", "shop")
        return others.count("flags\nslave\n") == others.count("flags\nsentinel\n") == 2  # not s_down or disconnected


def enter_network(client: ClientProgram) -> PodNetwork:
    network = PodNetwork()
    client.command[:0] = network.as_client
    return network


def url_of(network: PodNetwork, host: str, rest: str = ":6379?", scheme: str = "valkeys") -> str:
    return f"{scheme}://{LOGIN}@{host}{rest}tls_ca={network.certificates}/authority.pem"


def check_single(client: ClientProgram) -> None:
    network = enter_network(client)
    pod = SinglePod(network, 0)
    pod.create()
    network.skip_lag()
    client.tour("through the Service", url_of(network, SERVICE))
    for title, host in (("the Service", SERVICE), ("the pod's name", pod.name)):
        pod.server.order("flushall")
        network.skip_lag()
        with client.load(f"through {title}, during two restarts", url_of(network, host),
                         servers=[pod.server]) as await_progress:
            for _ in range(2):
                pod.delete()
                pod.create()
                await_progress()


def check_cluster(client: ClientProgram) -> None:
    network = enter_network(client)
    pods = [ClusterPod(network, number) for number in range(6)]
    cluster = ":6379?cluster=yes&"

    def await_agreement() -> None:
        for pod in pods:
            wait_until(f"{pod.name} knows the others", lambda: pod.knows(pods))

    def replace_replica(replica: ClusterPod, primary: ClusterPod) -> None:
        replica.delete()
        replica.create()
        wait_until(f"{replica.name} follows", lambda: replica.server.follows(primary.server.address))
        await_agreement()
        network.set_ready(replica.name, True)

    for pod in pods:
        pod.create()
        network.set_ready(pod.name, True)
    pods[0].server.ask("--cluster", "create", *(f"{pod.server.address}:6379" for pod in pods),
                       "--cluster-replicas", "1", "--cluster-yes")
    await_agreement()
    primaries = [pod for pod in pods if pod.server.is_primary()]

    def find_shards() -> list[tuple[ClusterPod, ClusterPod]]:
        return [(primary, pod) for primary in primaries for pod in pods if pod.server.follows(primary.server.address)]

    wait_until("each primary has a replica", lambda: len(find_shards()) == 3)
    network.skip_lag()
    client.tour("with the headless Service as seed", url_of(network, HEADLESS, cluster))

    with client.load("with the Service as seed, while all six pods are replaced", url_of(network, SERVICE, cluster),
                     servers=[pod.server for pod in pods]) as await_progress:
        for primary, replica in find_shards():
            replace_replica(replica, primary)
            replica.server.order("cluster", "failover")  # before clients can look up its new address
            wait_until(f"{replica.name} has taken over", lambda: primary.server.follows(replica.server.address))
            await_agreement()
            replace_replica(primary, replica)
            await_progress()
    network.skip_lag()
    client.tour("with the Service as seed, afterwards", url_of(network, SERVICE, cluster))


def check_sentinel(client: ClientProgram) -> None:
    network = enter_network(client)
    pods = [SentinelPod(network, number) for number in range(3)]

    def await_agreement() -> None:
        for pod in pods:
            wait_until(f"the sentinel of {pod.name} sees the others", pod.sees_all_others)

    for pod in pods:
        pod.create(pods[0])
    await_agreement()
    network.skip_lag()
    url = url_of(network, HEADLESS, ":26379/shop?", "valkeys+sentinel")
    client.tour("with the headless Service as seed", url)

    with client.load("while all three pods are replaced", url, servers=[pod.server for pod in pods]) as await_progress:
        for pod in pods[1:]:
            pod.delete()
            pod.create(pods[0])
            await_agreement()
            await_progress()
        # SENTINEL FAILOVER would lose the writes that the old primary still accepts. A shutdown loses none.
        pods[0].delete()
        wait_until("the sentinels have chosen a primary",
                   lambda: pods[1].reported_primary() == pods[2].reported_primary() != pods[0].name)
        pods[0].create(next(pod for pod in pods if pod.name == pods[1].reported_primary()))
