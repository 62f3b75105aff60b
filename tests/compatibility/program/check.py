#!/usr/bin/env python3
"""Checks that programs for the last release work with this version. ../README.md says what that covers.

    check.py BUILD     a build with the libraries and the program, such as build/release

Everything is written below build/compatibility.
"""
from __future__ import annotations

import json
import os
import shlex
import shutil
import subprocess
import sys
from pathlib import Path

import deliberate_breaks
import interface

HERE = Path(__file__).resolve().parent
ROOT = HERE.parents[2]
WORK = ROOT / "build/compatibility"
# The examples that the release's test does not run, and what they print on an empty server.
OUTPUTS = {"visits": "visit 1, from C++17\n", "libuv": "ticket 1\nticket 2\nticket 3\n"}


def run(*command: str | Path) -> None:
    if subprocess.run(command, cwd=ROOT, check=False).returncode != 0:
        sys.exit(f"FAILED: {shlex.join(map(str, command))}")


def last_release() -> tuple[str, str]:
    version, commit = (HERE.parent / "releases/list.txt").read_text().split()[-2:]
    return version, commit


def breaks_since(release: str) -> deliberate_breaks.Breaks:
    upgrading = (ROOT / "docs/upgrading.md").read_text()
    return deliberate_breaks.read((HERE / "exceptions.txt").read_text(), upgrading, release)


def sources_of(commit: str, replaced: list[str]) -> Path:
    """Unpacks the release, with today's version of the replaced files."""
    if subprocess.run(["git", "cat-file", "-e", commit], cwd=ROOT, check=False).returncode != 0:
        sys.exit(f"this clone lacks the released commit {commit}: run git fetch --unshallow")
    folder = WORK / "released"
    folder.mkdir(parents=True)
    run("git", "archive", "--output", WORK / "released.tar", commit)
    run("tar", "-x", "-f", WORK / "released.tar", "-C", folder)
    for name in replaced:
        if not (folder / name).is_file():
            sys.exit(f"exceptions.txt names the file {name}, which the release does not have")
        (folder / name).unlink()
        if (ROOT / name).exists():
            shutil.copy(ROOT / name, folder / name)
    return folder


def build_examples(sources: Path, built: Path) -> Path:
    """Returns the folder of the programs."""
    run("cmake", "--install", built, "--prefix", WORK / "installed")
    # Clang compiles them faster than GCC.
    run("cmake", "-S", HERE, "-B", WORK / "build", "-G", "Ninja", f"-DRELEASED={sources}",
        f"-DCMAKE_PREFIX_PATH={WORK / 'installed'}", "-DCMAKE_CXX_COMPILER=clang++-22",
        f"-DCMAKE_CXX_COMPILER_LAUNCHER={os.environ.get('VALKEYXX_COMPILER_LAUNCHER', '')}",
        "-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld")
    run("cmake", "--build", WORK / "build", "-j", os.environ.get("JOBS") or str(os.cpu_count() or 1))
    return WORK / "build/bin"


def run_examples(examples: Path, program: Path, left_out: list[str]) -> None:
    for tests in "examples_test", "wallets_test":
        run(examples / tests, f"--gtest_filter=-{':'.join(left_out)}")
    with interface.cluster(program, ["--primaries", "1", "--replicas", "0"]) as url:
        for name, expected in OUTPUTS.items():
            done = interface.run(examples / name, [url])
            if (done.returncode, done.stdout) != (0, expected):
                sys.exit(f"FAILED: the example {name} should print {expected!r}: {done}")


def main(built: Path) -> None:
    program = built / "bin/valkeyxx"
    if not program.exists():
        sys.exit(f"there is no {program}: run make long ONLY=compatibility, which builds it")
    version, commit = last_release()
    try:
        breaks = breaks_since(version)
    except ValueError as wrong:
        sys.exit(str(wrong))
    shutil.rmtree(WORK, ignore_errors=True)  # a file that is no longer installed must not be found
    sources = sources_of(commit, breaks.files)

    print(f"--- the options, exit codes, JSON fields, metrics and defaults of {version}", flush=True)
    today = interface.record(program, ROOT / "docs/reference/options.md")
    if complaints := breaks.unexcused(interface.broken(json.loads((HERE / "released.json").read_text()), today)):
        sys.exit("\n".join([*complaints, "FAILED: undo these changes, or name their upgrade steps in exceptions.txt"]))

    print(f"--- the examples of {version}", flush=True)
    run_examples(build_examples(sources, built), program, breaks.tests)


if __name__ == "__main__":
    if len(sys.argv) != 2:
        sys.exit(__doc__)
    main(Path(sys.argv[1]).resolve())
