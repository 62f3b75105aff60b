#!/usr/bin/env python3
"""What programs rely on besides the C++ interface: options, exit codes, JSON fields, metrics, defaults.

    interface.py PROGRAM PAGE     prints as JSON the facts of a `valkeyxx` and its page of options

That starts a cluster. released.json has the facts of the last release, and check.py compares today's with them.
"""
from __future__ import annotations

import contextlib
import json
import os
import re
import signal
import subprocess
import sys
import time
import urllib.request
from collections.abc import Iterator
from pathlib import Path
from typing import Any

Facts = dict[str, Any]

# Each is run against a cluster of three primaries; exit code and, where it prints JSON, the fields are facts.
CALLS = [
    "exec PING",
    "exec --json SET fact 1",
    "exec --json --all-primaries PING",
    "exec LPUSH fact 1",
    "exec --no-such-option PING",
    "exec --deadline soon PING",
    "scan --count-only --json",
    "scan --count-by-prefix --json",
    "scan --cursor nonsense",
    "topology --json",
    "bench --requests 50 --keys 10 --command incr --json",
    "pipe --json /dev/null",
    "pipe /no/such/file",
    "pubsub pub channel message",
    "sentinel primary",
    "no-such-subcommand",
    "--version",
    "top --json",
    "top --stat --count 1",
    "sample --json",
    "sample --hot-keys --json",
    "doctor --json",
    "doctor --deadline soon",
    "playground no-such-fault",
]

# The lines of stdin for the prompt; its exit code and stdout are facts.
INPUTS = [
    "SET typed 1\nINCR typed\nGET missing\n",
    "MULTI\nINCR typed\nEXEC\n",
    "LPUSH typed 1\nGET typed\n",
    "MULTI\nINCR typed\n",
    "GET 'typed\nPING\n",
]

# Faults of the playground in their order, with the finding that `doctor` must then have. NODE is the primary of `fact`
# at the start.
FAULTS = [
    ("half-move-slot fact", "slots_open"),
    ("move-slot fact", ""),
    ("fill-memory fact", "memory_full"),
    ("free-memory fact", ""),
    ("stall-replication fact", ""),
    ("resume-replication fact", ""),
    ("delay NODE 1ms", ""),
    ("delay NODE 0", ""),
    ("cut-connections", ""),
    ("lose-next-reply APPEND", ""),
    ("kill-before-reply GETDEL", ""),
    ("fail-over fact", ""),
    ("hang NODE", ""),
    ("revive NODE", ""),
    ("kill NODE", ""),
    ("heal", ""),
    ("hang-primary fact", ""),
    ("kill-primary other", ""),
]


def run(program: Path, words: list[str], url: str = "", lines: str = "") -> subprocess.CompletedProcess[str]:
    env = {**os.environ, "VALKEY_URL": url} if url else dict(os.environ)
    return subprocess.run([program, *words], env=env, input=lines, capture_output=True, text=True, timeout=60)


def options_in(text: str) -> dict[str, str]:
    """The options of a --help text with their defaults, "" if it names none."""
    found: dict[str, str] = {}
    section = re.search(r"^Options:\n((?:  .*\n)+)", text, re.MULTILINE)
    for entry in re.split(r"\n(?=  -)", section[1] if section else ""):
        names = re.match(r"\s*(-[\w-]+(?:,-[\w-]+)*)", entry)
        if not names:
            continue
        default = re.search(r"^\s*\S+ [^\n]*?=([^\s\]]+)", entry) or re.search(r"\(default: ([^)]+)\)", entry)
        for name in names[1].split(","):
            found[name] = default[1] if default else ""
    return found


def options_of(program: Path, words: tuple[str, ...] = ()) -> dict[str, dict[str, str]]:
    """The options of the program and of every subcommand below it, by the words that lead there."""
    text = run(program, [*words, "--help"]).stdout
    all_options = {" ".join(words): options_in(text)}
    section = re.search(r"^Subcommands:\n((?:  .*\n)+)", text, re.MULTILINE)
    for name in re.findall(r"^  (\S+)", section[1] if section else "", re.MULTILINE):
        all_options.update(options_of(program, (*words, name)))
    return all_options


def shape_of(value: Any) -> Any:
    """The fields of a JSON value and their types; of a list those of its first element."""
    if isinstance(value, dict):
        by_address = value and all(re.fullmatch(r"[\d.]+:\d+", key) for key in value)
        return {"ADDRESS": shape_of(next(iter(value.values())))} if by_address else \
            {key: shape_of(each) for key, each in value.items()}
    if isinstance(value, list):
        return [shape_of(value[0])] if value else []
    return "number" if isinstance(value, (int, float)) and not isinstance(value, bool) else type(value).__name__


def answer_to(program: Path, call: str, url: str) -> Facts:
    done = run(program, call.split(), url)
    if "--json" not in call or not done.stdout:
        return {"exit_code": done.returncode}
    printed = json.loads(done.stdout.splitlines()[-1])
    if call.startswith("doctor"):  # a busy machine adds warnings; FAULTS has the findings
        fits = done.returncode == {"ok": 0, "warning": 2, "critical": 3}.get(printed["severity"])
        return {"exit_code_fits_severity": fits, "fields": shape_of({**printed, "findings": []})}
    return {"exit_code": done.returncode, "fields": shape_of(printed)}


def prompt_of(program: Path, url: str) -> Facts:
    runs = {lines: run(program, ["--url", url], url, lines) for lines in INPUTS}
    return {lines: {"exit_code": done.returncode, "stdout": done.stdout} for lines, done in runs.items()}


def diagnosis(program: Path, url: str, finding: str) -> Facts:
    done = run(program, ["doctor", "--json", "--deadline", "20s"], url)
    printed = json.loads(done.stdout)
    found = [each for each in printed["findings"] if each["name"] == finding]
    return {"exit_code": done.returncode, "severity": printed["severity"],
            **{finding: {"severity": each["severity"], "fields": shape_of(each)} for each in found}}


def faults_of(program: Path, url: str) -> Facts:
    node = json.loads(run(program, ["sample", "--json", "--match", "fact"], url).stdout)
    node = node["types"]["string"]["biggest"][0]["node"]
    facts: Facts = {}
    for fault, finding in FAULTS:
        facts[fault] = {"exit_code": run(program, ["playground", *fault.replace("NODE", node).split()], url).returncode}
        if finding:
            facts[fault]["doctor"] = diagnosis(program, url, finding)
    return facts


def page_with_commands(page: str) -> str:
    """The page of metrics once the first command has ended: there is no series for any before."""
    until = time.monotonic() + 30
    while time.monotonic() < until:
        with urllib.request.urlopen(page, timeout=10) as answer:
            text: str = answer.read().decode()
        if "\nvalkeyxx_commands_total{" in text:
            return text
        time.sleep(0.02)
    raise TimeoutError(f"no command ended within 30 s: {page}")


def metrics_of(program: Path, url: str) -> dict[str, list[str]]:
    """The names of the metrics with those of their labels."""
    words = ["bench", "--url", url, "--seconds", "600", "--metrics-port", "0", "--metrics-address", "127.0.0.1"]
    bench = subprocess.Popen([program, *words], stderr=subprocess.PIPE, stdout=subprocess.DEVNULL, text=True)
    try:
        assert bench.stderr
        address = re.compile(r"http://127\.0\.0\.1:\d+/metrics")
        page = next(match[0] for line in bench.stderr if (match := address.search(line)))
        text = page_with_commands(page)
    finally:
        bench.terminate()  # SIGINT is ignored in a background job, until bench has connected
        bench.wait(timeout=30)
    labels: dict[str, set[str]] = {name: set() for name in re.findall(r"^# TYPE (\S+)", text, re.MULTILINE)}
    for name, inside in re.findall(r"^(\w+)(?:\{(.*)\})? ", text, re.MULTILINE):
        labels.setdefault(name, set()).update(re.findall(r'(\w+)="', inside))
    return {name: sorted(names) for name, names in sorted(labels.items())}


def defaults_in(page: Path) -> dict[str, str]:
    """The defaults of all options of a config, from the tables that are generated from its header."""
    row = r"^\| `(?:\w+\.)?(\w+)` \| (?:[^|\\]|\\.)*\| ((?:[^|\\]|\\.)*) \|"  # `tls.ca_file` counts as ca_file
    defaults: dict[str, set[str]] = {}  # several groups have an option `enabled`
    for name, default in re.findall(row, page.read_text(), re.MULTILINE):
        defaults.setdefault(name, set()).add(default)
    return {name: " and ".join(sorted(all_of_them)) for name, all_of_them in defaults.items()}


@contextlib.contextmanager
def cluster(program: Path, words: list[str]) -> Iterator[str]:
    """A cluster of the program's own making; its URL."""
    playground = subprocess.Popen([program, "playground", *words], stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                                  text=True)
    try:
        assert playground.stdout
        yield next(line.split()[1] for line in playground.stdout if line.startswith("URL "))
    finally:
        playground.send_signal(signal.SIGINT)
        playground.wait(timeout=30)


def record(program: Path, page: Path) -> Facts:
    with cluster(program, ["--proxies"]) as url:
        return {"options": options_of(program), "answers": {call: answer_to(program, call, url) for call in CALLS},
                "metrics": metrics_of(program, url), "defaults": defaults_in(page),
                "prompt": prompt_of(program, url), "faults": faults_of(program, url)}


def broken(released: Any, today: Any, where: str = "") -> list[str]:
    """What a program that relies on the released facts would miss; more than there was is fine."""
    if isinstance(released, dict) and isinstance(today, dict):
        return [complaint for key, value in released.items()
                for complaint in (broken(value, today[key], f"{where}/{key}") if key in today
                                  else [f"{where}/{key}: is gone"])]
    if isinstance(released, list) and isinstance(today, list):
        if released and isinstance(released[0], str):  # names
            return [f"{where}/{name}: is gone" for name in released if name not in today]
        if released and not today:
            return [f"{where}: is empty"]
        return [complaint for old, new in zip(released, today) for complaint in broken(old, new, f"{where}[]")]
    if released == "NoneType":  # a field without a value in that run
        return []
    return [] if released == today else [f"{where}: was {json.dumps(released)}, is {json.dumps(today)}"]


def as_text(facts: Facts) -> str:
    """JSON with a line for each subcommand, call, metric and default."""
    parts = (",\n".join(f"  {json.dumps(name)}: {json.dumps(fact)}" for name, fact in part.items())
             for part in facts.values())
    return "{\n" + ",\n".join(f' "{name}": {{\n{part}\n }}' for name, part in zip(facts, parts)) + "\n}"


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    print(as_text(record(Path(sys.argv[1]).resolve(), Path(sys.argv[2]))))
