#!/usr/bin/env -S python3 -B
"""Runs YCSB's workloads A and B with all clients against servers of its own, prints a table and draws a plot.

First at full load, then at half the rate of the slowest client. docs/internals/benchmarks.md has the method.
"""

# mypy: allow-untyped-calls
# The older modules of this folder have no annotations.

import argparse
import json
import os
import platform
import signal
import subprocess
import sys
from pathlib import Path
from typing import Any

from programs import Runner, find_programs, read_catalogue
from run import ROOT, progress, timed_runs
from servers import Servers
from steal import TRIES
from ycsb_report import as_text, offered_rates, plot, summary_of


def arguments() -> argparse.Namespace:
    p = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    p.add_argument("--bin", type=Path, default=ROOT / "build/release/bin", help="folder of the programs (%(default)s)")
    p.add_argument("--rounds", type=int, default=7, help="runs of each case, at each of the two loads (%(default)s)")
    p.add_argument("--seconds", type=float, default=0.5, help="length of a run (%(default)s)")
    p.add_argument("--max-steal", type=float, default=100, metavar="PERCENT",
                   help=f"run a scenario's round again, {TRIES} times in all at most, if the host of this virtual "
                        "machine took more of its CPU time")
    p.add_argument("--json", type=Path, default=ROOT / "build/ycsb.json", help="the file of all runs (%(default)s)")
    p.add_argument("--plot", type=Path, default=ROOT / "docs/images/ycsb.svg", help="where to draw (%(default)s)")
    p.add_argument("--redraw", action="store_true", help="measure nothing, and read the runs from that file")
    a = p.parse_args()
    if a.rounds < 1 or a.seconds <= 0:
        p.error("at least one round, and longer than no time")
    return a


def measure(a: argparse.Namespace) -> dict[str, Any]:
    catalogue = read_catalogue(find_programs(a.bin))
    cases = [case for case in catalogue.cases if case.scenario.name.startswith("ycsb_")]
    if not cases:
        raise RuntimeError(f"the programs in {a.bin} have no workloads of YCSB: build the target valkeyxx_bench again")
    cpus = sorted(os.sched_getaffinity(0))
    server_cpu, other_cpu = (cpus[0], cpus[1]) if len(cpus) > 1 else (None, None)
    with Servers(server_cpu) as servers:
        runner = Runner(servers, server_cpu, other_cpu)
        runner.preload(cases[0].program)
        progress("at full load")
        full = timed_runs(runner, cases, a)
        rates = offered_rates(full)
        progress("at half the rate of the slowest client")
        paced = timed_runs(runner, cases, a, rates)
    return {"machine": {"system": platform.platform(), "cpus": os.cpu_count(), "server": servers.version},
            "versions": catalogue.versions, "peers_not_found": catalogue.missing, "rounds": a.rounds,
            "seconds": a.seconds,
            "results": [summary_of(case, runner.placement(case.scenario), full[case], rates[case.scenario], paced[case])
                        for case in cases]}


def write(file: Path, text: str) -> None:
    file.parent.mkdir(parents=True, exist_ok=True)
    file.write_text(text, encoding="utf-8")
    progress(f"written: {file}")


def main() -> None:
    a = arguments()
    # Turned into an exception, so that the servers end with the runner.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda n, _: sys.exit(128 + n))
    if not a.redraw:
        write(a.json, json.dumps(measure(a), indent=1) + "\n")
    try:
        results = json.loads(a.json.read_text())
        text, drawing = as_text(results), plot(results)
    except (ValueError, KeyError) as error:
        raise RuntimeError(f"{a.json} has no results of this program: {error!r}") from error
    print(text, flush=True)
    write(a.plot, str(drawing))


if __name__ == "__main__":
    try:
        main()
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        sys.exit(f"bench/run_ycsb.py: {error}")
    except KeyboardInterrupt:
        sys.exit(130)
