#!/usr/bin/env python3
"""Answers after a small change: builds what it concerns, optimized, and runs the tests that would notice.

    scripts/test/quick.py                 what is not committed yet or, if nothing is, the last commit
    scripts/test/quick.py COMMIT          everything since that commit
    scripts/test/quick.py --check BUILD   only whether the rules fit the files, and the tests of that build

quick_choice.py says which tests a file concerns. `make check` runs the rest.
"""
from __future__ import annotations

import json
import os
import pathlib
import re
import shutil
import subprocess
import sys

import quick_choice
from quick_choice import ROOT, Entry

BUILD = ROOT / "build" / "release"


def run(*command: str | pathlib.Path) -> None:
    if subprocess.run(command, cwd=ROOT).returncode != 0:
        sys.exit(f"make quick: FAILED: {' '.join(map(str, command))}")


def lines_of(*command: str) -> list[str]:
    done = subprocess.run(command, cwd=ROOT, capture_output=True, text=True)
    if done.returncode != 0:
        sys.exit(f"make quick: FAILED: {' '.join(command)}\n{done.stderr}")
    return done.stdout.splitlines()


def before_last_commit() -> str:
    """The commit before the last one, which a shallow clone may not have."""
    search = ("git", "rev-parse", "--verify", "--quiet", "HEAD~1")
    if subprocess.run(search, cwd=ROOT, capture_output=True).returncode != 0:
        sys.exit("make quick: nothing has changed since the last commit, and this clone does not have the one before. "
                 "To test the last commit, run `git fetch --deepen=1` first; `make check` runs all tests")
    return "HEAD~1"


def changed_files(since: str | None) -> list[str]:
    new = lines_of("git", "ls-files", "--others", "--exclude-standard")
    if since is None:
        since = "HEAD" if new or lines_of("git", "diff", "--name-only", "HEAD") else before_last_commit()
    return sorted({*new, *lines_of("git", "diff", "--name-only", "--diff-filter=d", since)})


def entries_of(build: pathlib.Path) -> list[Entry]:
    """CTest itself does not tell the command of a test as long as its program was never built."""
    listed = json.loads("\n".join(lines_of("ctest", "--test-dir", str(build), "--show-only=json-v1")))
    text = "".join(file.read_text() for file in build.rglob("CTestTestfile.cmake"))
    commands = dict(re.findall(r"^add_test\(\[=\[(.+?)\]=\] (.+)", text, re.MULTILINE))
    return [Entry(test["name"], tuple(re.findall(r'"(.*?)"', commands[test["name"]]))) for test in listed["tests"]]


def check(build: pathlib.Path) -> None:
    entries = entries_of(build)
    if problems := quick_choice.problems_with(entries, quick_choice.project_files()):
        sys.exit("\n".join(problems) + "\n\nAdapt CONCERNS in scripts/test/quick_choice.py.")
    print(f"make quick can select each of {len(entries)} tests")


def main(since: str | None) -> None:
    changed = changed_files(since)
    cxx = [file for file in changed if file.endswith((".cpp", ".hpp"))]
    if cxx and not shutil.which("clang-format-16"):
        print("SKIPPED: the format (clang-format-16 is not installed, and other versions format differently)")
    elif cxx:
        run("clang-format-16", "--dry-run", "-Werror", *cxx)
    run("cmake", "--preset", "release", "-DVALKEYXX_BUILD_TESTS=ON")
    chosen = quick_choice.concerned_by(changed, entries_of(BUILD))
    if not chosen:
        print("make quick: no test is concerned by", *changed or ["nothing"])
        return

    if targets := quick_choice.targets_for(chosen, BUILD):  # documents need none
        run("cmake", "--build", BUILD, "--target", *targets)
    jobs = 3 * int(os.environ.get("JOBS") or os.cpu_count() or 1)
    names = "|".join(re.escape(entry.name) for entry in chosen)
    run("ctest", "--test-dir", BUILD, "-R", f"^({names})$", "-j", str(jobs), "--output-on-failure", "--no-tests=error")
    print(f"make quick: passed, {len(chosen)} of the tests; `make check` runs them all")


if __name__ == "__main__":
    if len(sys.argv) == 3 and sys.argv[1] == "--check":
        check(pathlib.Path(sys.argv[2]).resolve())
    else:
        main(sys.argv[1] if len(sys.argv) > 1 else None)
