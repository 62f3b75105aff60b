"""Costs of an operation that a noisy machine cannot blur: instructions, allocations and system calls.

Each is the difference between two runs of fixed lengths, so that connecting, filling tables and warming up cancel out.
"""

import re
import shutil
import sys
import tempfile
from pathlib import Path

# Short and long run. Multiples of every batch size; the short one is past all growth of buffers, and the long one ends
# before a client looks at the topology again.
SYNC_OPS = (1000, 3000)
BATCH_OPS = (20000, 60000)
SLOW_OPS = {"cmget100": (2000, 6000), "service": (2000, 6000), "tls_reconnect": (4, 12), "tls_new_client": (1, 3),
            "large_get64k": (100, 300), "large_get1m": (20, 60), "large_get8m": (4, 12), "large_get64m": (1, 3),
            "large_set8m": (4, 12), "large_set64m": (1, 3), "large_many": (64, 192)}
INCR_OPS = (5120, 15360)
EVERYDAY_OPS = (2000, 6000)
# glibc copies large blocks with `rep movsb`, which Valgrind counts once for each byte. How many copies are that large
# depends on how many replies arrive together.
NO_REPEATED_MOVES = {"GLIBC_TUNABLES": f"glibc.cpu.x86_rep_movsb_threshold={1 << 30}"}
# With these options, callgrind writes what lies between the two calls to its file with the ending ".1".
MEASURED_PART = ("--zero-before=valkeyxx::bench::measurement::start()",
                 "--dump-before=valkeyxx::bench::measurement::stop()")


def instructions_in(profile: Path) -> int:
    # Not the line "summary": it includes what other threads have run before the measurement.
    return int(re.search(r"^totals: (\d+)", profile.read_text(), re.M)[1])


class Costs:
    """Measures what the tools on this machine allow; `missing` says what it cannot and why."""

    def __init__(self, runner, folder, callgrind=True, strace=True, profiles=None):
        self.profiles = profiles  # a folder for the profile of each long run
        self.runner = runner
        self.counter = Path(folder) / "valkeyxx_alloc_count.so"
        self.missing = {}
        self.measures = {}
        self._offer("instructions", self._instructions, callgrind, shutil.which("valgrind"), "valgrind")
        self._offer("allocations", self._allocations, True, self.counter.exists(), str(self.counter))
        self._offer("system_calls", self._system_calls, strace, shutil.which("strace"), "strace")

    def _offer(self, name, measure, wanted, available, tool):
        if not wanted:
            self.missing[name] = "not asked for"
        elif not available:
            self.missing[name] = f"{tool} was not found"
        else:
            self.measures[name] = measure

    def of(self, case, only=()):
        """Costs per operation by name; all, unless `only` names some. With several threads they depend on chance.

        Behind the proxy that delays, or with a disk, counting would take minutes.
        """
        if case.scenario.shape == "threads" or case.scenario.servers in ("distant", "stores"):
            return {}
        batches = INCR_OPS if case.scenario.name.startswith("incr") else BATCH_OPS
        if case.scenario.name.startswith("everyday"):
            batches = EVERYDAY_OPS
        short, long = SLOW_OPS.get(case.scenario.name, SYNC_OPS if case.scenario.width == 1 else batches)
        found = {}
        for name, measure in self.measures.items():
            if only and name not in only:
                continue
            (few, few_ops), (many, many_ops) = measure(case, short), measure(case, long)
            found[name] = (many - few) / (many_ops - few_ops)
        return found

    def _instructions(self, case, ops):
        # Only the measured part counts: what it costs to fill a cache differs from run to run.
        with tempfile.TemporaryDirectory() as folder:
            out = Path(folder) / "out.1"
            result = self.runner.run(case, ops=ops, environment=NO_REPEATED_MOVES, wrapper=[
                "valgrind", "--tool=callgrind", f"--callgrind-out-file={folder}/out", *MEASURED_PART])
            if self.profiles:
                self.profiles.mkdir(parents=True, exist_ok=True)
                shutil.copy(out, self.profiles / f"{case.client}.{case.scenario.name}")
            return instructions_in(out), result["ops"]

    def _allocations(self, case, ops):
        # A bare name found by the library path: LD_PRELOAD splits a path at its blanks, and says so on stderr only.
        result = self.runner.run(case, ops=ops, environment={"LD_PRELOAD": self.counter.name,
                                                             "LD_LIBRARY_PATH": str(self.counter.parent)})
        if result["allocations"] is None:
            sys.exit(f"bench: {self.counter} was not loaded: allocations were not counted")
        return result["allocations"], result["ops"]

    def _system_calls(self, case, ops):
        with tempfile.TemporaryDirectory() as folder:
            out = Path(folder) / "out"
            result = self.runner.run(case, ops=ops, wrapper=["strace", "-f", "-c", "-o", str(out)])
            # The last line: percent, seconds, microseconds per call, calls, perhaps errors, "total".
            total = next(line for line in out.read_text().splitlines() if line.endswith(" total"))
            return int(total.split()[3]), result["ops"]
