"""The load programs in clients/, one for each client.

    PROGRAM --describe      prints the client's version, and a line with its settings; fails if the client is missing
    PROGRAM NAME cluster|sentinel|single HOST:PORT,... [pool]      runs until it is killed

A program subscribes to `news`, and in a cluster to the shard channel `{b}news`. It has two callers for each of the tags
{b}, {c} and {a}, which share one client. One pushes 0, 1, 2 ... to the list TAG + NAME + ":list". The other sets
TAG + NAME + ":value" to each number, and reads it. A caller has one call open, and starts at most one in 60 ms.

With `pool`, six workers take the place of the callers. Request N arrives after N * 10 ms, and is for the tag N % 3. It
pushes N if that is even, and sets the value otherwise. Workers take the requests in their order. One that has waited
for more than 0.5 s is an error, without a call. START is the time of its arrival.

The program prints these lines, with seconds of the monotonic clock. `stale` is a GET that misses the SET before it.

    push|set|get TAG_NUMBER NUMBER START END ok|stale|error [TEXT]
    message CHANNEL NUMBER TIME
"""
from __future__ import annotations

import shutil
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

TAGS = ("{b}", "{c}", "{a}")  # one for each shard of the cluster
SOURCES = Path(__file__).resolve().parent / "clients"


@dataclass(frozen=True)
class Program:
    name: str
    command: tuple[str, ...]
    how_to_get: str
    has_sentinel: bool = True

    def describe(self, environment: dict[str, str]) -> dict[str, str] | str:
        """Returns the version and the settings, or why the client cannot run."""
        if not shutil.which(self.command[0]):
            return f"there is no {self.command[0]}"
        done = subprocess.run([*self.command, "--describe"], env=environment, capture_output=True, text=True)
        lines = done.stdout.splitlines()
        if done.returncode == 0 and len(lines) == 2:
            return {"version": lines[0], "settings": lines[1]}
        return next((line for line in done.stderr.splitlines() if "Error" in line), f"exit code {done.returncode}")


def all_programs(built: Path) -> list[Program]:
    """`built` has the C++ programs."""
    own, build = str(built / "valkeyxx_bench_incidents"), "build the target valkeyxx_bench_incidents"
    npm = "install bench/incidents/clients/package.json with npm, and set NODE_PATH"
    return [
        Program("valkeyxx", (own,), build),
        Program("store", (own, "--store"), build),
        Program("redis++", (f"{own}_redis_plus_plus",), "name its prefix in PKG_CONFIG_PATH"),
        Program("valkey-py", (sys.executable, "-B", str(SOURCES / "valkey_py.py")), "install it, or set PYTHONPATH"),
        Program("ioredis", ("node", str(SOURCES / "ioredis.js")), npm),
        Program("GLIDE", ("node", str(SOURCES / "glide.js")), npm, has_sentinel=False),
    ]
