"""A server or sentinel that can be restarted with its data."""
from __future__ import annotations

import os
import pathlib
import shutil
import subprocess

from processes import PATIENCE, Failure, start, wait_until

# Like the users of managed services, this one may not run INFO, ROLE or CONFIG.
LOGIN = "app:secret"
USER = "user app on >secret ~* &* +@all -@dangerous"


def server_program() -> str:
    """Debian's valkey-tools has the server as valkey-check-rdb, which takes its role from the name it is called by."""
    found = shutil.which("valkey-server") or shutil.which("valkey-check-rdb")
    if not found:
        raise Failure("there is no valkey-server")
    if not os.path.lexists("valkey-server"):
        os.symlink(found, "valkey-server")
    return "./valkey-server"


class Server:
    def __init__(self, name: str, port: int, address: str = "127.0.0.1", certificates: pathlib.Path | None = None):
        self.name, self.port, self.address, self.certificates = name, port, address, certificates
        self.folder = pathlib.Path(name).resolve()
        self.folder.mkdir()
        self.process: subprocess.Popen[bytes]

    def start(self, *settings: str, sentinel: bool = False) -> None:
        lines = [f"bind {self.address}", f"bind-source-addr {self.address}", "protected-mode no",
                 f'dir "{self.folder}"', *self._listening(), *settings]
        if not sentinel:
            lines += [USER, "save 3600 1", "repl-diskless-sync-delay 0"]  # with `save`, it saves when it is stopped
        file = self.folder / "valkey.conf"
        file.write_text("\n".join(lines) + "\n")
        self.process = start(self.name, server_program(), str(file), *(["--sentinel"] if sentinel else []))
        wait_until(f"{self.name} answers", lambda: "PONG" in self.ask("ping"))

    def _listening(self) -> list[str]:
        if not self.certificates:
            return [f"port {self.port}"]
        return ["port 0", f"tls-port {self.port}", "tls-cluster yes", "tls-replication yes", "tls-auth-clients no",
                f'tls-cert-file "{self.certificates}/server.pem"', f'tls-key-file "{self.certificates}/server.key"',
                f'tls-ca-cert-file "{self.certificates}/authority.pem"']

    def stop(self) -> None:
        """A primary first waits until its replicas have all writes."""
        self.process.terminate()
        self.process.wait(PATIENCE)

    def ask(self, *words: str) -> str:
        """What valkey-cli prints; nothing if the server is down."""
        tls = ["--tls", "--cacert", f"{self.certificates}/authority.pem"] if self.certificates else []
        return subprocess.run(["valkey-cli", "-h", self.address, "-p", str(self.port), *tls, *words], text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, timeout=PATIENCE).stdout

    def order(self, *words: str) -> None:
        reply = self.ask(*words)
        if not reply.startswith("OK"):
            raise Failure(f"{self.name} answers {' '.join(words)} with '{reply.strip()}'")

    def is_primary(self) -> bool:
        return self.ask("role").startswith("master")

    def follows(self, host: str) -> bool:
        lines = self.ask("info", "replication").split()
        return f"master_host:{host}" in lines and "master_link_status:up" in lines

    def handshakes(self) -> set[str]:
        """The protocols and library names that the connections of the user in LOGIN have."""
        clients = [dict(field.split("=", 1) for field in line.split()) for line in
                   self.ask("client", "list").splitlines() if " user=app " in line]
        return {f"RESP{client['resp']} lib-name={client['lib-name']}" for client in clients}
