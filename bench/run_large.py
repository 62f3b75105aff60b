#!/usr/bin/env -S python3 -B
"""Prints how the work of a client grows with the number of shards, against an imitated cluster.

The exit code is 1 if a reply was wrong, or if a measurement could not be made.
"""

import argparse
import signal
import subprocess
import sys
from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path

from large_cluster import Figures, LargeCluster

ROOT = Path(__file__).resolve().parent.parent
TITLE_WIDTH = 52
CELL_WIDTH = 16


@dataclass(frozen=True)
class Situation:
    measure: Callable[[LargeCluster], Figures]
    rows: dict[str, str]  # titles, and the formats of their cells


def observed(name: str, rows: dict[str, str], is_slow: bool = False) -> tuple[str, Situation]:
    return name, Situation(lambda cluster: cluster.observed(name, is_slow), rows)


def counted(name: str, title: str) -> tuple[str, Situation]:
    return name, Situation(lambda cluster: {"each": cluster.instructions(name)}, {title: "{each:,.0f}"})


def program(name: str) -> tuple[str, Situation]:
    return name, Situation(lambda cluster: cluster.program(name), {
        f"{name} with 1,024 files: peak memory, MB": "{megabytes:,.0f}", "    exit code": "{exit_code}"})


FAILED = "{failed:,.0f} of {calls:,.0f}"
SITUATIONS = dict([
    observed("slow_topology", {"slow CLUSTER SLOTS: questions": "{questions:,.0f}", "    failed calls": FAILED}, True),
    observed("beside_pipeline", {"GETs beside a pipeline of 200,000: failed": FAILED}),
    counted("confirmed_set", "a confirmed SET: instructions"),
    counted("pipeline", "a command in a pipeline of 10,000: instructions"),
    observed("replica_checks", {"20 GETs with prefer_replica: checks": "{checks:,.0f}",
                                "    most CPU time of a GET, ms": "{longest_ms:,.2f}"}),
    observed("scan", {"a scan: bytes of CLUSTER NODES": "{bytes:,.0f}"}),
    observed("idle_subscriber", {"an idle subscriber: % of a core": "{percent:.2f}"}),
    counted("promotions", "a promotion in a third of the shards: instructions"),
    program("topology"),
    program("doctor"),
])


def print_row(title: str, cells: list[str]) -> None:
    print(title.ljust(TITLE_WIDTH) + "".join(cell.rjust(CELL_WIDTH) for cell in cells), flush=True)


def try_measure(situation: Situation, cluster: LargeCluster) -> Figures | None:
    try:
        return situation.measure(cluster)
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        print(f"bench/run_large.py: {error}", file=sys.stderr)
        return None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=Path, default=ROOT / "build/release/bin", help="folder of the programs")
    parser.add_argument("--shards", type=int, nargs="+", default=[10, 100, 1000], help="the sizes of the cluster")
    parser.add_argument("--only", nargs="+", choices=SITUATIONS, default=list(SITUATIONS), help="these situations")
    parser.add_argument("--profiles", type=Path, metavar="FOLDER", help="keep the files for callgrind_annotate there")
    asked = parser.parse_args()
    # Turned into an exception, so that the other processes end with this one.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda n, _: sys.exit(128 + n))

    print_row("shards", [f"{shards:,}" for shards in asked.shards])
    is_complete = True
    for name in asked.only:
        situation = SITUATIONS[name]
        columns = [try_measure(situation, LargeCluster(asked.bin, shards, asked.profiles)) for shards in asked.shards]
        is_complete &= None not in columns
        for title, cell in situation.rows.items():
            print_row(title, [cell.format(**figures) if figures else "error" for figures in columns])
    return 0 if is_complete else 1


if __name__ == "__main__":
    sys.exit(main())
