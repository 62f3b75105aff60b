#!/usr/bin/env -S python3 -B
"""Prints the CPU time of valkeyxx as a ratio to that of hiredis, for commands, interfaces, set-ups and sizes.

    bench/run_wide.py --commands 'get*' publish --interfaces callbacks --setups plain cache --sizes small
    bench/run_wide.py --before PROGRAM             also measures that program, and shows before → after
    bench/run_wide.py --callgrind FOLDER ...       counts instructions instead, and keeps the profiles

docs/internals/benchmarks.md has the method. The exit code is 1 if a reply was wrong.
"""

# mypy: allow-untyped-calls
# The older modules of this folder have no annotations.

import argparse
import json
import os
import platform
import re
import select
import signal
import subprocess
import sys
from collections.abc import Sequence
from contextlib import ExitStack
from dataclasses import asdict, dataclass
from fnmatch import fnmatchcase
from itertools import groupby
from pathlib import Path
from typing import Any

from costs import MEASURED_PART, NO_REPEATED_MOVES, instructions_in
from programs import RUN_LIMIT
from run import ROOT, progress
from servers import Servers, call
from wide_report import BASELINE, INTERFACES, Cell, as_text, groups, programs_of, summarize

SIZES = {"small": "16x3", "large": "4096x100"}  # bytes of a value, and elements of a collection
# glibc raises these limits after it has freed a large block, so a cell would depend on the cells before it.
STEADY_HEAP = "glibc.malloc.mmap_threshold=33554432:glibc.malloc.trim_threshold=67108864"


@dataclass(frozen=True)
class Row:
    has_sizes: bool
    reads: bool  # from the replica
    interfaces: list[str]


class Catalogue:
    """What a program can run."""

    def __init__(self, program: Path) -> None:
        self.setups: list[str] = []
        self.rows: dict[str, Row] = {}
        text = subprocess.run([program, "--list"], capture_output=True, text=True, check=True).stdout
        for kind, name, *words in map(str.split, text.splitlines()):
            if kind == "setup":
                self.setups.append(name)
            elif kind == "row":
                self.rows[name] = Row(words[0] == "1", words[1] == "1", words[2:])
            else:
                self.hiredis = name


class Worker:
    """A process of a program, which keeps its connections until the block of `with` ends."""

    def __init__(self, words: Sequence[str | Path], cpu: int | None, tunables: str) -> None:
        self.process = subprocess.Popen(
            words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, bufsize=0, start_new_session=True,
            env={**os.environ, "GLIBC_TUNABLES": tunables},
            preexec_fn=None if cpu is None else lambda: os.sched_setaffinity(0, {cpu}))

    def __enter__(self) -> "Worker":
        return self

    def __exit__(self, *_: object) -> None:
        self.process.kill()
        self.process.communicate()

    def ask(self, line: str) -> Any:
        assert self.process.stdin and self.process.stdout
        self.process.stdin.write(line.encode() + b"\n")
        if not select.select([self.process.stdout], [], [], RUN_LIMIT)[0]:
            raise RuntimeError(f"no answer within {RUN_LIMIT} s: {line}")
        if not (answer := os.read(self.process.stdout.fileno(), 4096)):  # a line is written at once
            raise RuntimeError(f"exit {self.process.wait()}: {line}: {self.process.args!r}")
        return json.loads(answer)


class Bench:
    """Runs cells. Each program has a process for each set-up and interface, so that threads of one cost no other."""

    def __init__(self, asked: argparse.Namespace, rows: dict[str, Row], stack: ExitStack) -> None:
        self.asked, self.rows, self.stack = asked, rows, stack
        self.programs = {"before": asked.before, "after": asked.program} if asked.before else {"after": asked.program}
        cpus = sorted(os.sched_getaffinity(0))
        self.server_cpu, self.other_cpu = cpus[:2] if len(cpus) > 1 else (None, None)
        self.servers = stack.enter_context(Servers(self.server_cpu))
        self.workers: dict[tuple[str, str, str], Worker] = {}
        self.filled: dict[str, str] = {}

    def ports(self, setup: str) -> list[int]:
        if setup == "cluster":
            return list(self.servers.cluster)
        if setup == "replicas":
            self.servers.provide("single")
            return [*self.servers.single, self.servers.single_replica]
        self.servers.provide("alone")
        return [self.servers.alone[setup == "tls"]]

    def start(self, name: str, setup: str, interface: str, wrapper: Sequence[str] = ()) -> Worker:
        words = [*wrapper, self.programs.get(name, self.asked.program), setup, self.servers.authority,
                 *map(str, self.ports(setup))]
        return Worker(words, self.server_cpu if interface == "single" else self.other_cpu,
                      f"{STEADY_HEAP}:{NO_REPEATED_MOVES['GLIBC_TUNABLES']}" if wrapper else STEADY_HEAP)

    def worker(self, name: str, setup: str, interface: str) -> Worker:
        if (name, setup, interface) not in self.workers:
            self.workers[name, setup, interface] = self.stack.enter_context(self.start(name, setup, interface))
        return self.workers[name, setup, interface]

    def fill(self, cell: Cell) -> None:
        servers = cell.setup if cell.setup in ("cluster", "replicas") else "plain"
        if self.filled.get(servers) != work_of(cell):
            self.worker("fill", servers, "").ask(f"fill {work_of(cell)}")
            self.filled[servers] = work_of(cell)

    def replica_hits(self) -> int:
        info = call(self.servers.single_replica, "INFO", "stats")
        return int(info.partition("keyspace_hits:")[2].split()[0])

    def cost(self, name: str, cell: Cell) -> float:
        """Microseconds or instructions for one operation."""
        hits = self.replica_hits() if cell.setup == "replicas" and self.rows[cell.command].reads else None
        line = f"{BASELINE if name == BASELINE else 'valkeyxx'} {work_of(cell)} {cell.interface} {self.asked.seconds}"
        if self.asked.callgrind:
            cost = self.instructions(name, cell, f"{line} {self.asked.ops}")
        else:
            kind = "batches" if name == BASELINE and cell.interface != "single" else cell.interface
            cost = self.worker(name, cell.setup, kind).ask(f"{line} 0")["cpu_us"]
        if hits is not None and hits == self.replica_hits():
            raise RuntimeError(f"the replica has answered no read: {line}")
        return cost

    def instructions(self, name: str, cell: Cell, line: str) -> float:
        out = self.asked.callgrind / ".".join((cell.command, cell.size, cell.setup, cell.interface, name))
        wrapper = ["valgrind", "--quiet", "--tool=callgrind", "--vgdb=no", f"--callgrind-out-file={out}",
                   *MEASURED_PART]
        with self.start(name, cell.setup, cell.interface, wrapper) as worker:
            operations: int = worker.ask(line)["ops"]
        return instructions_in(Path(f"{out}.1").replace(out)) / operations

    def run_round(self, cells: list[Cell], is_reversed: bool) -> None:
        """The interfaces with many calls at a time share a run of hiredis, which lies between their runs."""
        for _, group in groupby(cells, lambda one: (one.command, one.size, one.setup, one.interface == "single")):
            alike = list(group)
            self.fill(alike[0])
            runs = [(name, [cell]) for cell in alike for name in self.programs]
            runs.insert(len(runs) // 2, (BASELINE, alike))
            for name, sharing in reversed(runs) if is_reversed else runs:
                cost = self.cost(name, sharing[0])
                for cell in sharing:
                    cell.costs.setdefault(name, []).append(cost)


def work_of(cell: Cell) -> str:
    return f"{cell.command} {SIZES.get(cell.size, cell.size).replace('x', ' ')}"


def size(text: str) -> str:
    if text not in SIZES and not re.fullmatch(r"[1-9]\d*x[1-9]\d*", text):
        raise ValueError(text)
    return text


def matching(patterns: list[str], names: list[str]) -> list[str]:
    for pattern in patterns:
        if not any(fnmatchcase(name, pattern) for name in names):
            raise RuntimeError(f"{pattern} is none of: {' '.join(names)}")
    return [name for name in names if any(fnmatchcase(name, pattern) for pattern in patterns)]


def selected(asked: argparse.Namespace, catalogue: Catalogue) -> list[Cell]:
    """A row without sizes has cells only for the first size."""
    sizes = list(dict.fromkeys(asked.sizes))
    cells = [Cell(command, one_size, setup, interface)
             for command in matching(asked.commands, list(catalogue.rows))
             for one_size in (sizes if catalogue.rows[command].has_sizes else sizes[:1])
             for setup in matching(asked.setups, catalogue.setups)
             for interface in catalogue.rows[command].interfaces if interface in asked.interfaces]
    if not cells:
        raise RuntimeError("none of these commands has one of these interfaces")
    return cells


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--program", type=Path, default=ROOT / "build/release/bin/wide/valkeyxx_bench_wide",
                   help="the program to measure; it also runs hiredis (%(default)s)")
    p.add_argument("--before", type=Path, metavar="PROGRAM", help="the same program with another build of the library")
    p.add_argument("--commands", nargs="+", default=["*"], metavar="PATTERN", help="these rows")
    p.add_argument("--interfaces", nargs="+", choices=INTERFACES, default=INTERFACES)
    p.add_argument("--setups", nargs="+", default=["*"], metavar="SETUP",
                   help="plain metrics cache replicas tls cluster")
    p.add_argument("--sizes", nargs="+", type=size, default=list(SIZES), metavar="SIZE",
                   help="small, large, or the bytes of a value and the elements of a collection, such as 1024x20")
    p.add_argument("--rounds", type=int, help="runs of each cell (3; with --callgrind, 1)")
    p.add_argument("--seconds", type=float, default=0.015, help="length of a run (%(default)s)")
    p.add_argument("--callgrind", type=Path, metavar="FOLDER", help="count instructions, and keep the profiles there")
    p.add_argument("--ops", type=int, default=2000, help="length of a run under callgrind (%(default)s)")
    p.add_argument("--worst", type=int, default=30, help="list so many of the worst cells (%(default)s)")
    p.add_argument("--json", type=Path, default=ROOT / "build/wide.json", help="the file of all runs (%(default)s)")
    asked = p.parse_args()
    if asked.rounds is None:
        asked.rounds = 1 if asked.callgrind else 3
    if min(asked.rounds, asked.ops, asked.worst) < 1 or asked.seconds <= 0:
        p.error("--rounds, --seconds, --ops and --worst must be positive")
    asked.program = asked.program.absolute()
    asked.before = asked.before and asked.before.absolute()
    return asked


def main() -> None:
    asked = arguments()
    # Turned into an exception, so that the other processes end with this one.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda n, _: sys.exit(128 + n))
    catalogue = Catalogue(asked.program)
    cells = selected(asked, catalogue)
    if asked.callgrind:
        asked.callgrind.mkdir(parents=True, exist_ok=True)
    with ExitStack() as stack:
        bench = Bench(asked, catalogue.rows, stack)
        for done in range(asked.rounds):
            progress(f"round {done + 1} of {asked.rounds}: {len(cells)} cells")
            bench.run_round(cells, is_reversed=done % 2 == 1)

    unit = "instructions" if asked.callgrind else "µs"
    print(as_text(cells, asked.worst, unit))
    print(f"\n{'Instructions' if asked.callgrind else 'CPU time'} of the client, divided by that of hiredis "
          f"{catalogue.hiredis}{': before → after' if asked.before else ''}. Less is better.")
    if "tls" not in catalogue.setups:
        print("Not measured: TLS (hiredis_ssl was not found).")
    programs = programs_of(cells)
    results = {
        "machine": {"system": platform.platform(), "cpus": os.cpu_count(), "server": bench.servers.version},
        "hiredis": catalogue.hiredis, "rounds": asked.rounds, "seconds": asked.seconds, "unit": unit, "sizes": SIZES,
        "summaries": {title: {name: asdict(summarize(members, name)) for name in programs}
                      for title, members in groups(cells).items()},
        "cells": [asdict(cell) | {"ratios": {name: cell.ratio(name) for name in programs}} for cell in cells]}
    asked.json.parent.mkdir(parents=True, exist_ok=True)
    asked.json.write_text(json.dumps(results, indent=1) + "\n")
    progress(f"written: {asked.json}")


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        sys.exit(f"bench/run_wide.py: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
