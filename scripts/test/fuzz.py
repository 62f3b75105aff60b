#!/usr/bin/env python3
"""Runs the fuzzers that `make fuzz` has built, and updates their corpus.

    fuzz.py run --seconds 60 [TARGET...]    exit code 1 if one of them has found something
    fuzz.py keep [TARGET...]                rewrites tests/fuzz/corpus with what all runs so far have reached

A corpus file has one input in each line. A backslash and bytes that are not printable ASCII are written as \\xHH.
"""
import argparse
import hashlib
import re
import subprocess
import sys
import tempfile
from concurrent.futures import ThreadPoolExecutor
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
SOURCES = ROOT / "tests/fuzz"
BUILD = ROOT / "build/fuzz"
# No input of this size needs so much time or memory.
LIMITS = ["-max_len=6000", "-timeout=20", "-malloc_limit_mb=64"]
CORPUS_FILE_BYTES = 40_000


def to_line(data: bytes) -> bytes:
    return re.sub(rb"[^ -\[\]-~]| \Z", lambda found: b"\\x%02x" % found[0][0], data)


def from_line(line: bytes) -> bytes:
    return re.sub(rb"\\x(..)", lambda found: bytes([int(found[1], 16)]), line)


def corpus_file(target: str) -> Path:
    return SOURCES / "corpus" / f"{target}.txt"


def program(target: str) -> Path:
    return BUILD / "bin" / f"{target}_fuzz"


def unpacked(target: str) -> Path:
    """The folder with the inputs of the corpus file, and those that earlier runs have added."""
    folder = BUILD / "corpus" / target
    folder.mkdir(parents=True, exist_ok=True)
    for line in corpus_file(target).read_bytes().splitlines():
        data = from_line(line)
        (folder / hashlib.sha1(data).hexdigest()).write_bytes(data)  # as libFuzzer names it
    return folder


def run(target: str, seconds: int) -> bool:
    """Returns whether the fuzzer has found nothing."""
    findings = BUILD / "findings"
    findings.mkdir(exist_ok=True)
    log = BUILD / f"{target}.log"
    with log.open("wb") as out:
        code = subprocess.call([program(target), *LIMITS, f"-max_total_time={seconds}", "-print_final_stats=1",
                                f"-artifact_prefix={findings}/{target}-", unpacked(target)], stdout=out, stderr=out)
    text = log.read_text(errors="replace")
    if code != 0:
        report = [line for line in text.splitlines() if not re.match(r"#\d|INFO:|stat::", line)]
        print(*report[-60:], f"{target}: FAILED; its log: {log.relative_to(ROOT)}", sep="\n", flush=True)
        return False
    inputs = int(re.findall(r"number_of_executed_units: (\d+)", text)[-1])
    print(f"{target:<20} {inputs:>12,} inputs, nothing found", flush=True)
    return True


def branches_of(target: str) -> dict[bytes, set[str]]:
    """For each input, as a line of the corpus file, the branches that it takes."""
    with tempfile.TemporaryDirectory() as empty:
        control = BUILD / f"{target}.merge"
        control.unlink(missing_ok=True)
        subprocess.run([program(target), *LIMITS, "-set_cover_merge=1", "-use_counters=0",
                        f"-merge_control_file={control}", f"-artifact_prefix={BUILD}/{target}-", empty,
                        unpacked(target)], check=True, capture_output=True)
    # Two counts, the paths of the inputs, and for each input that has passed a line "FT INDEX BRANCH...".
    lines = control.read_text().splitlines()
    records = (line.split() for line in lines if line.startswith("FT "))
    return {to_line(Path(lines[2 + int(index)]).read_bytes()) + b"\n": set(taken) for _, index, *taken in records}


def keep(target: str) -> None:
    """Keeps the inputs that add most branches for their size, as long as they fit into the file."""
    left = branches_of(target)
    chosen: list[bytes] = []
    room = CORPUS_FILE_BYTES
    while left := {line: taken for line, taken in left.items() if taken and len(line) <= room}:
        best = max(left, key=lambda line: len(left[line]) / len(line))
        chosen.append(best)
        room -= len(best)
        left = {line: taken - left[best] for line, taken in left.items()}
    size = corpus_file(target).write_bytes(b"".join(sorted(chosen)))
    print(f"{target:<20} {len(chosen):>5} inputs, {size:>7,} bytes")


def main() -> int:
    known = sorted(file.name.removesuffix("_fuzz.cpp") for file in SOURCES.glob("targets/*_fuzz.cpp"))
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("action", choices=["run", "keep"])
    parser.add_argument("targets", nargs="*", help="by default all: " + " ".join(known))
    parser.add_argument("--seconds", type=int, default=60, help="for each target")
    parser.add_argument("--jobs", type=int, default=1, help="targets that run at the same time")
    options = parser.parse_intermixed_args()
    targets: list[str] = options.targets or known
    for target in targets:
        if target not in known:
            parser.error(f"there is no target {target}; there are: {' '.join(known)}")
        if not program(target).exists():
            parser.error(f"{target} is not built: run make fuzz")
    if options.seconds < 1:
        parser.error("--seconds must be at least 1")
    if options.action == "keep":
        for target in targets:
            keep(target)
        return 0
    with ThreadPoolExecutor(options.jobs) as pool:
        clean = list(pool.map(lambda target: run(target, options.seconds), targets))
    return 0 if all(clean) else 1


if __name__ == "__main__":
    sys.exit(main())
