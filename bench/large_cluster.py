"""Starts the imitated cluster of bench/large, and runs one situation or one command of the program against it."""

import json
import os
import re
import resource
import shutil
import subprocess
import tempfile
import threading
from collections.abc import Iterator, Sequence
from contextlib import contextmanager
from dataclasses import dataclass
from pathlib import Path

from costs import NO_REPEATED_MOVES

Figures = dict[str, float]

SLOW_LINK = 25  # Mbit/s
FILES_OF_PROGRAM = 1024
TIME_LIMIT = 600  # seconds, for one run


@dataclass(frozen=True)
class Cluster:
    node_port: str
    order_port: str


def allow_files(count: int) -> None:
    """Raises the limit on open files, for this process and its children."""
    soft, hard = resource.getrlimit(resource.RLIMIT_NOFILE)
    if hard != resource.RLIM_INFINITY and hard < count:
        raise RuntimeError(f"this needs {count:,} open files, but `ulimit -Hn` allows {hard:,}")
    if soft != resource.RLIM_INFINITY and soft < count:
        resource.setrlimit(resource.RLIMIT_NOFILE, (count, hard))


class LargeCluster:
    """Each measurement gets a new cluster of so many shards."""

    def __init__(self, folder: Path, shards: int, profiles: Path | None = None) -> None:
        self.folder = folder  # of the programs
        self.shards = shards
        self.profiles = profiles  # a folder for the files of Callgrind

    def observed(self, situation: str, is_slow: bool = False) -> Figures:
        with self._started(is_slow) as cluster:
            return self._run(cluster, situation)

    def instructions(self, situation: str) -> float:
        """For each operation."""
        # A reply that is there before the client looks for it takes fewer instructions. So client and nodes share a
        # CPU, with a policy by which a thread that wakes up does not interrupt the running one.
        pinned = ["taskset", "--cpu-list", str(min(os.sched_getaffinity(0))), "chrt", "--batch", "0"]
        environment = ["env", *(f"{name}={value}" for name, value in NO_REPEATED_MOVES.items())]
        with self._started(wrapper=pinned) as cluster, tempfile.TemporaryDirectory() as folder:
            figures = self._run(cluster, situation, [
                *environment, *pinned, "valgrind", "--quiet", "--tool=callgrind", f"--callgrind-out-file={folder}/out",
                "--zero-before=valkeyxx::bench::measurement::start()",
                "--dump-before=valkeyxx::bench::measurement::stop()"])
            profile = Path(folder) / "out.1"
            if self.profiles:
                self.profiles.mkdir(parents=True, exist_ok=True)
                shutil.copy(profile, self.profiles / f"{situation}.{self.shards}")
            # The line "summary" also has what other threads did before the start.
            total = re.search(r"^totals: (\d+)", profile.read_text(), re.M)
            if not total:
                raise RuntimeError(f"{situation}: Callgrind has counted nothing")
            return int(total[1]) / figures["operations"]

    def program(self, command: str) -> Figures:
        """The peak memory and the exit code of `valkeyxx COMMAND` with few open files."""
        with self._started() as cluster, tempfile.TemporaryFile("w+") as output:
            child = subprocess.Popen(
                ["prlimit", f"--nofile={FILES_OF_PROGRAM}", self.folder / "valkeyxx", command, "-u",
                 f"valkey://127.0.0.1:{cluster.node_port}"], stdin=subprocess.DEVNULL, stdout=output, stderr=output)
            limit = threading.Timer(TIME_LIMIT, child.kill)
            limit.start()
            try:
                _, status, usage = os.wait4(child.pid, 0)
                child.returncode = os.waitstatus_to_exitcode(status)
            finally:
                limit.cancel()
                child.kill()
            output.seek(0)
            named = set(re.findall(r"127\.0\.0\.1:\d+", output.read()))
        if command == "topology" and child.returncode == 0 and len(named) != 2 * self.shards:
            raise RuntimeError(f"topology has named {len(named)} of {2 * self.shards} nodes")
        return {"megabytes": usage.ru_maxrss * 1024 / 1e6, "exit_code": child.returncode}

    @contextmanager
    def _started(self, is_slow: bool = False, wrapper: Sequence[str] = ()) -> Iterator[Cluster]:
        # A node has two descriptors, and one for each connection. Its proxy has two, and two for each connection.
        allow_files(200 + self.shards * (14 if is_slow else 9))
        words = [*wrapper, str(self.folder / "large/valkeyxx_bench_large_cluster"), str(self.shards)]
        if is_slow:
            words.append(str(SLOW_LINK))
        with subprocess.Popen(words, stdin=subprocess.PIPE, stdout=subprocess.PIPE, text=True) as process:
            try:
                ports = process.stdout.readline().split() if process.stdout else []
                if len(ports) != 2:
                    raise RuntimeError(f"the imitated cluster of {self.shards} shards has not started")
                yield Cluster(*ports)
                if process.poll() is not None:
                    raise RuntimeError(f"the imitated cluster of {self.shards} shards has ended early")
            finally:
                process.kill()

    def _run(self, cluster: Cluster, situation: str, wrapper: Sequence[str] = ()) -> Figures:
        done = subprocess.run([*wrapper, str(self.folder / "large/valkeyxx_bench_large"), situation, str(self.shards),
                               cluster.node_port, cluster.order_port],
                              capture_output=True, text=True, timeout=TIME_LIMIT, check=False)
        if done.returncode != 0:
            raise RuntimeError(f"{situation} with {self.shards} shards: {done.stderr.strip() or done.returncode}")
        figures: Figures = json.loads(done.stdout)
        return figures
