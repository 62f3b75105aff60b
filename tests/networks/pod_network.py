"""An imitation of the network of Kubernetes on the loopback interface: pods' addresses, a Service, DNS and TLS."""
from __future__ import annotations

import pathlib
import signal
import threading

from processes import run, start, wait_until

ZONE = "shop.svc.cluster.local"
SERVICE, SERVICE_ADDRESS = f"valkey.{ZONE}", "10.96.0.50"
HEADLESS = f"valkey-headless.{ZONE}"  # has the addresses of all pods that are ready
LAG = 3  # seconds until the clients' name server has a change

# Packets from and to the address of a pod that is gone are dropped, so a connection to it is not refused.
# `ct state` also keeps the kernel translating open connections while the Service has no rule.
RULES = """
table ip pods {
    set gone { type ipv4_addr; }
    chain input { type filter hook input priority 0; ip daddr @gone drop; ip saddr @gone drop; }
    chain service { type nat hook output priority -100; }
    chain no_endpoints { type filter hook output priority 0; ct state new ip daddr %s reject; }
}
""" % SERVICE_ADDRESS


class NameServer:
    def __init__(self, name: str, address: str) -> None:
        self.records = pathlib.Path(f"{name}.hosts").resolve()
        self.records.write_text("")
        self.resolv_conf = f"{name}.resolv.conf"
        pathlib.Path(self.resolv_conf).write_text(
            f"nameserver {address}\nsearch {ZONE} svc.cluster.local cluster.local\noptions ndots:5\n")
        self.process = start(name, "dnsmasq", "--no-daemon", "--conf-file=/dev/null", "--no-resolv", "--no-hosts",
                             "--local=/#/", "--bind-interfaces", f"--listen-address={address}",
                             f"--addn-hosts={self.records}")
        self._log = pathlib.Path(f"{name}.log")
        self._lock = threading.Lock()
        self._version = 0
        wait_until(f"{name} has started", self._readings)

    def _readings(self) -> int:
        return self._log.read_text().count(f"read {self.records}")

    def publish(self, version: int, records: str) -> None:
        with self._lock:
            if version <= self._version:  # timers may fire out of order
                return
            self._version = version
            readings = self._readings()
            self.records.write_text(records)
            self.process.send_signal(signal.SIGHUP)
            wait_until("dnsmasq has read its records", lambda: self._readings() > readings)


def make_certificates(folder: pathlib.Path) -> None:
    """The servers' certificate has names and no addresses."""
    folder.mkdir()
    new = "openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 2".split()
    run(*new, "-subj", "/CN=authority", "-keyout", f"{folder}/authority.key", "-out", f"{folder}/authority.pem")
    run(*new, "-subj", "/CN=server", "-keyout", f"{folder}/server.key", "-out", f"{folder}/server.pem",
        "-CA", f"{folder}/authority.pem", "-CAkey", f"{folder}/authority.key",
        "-addext", f"subjectAltName=DNS:*.{HEADLESS},DNS:{HEADLESS},DNS:{SERVICE}")


def replace_file(file: str, by: str) -> None:
    """Only in this mount namespace."""
    run("mount", "--bind", by, file)


class PodNetwork:
    """Servers ask a name server that is always right. Clients ask one that lags, and knows only pods that are ready."""

    def __init__(self) -> None:
        run("ip", "address", "add", "10.244.0.1/16", "dev", "lo")
        for address in ("10.96.0.10", "10.96.0.11"):
            run("ip", "address", "add", f"{address}/32", "dev", "lo")
        run("ip", "route", "add", "local", SERVICE_ADDRESS, "dev", "lo", "src", "10.244.0.1")
        run("nft", RULES)
        self._current, self._lagging = NameServer("dns-current", "10.96.0.10"), NameServer("dns-lagging", "10.96.0.11")

        # Other sources of names, such as systemd-resolved or nscd, would answer from outside the namespace.
        pathlib.Path("nsswitch.conf").write_text("passwd: files\ngroup: files\nhosts: dns\n")
        replace_file("/etc/nsswitch.conf", by="nsswitch.conf")
        replace_file("/etc/resolv.conf", by=self._current.resolv_conf)
        if pathlib.Path("/run/nscd").is_dir():
            run("mount", "-t", "tmpfs", "none", "/run/nscd")
        self.as_client = ["unshare", "--mount", "sh", "-c", 'mount --bind "$0" /etc/resolv.conf && exec "$@"',
                          self._lagging.resolv_conf]  # goes before a command

        self.certificates = pathlib.Path("certificates").resolve()
        make_certificates(self.certificates)
        self._addresses: dict[str, str] = {}  # by the names of the pods
        self._ready: set[str] = set()
        self._used_addresses = 0
        self._changes = 0

    def add(self, name: str) -> str:
        """Returns an address that no pod has had."""
        self._used_addresses += 1
        self._addresses[name] = f"10.244.1.{self._used_addresses}"
        self._announce()
        return self._addresses[name]

    def set_ready(self, name: str, ready: bool) -> None:
        self._ready = self._ready | {name} if ready else self._ready - {name}
        self._announce()

    def remove(self, name: str) -> None:
        run("nft", f"add element ip pods gone {{ {self._addresses.pop(name)} }}")
        self._announce()

    def skip_lag(self) -> None:
        self._lagging.publish(self._changes, self._records(self._ready))

    def _records(self, names: set[str]) -> str:
        return f"{SERVICE_ADDRESS} {SERVICE}\n" + "".join(f"{self._addresses[name]} {name} {HEADLESS}\n"
                                                          for name in sorted(names))

    def _announce(self) -> None:
        self._changes += 1
        self._current.publish(self._changes, self._records(set(self._addresses)))
        timer = threading.Timer(LAG, self._lagging.publish, (self._changes, self._records(self._ready)))
        timer.daemon = True
        timer.start()

        rules = "flush chain ip pods service"
        if self._ready:
            targets = ", ".join(f"{i}: {self._addresses[name]}" for i, name in enumerate(sorted(self._ready)))
            rules += (f"; add rule ip pods service ip daddr {SERVICE_ADDRESS} "
                      f"dnat to numgen random mod {len(self._ready)} map {{ {targets} }}")
        run("nft", rules)
