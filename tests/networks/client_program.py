"""Runs the C++ program, and compares the lines that it prints (see report.hpp) with what is expected."""
from __future__ import annotations

import contextlib
import subprocess
from collections.abc import Callable, Iterator, Mapping, Sequence

from processes import Failure
from valkey_server import Server

# What a step that a network lacks must end with.
ANY_ERROR = ("error", "not-run")
NOT_RUN = ("not-run",)

# No call may fail during most restarts. The default of 5 s would be too short for that on a busy machine.
LOAD_OPTIONS = "command_timeout=20s"


class ClientProgram:
    def __init__(self, path: str) -> None:
        self.command = [path]
        self.failures = 0
        self._tours = 0

    def judge(self, name: str, passed: bool, text: str) -> None:
        self.failures += not passed
        print(f"  {'ok' if passed else 'FAILED':7}{name:19}{text}".rstrip(), flush=True)

    def tour(self, title: str, url: str, lacks: Mapping[str, Sequence[str]] | None = None) -> None:
        """Each step must work, except those in `lacks`, which must end with one of the given verdicts."""
        lacks = lacks or {}
        self._tours += 1
        with open("client.log", "ab") as log:
            output = subprocess.run([*self.command, "tour", url, f"tour{self._tours}:"], stdout=subprocess.PIPE,
                                    stderr=log, text=True, timeout=120, check=True).stdout
        rows = [line.split("\t", 2) for line in output.splitlines()]
        if not rows or set(lacks) - {name for name, _, _ in rows}:
            raise Failure(f"steps of the tour are missing in: {output}")
        working = [name for name, verdict, _ in rows if verdict == "ok" and name not in lacks]
        print(f" tour {title}: {len(working)} of {len(rows)} steps work: {' '.join(working)}", flush=True)
        for name, verdict, text in rows:
            if name in lacks:
                passed = verdict in lacks[name]
                self.judge(name, passed, f"absent; {verdict}: {text}" if passed else
                           f"expected {' or '.join(lacks[name])}, but it is {verdict} {text}")
            elif verdict != "ok":
                self.judge(name, False, f"{verdict}: {text}")

    @contextlib.contextmanager
    def load(self, title: str, url: str, *options: str, servers: Sequence[Server] = ()) -> Iterator[Callable[[], None]]:
        """Gives a function that waits until all clients of the load work again.

        Each time, it notes the handshakes of the connections that `servers` have. They must all be the same.
        """
        print(f" load {title}", flush=True)
        with open("client.log", "ab") as log:
            process = subprocess.Popen([*self.command, "load", f"{url}{'&' if '?' in url else '?'}{LOAD_OPTIONS}",
                                        *options], stdin=subprocess.PIPE, stdout=subprocess.PIPE, stderr=log, text=True)

        handshakes: list[set[str]] = []

        def await_progress() -> None:
            assert process.stdin and process.stdout
            print(file=process.stdin, flush=True)
            line = process.stdout.readline()
            if not line.startswith("progress\tok"):
                raise Failure(" ".join(line.split()) or "the load has ended early; see client.log")
            handshakes.append({kind for server in servers for kind in server.handshakes()})

        await_progress()
        yield await_progress
        await_progress()
        if servers:
            kinds = set().union(*handshakes)
            self.judge("same handshake", len(kinds) == 1, ", ".join(sorted(kinds)))
        output, _ = process.communicate(timeout=120)
        for name, verdict, text in (line.split("\t", 2) for line in output.splitlines()):
            self.judge(name, verdict == "ok", text)
        if process.returncode != 0 or not output:
            raise Failure(f"the load has ended with code {process.returncode}; see client.log")
