#!/usr/bin/env -S python3 -B
"""Compares what an operation costs with bench/costs.json: instructions, allocations and system calls.

    bench/check_costs.py            exit 0: no cost has grown by more than 3 %; 1: prints each that has
    bench/check_costs.py --write    measures all of them and writes the file
    bench/check_costs.py --show get16 hiredis:get16     prints the costs of any scenarios, also of other clients

A change that makes an operation more expensive on purpose changes the file, too, so that its commit shows the price.
"""

# mypy: allow-untyped-calls
# The older modules of this folder have no annotations.

import argparse
import json
import os
import signal
import subprocess
import sys
from collections.abc import Iterator, Sequence
from pathlib import Path
from typing import Any

from costs import Costs
from large_cluster import LargeCluster
from programs import Case, Runner, find_programs, read_catalogue
from servers import Servers

ROOT = Path(__file__).resolve().parent.parent
FILE = ROOT / "bench/costs.json"
LARGE = ("large_get64k", *(f"valkeyxx+buffer:large_{name}"
                           for name in ("get64k", "get1m", "get8m", "get64m", "set8m", "set64m")))
# Situations of run_large.py with two numbers of shards. Only their instructions are counted.
WITH_SHARDS = {f"{situation}_{shards}_shards": (situation, shards)
               for situation in ("confirmed_set", "pipeline") for shards in (10, 100)}
EVERYDAY = (*(f"{client}everyday_{name}" for client in ("", "valkeyxx+callbacks:")
              for name in ("get", "script", "long_script", "set", "publish", "hmget", "hgetall")),
            "valkeyxx+callbacks:everyday_transaction")
SCENARIOS = ("get16", "cached16", "pipe1000", "casync1024", "casync1024_within", "hgetall4", "hash8_struct",
             "valkeyxx+interval:cached16", "cached_async64", "valkeyxx+awaitable:casync1024", "valkeyxx+cache:get16",
             "valkeyxx+tracing:get16", "valkeyxx+once:get16", "valkeyxx+replicas:replica_set16",
             "valkeyxx+replicas:replica_get16", "cmget100", "tls_get16", "tls_reconnect", "service",
             "valkeyxx+confirmed:incr32", "moved_of_1k", "moved_of_100k", "casync1024_deadlines",
             "casync1024_cancellable", "valkeyxx+once+confirmed:incr32_single", *EVERYDAY, *LARGE, *WITH_SHARDS)
# Recorded, but not compared: they depend on how many replies arrive together, or on how soon.
UNSTEADY = (("service", "instructions"), ("service", "system_calls"), ("tls_reconnect", "system_calls"),
            ("tls_reconnect", "instructions"), ("tls_reconnect", "allocations"),
            ("cached_async64", "system_calls"), ("valkeyxx+interval:cached16", "system_calls"),
            *((scenario, "system_calls") for scenario in EVERYDAY),
            *((scenario, name) for scenario in LARGE for name in ("instructions", "system_calls")),
            *((scenario, "allocations") for scenario in LARGE if not scenario.endswith("64k")))

GROWTH = 1.03
LEAST = {"instructions": 5.0, "allocations": 0.02, "system_calls": 0.02}  # growth that says nothing
# The same for costs of which a part is paid for each read or write. How many commands share one differs between
# machines. OpenSSL allocates for each record.
LEAST_OF = {("service", "allocations"): 1.5, ("valkeyxx+confirmed:incr32", "system_calls"): 0.2,
            ("valkeyxx+once+confirmed:incr32_single", "system_calls"): 0.2,
            **{(scenario, "instructions"): 150 for scenario in EVERYDAY},
            **{(scenario, "allocations"): 0.1 for scenario in EVERYDAY}}
ATTEMPTS = 3  # replies that come in more pieces cost more, so the cheapest run counts
SKIPPED = 77

Table = dict[str, dict[str, float]]


class CostsWithShards:
    """As Costs, for the values of WITH_SHARDS."""

    def __init__(self, folder: Path, profiles: Path | None) -> None:
        self.folder = folder
        self.profiles = profiles

    def of(self, case: tuple[str, int], _only: Sequence[str]) -> dict[str, float]:
        situation, shards = case
        return {"instructions": LargeCluster(self.folder, shards, self.profiles).instructions(situation)}


def too_much(scenario: str, name: str, now: float, before: float) -> bool:
    return now > before * GROWTH and now > before + LEAST_OF.get((scenario, name), LEAST[name])


def cheapest(costs: Any, scenario: str, case: Case | tuple[str, int], known: dict[str, float],
             attempts: int) -> dict[str, float]:
    """The lowest costs of several runs; only those that are known and seem to have grown are measured again."""
    best: dict[str, float] = {}
    for _ in range(attempts):
        wanted = [name for name, before in known.items()
                  if name not in best or too_much(scenario, name, best[name], before)]
        for name, value in costs.of(case, wanted).items():
            best[name] = min(value, best.get(name, value))
        if known and not any(too_much(scenario, name, best[name], before) for name, before in known.items()):
            break
    return best


def measure(folder: Path, names: Sequence[str], known: Table, attempts: int,
            profiles: Path | None) -> Iterator[tuple[str, dict[str, float]]]:
    catalogue = read_catalogue(find_programs(folder))
    cases = {f"{c.client}:{c.scenario.name}": c for c in catalogue.cases}
    cases |= {c.scenario.name: c for c in catalogue.cases if c.client == "valkeyxx"}
    if unknown := [name for name in names if name not in cases and name not in WITH_SHARDS]:
        raise RuntimeError(f"no such scenario: {', '.join(unknown)}; `valkeyxx_bench --list` has all")
    # Where a reply can be there before the client looks for it, a call has fewer instructions: as in run.py, a client
    # with one command at a time shares the servers' CPU.
    cpus = sorted(os.sched_getaffinity(0))
    with Servers(cpus[0]) as servers:
        runner = Runner(servers, cpus[0], cpus[-1])
        runner.preload(next(iter(cases.values())).program)
        costs = Costs(runner, folder, profiles=profiles)
        if costs.missing:
            print("\n".join(f"no {name}: {why}" for name, why in costs.missing.items()), file=sys.stderr)
            sys.exit(SKIPPED)
        for name in names:
            if name in WITH_SHARDS:
                counter, case = CostsWithShards(folder, profiles), WITH_SHARDS[name]
                yield name, cheapest(counter, name, case, known.get(name, {}), attempts)
            else:
                yield name, cheapest(costs, name, cases[name], known.get(name, {}), attempts)


def growths(now: Table, before: Table) -> list[str]:
    found = []
    for scenario, costs in before.items():
        for name, old in costs.items():
            new = now[scenario][name]
            if too_much(scenario, name, new, old):
                found.append(f"{scenario}: {new:,.2f} {name.replace('_', ' ')} for each operation, {old:,.2f} before")
    return found


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("--bin", type=Path, default=ROOT / "build/release/bin", help="folder of the programs")
    parser.add_argument("--write", action="store_true", help="write what is measured to bench/costs.json")
    parser.add_argument("--show", nargs="+", metavar="[CLIENT:]SCENARIO", help="only print what these cost")
    parser.add_argument("--profiles", type=Path, metavar="FOLDER", help="keep the files for callgrind_annotate there")
    asked = parser.parse_args()
    # Turned into an exception, so that the servers end with this program.
    for number in (signal.SIGTERM, signal.SIGHUP):
        signal.signal(number, lambda n, _: sys.exit(128 + n))

    if asked.show:
        for scenario, costs in measure(asked.bin, asked.show, {}, 1, asked.profiles):
            print(f"{scenario}: " + ", ".join(f"{value:,.2f} {name}" for name, value in costs.items()), flush=True)
        return 0
    before: Table = {} if asked.write else json.loads(FILE.read_text())
    for scenario, name in UNSTEADY:
        before.get(scenario, {}).pop(name, None)
    scenarios = [name for name in SCENARIOS if asked.write or before.get(name)]
    now = dict(measure(asked.bin, scenarios, before, ATTEMPTS, asked.profiles))
    if asked.write:
        rounded = {s: {name: round(value, 2) + 0.0 for name, value in costs.items()} for s, costs in now.items()}
        FILE.write_text(json.dumps(rounded, indent=2) + "\n")
        return 0
    found = growths(now, before)
    if found:
        print("\n".join(found))
        print("Make it as cheap as before. If the price is right, write it down: bench/check_costs.py --write")
    return 1 if found else 0


if __name__ == "__main__":
    try:
        sys.exit(main())
    except (RuntimeError, OSError, subprocess.SubprocessError) as error:
        sys.exit(f"bench/check_costs.py: {error}")
