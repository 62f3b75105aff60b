#!/usr/bin/env python3
"""Runs the tests of a build, without those of programs that passed before and have not changed.

    scripts/check/run_tests.py BUILD [OPTION OF CTEST...]

As a rule, a sanitizer finds the same in the same program. For what differs from run to run, every test runs where the
variable CI is set. scripts/check/verdicts.py keeps which programs have passed.
"""
from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import sys

import verdicts

# What a test says also depends on these.
SETTINGS = ("ASAN_OPTIONS", "TSAN_OPTIONS", "VALKEY_BIN_DIR", "VALKEY_NEWER_BIN_DIR", "VALKEYXX_TEST_TIME_FACTOR",
            "VALKEYXX_TEST_BOTH_PROTOCOLS", "VALKEYXX_INPUT_SEED")


def tests_by_program(build: pathlib.Path, options: list[str]) -> dict[str, list[str]]:
    """The names of the tests that ctest would run, for each program."""
    said = subprocess.run(["ctest", "--test-dir", str(build), "--show-only=json-v1", *options],
                          check=True, capture_output=True, text=True).stdout
    found: dict[str, list[str]] = {}
    for test in json.loads(said)["tests"]:
        found.setdefault(test["command"][0], []).append(test["name"])
    return found


def verdict_on(program: str, tests: list[str], others: list[pathlib.Path]) -> str:
    """Names the program with all that its tests use. Tests may run the build's other programs."""
    settings = [f"{name}={os.environ.get(name)}" for name in SETTINGS]
    folder = os.environ.get("VALKEY_BIN_DIR")
    server = os.path.join(folder, "valkey-server") if folder else "valkey-cli"  # from the same package
    return verdicts.key(server, [program, *sorted(tests), *settings], [program, *others])


def main(build: pathlib.Path, options: list[str]) -> int:
    programs = tests_by_program(build, options)
    known = {pathlib.Path(program).name for program in tests_by_program(build, [])}
    others = sorted(file for file in (build / "bin").iterdir() if file.is_file() and file.name not in known)
    wanted = {program: verdict_on(program, tests, others) for program, tests in programs.items()}
    passed = [program for program, verdict in wanted.items() if not os.environ.get("CI") and verdicts.is_clean(verdict)]
    left_out = [test for program in passed for test in programs[program]]
    code = 0
    if not programs or len(passed) < len(programs):
        without = ["-E", "^(" + "|".join(map(re.escape, left_out)) + ")$"] if left_out else []
        code = subprocess.run(["ctest", "--test-dir", str(build), *options, *without], check=False).returncode
    if code == 0:
        for verdict in wanted.values():
            verdicts.keep(verdict)
    if left_out:
        print(f"{len(left_out)} tests passed before, with the same programs")
    return code


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]).resolve(), sys.argv[2:]))
