#!/usr/bin/env python3
"""Answers after a small change: builds what it concerns, optimized, and runs the tests that would notice.

    scripts/test/quick.py            what is not committed yet or, if nothing is, the last commit
    scripts/test/quick.py COMMIT     everything since that commit

A test file concerns itself, a folder of src/ the tests named in CONCERNS. `make test` runs the rest.
"""
from __future__ import annotations

import json
import os
import pathlib
import re
import subprocess
import sys

ROOT = pathlib.Path(__file__).resolve().parents[2]
BUILD = ROOT / "build" / "release"

# Tests by pattern, for each beginning of a path; the first one that fits counts. All unit tests together take seconds.
EVERY_FACE = r"integration\.(cluster_sync|cluster_async|cluster_pipeline|client)_test"
CONCERNS = [
    (r"src/(base|resp|command_core|commands)/|include/valkeyxx/commands/", r"integration\.commands$"),
    (r"src/types/|include/valkeyxx/(codec|structures)", r"integration\.(round_trip|structures)_test"),
    (r"src/io/", EVERY_FACE + r"|integration\.(tls|connection_hostile)_test"),
    (r"src/telemetry/", r"integration\.(observability|observed_connections)_test"),
    (r"src/secrets/", r"integration\.(aws_iam|file_credentials)_test"),
    (r"src/client/discovery/(sentinel|shared)",
     r"integration\.(sentinel_client|sentinel_following|support_sentinel)_test"),
    (r"src/patterns/|include/valkeyxx/(patterns/|(asio/)?lock)",
     r"integration\.(lock|rate_limiter|.*consumer|cache_aside)"),
    (r"src/client/pubsub/", r"integration\.(pubsub|pubsub_subscriber|pubsub_survival)_test"),
    (r"src/(protocol|topology|routing|features|config|client)/",
     EVERY_FACE + r"|integration\.(cluster_redirect|transaction|session)_test|simulation"),
    (r"include/valkeyxx/(asio|detail/(handler_|listener))", EVERY_FACE + r"|integration\.asio_"),
    (r"include/", EVERY_FACE),
    (r"components/testing/", r"integration\.(support|local_|scripted_server|random_faults)"),
    (r"examples/testing/", r"packaging\.consumer"),
    (r"(cli|demo)/", r"integration\.(cli_|demo)"),
    (r"examples/", r"integration\.examples_test"),
    (r"docs/|.*\.(md|py)$|.*CMakeLists\.txt$", r"structure\.(docs|reference|configuration|layers|commands)"),
]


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
                 "To test the last commit, run `git fetch --deepen=1` first; `make test` runs all tests")
    return "HEAD~1"


def changed_files(since: str | None) -> list[str]:
    new = lines_of("git", "ls-files", "--others", "--exclude-standard")
    if since is None:
        since = "HEAD" if new or lines_of("git", "diff", "--name-only", "HEAD") else before_last_commit()
    return sorted({*new, *lines_of("git", "diff", "--name-only", "--diff-filter=d", since)})


TEST_FILE = re.compile(r"tests/(unit|integration)/(\w+)/(\w+)\.cpp$")


def pattern_for(file: str) -> str | None:
    if match := TEST_FILE.match(file):
        kind, folder, stem = match.groups()
        return rf"{kind}\.({stem}|{folder})$"
    return next((tests for beginning, tests in CONCERNS if re.match(beginning, file)), None)


def programs_of(tests: list[str]) -> set[pathlib.Path]:
    """What these tests run. CTest itself does not tell as long as a program was never built."""
    text = "".join(file.read_text() for file in BUILD.rglob("CTestTestfile.cmake"))
    commands = dict(re.findall(r'^add_test\(\[=\[(.+?)\]=\] "(.+?)"', text, re.MULTILINE))
    return {pathlib.Path(commands[name]) for name in tests}


def main(since: str | None) -> None:
    changed = changed_files(since)
    cxx = [file for file in changed if file.endswith((".cpp", ".hpp"))]
    if cxx:
        run("clang-format-16", "--dry-run", "-Werror", *cxx)
    patterns = {pattern for file in changed if (pattern := pattern_for(file))}
    if not all(map(TEST_FILE.match, cxx)):
        patterns.add(r"unit\.")
    if not patterns:
        print("make quick: no test is concerned by", *changed or ["nothing"])
        return

    run("cmake", "--preset", "release", "-DVALKEYXX_BUILD_TESTS=ON")
    chosen = "|".join(sorted(patterns))
    listed = json.loads("\n".join(lines_of("ctest", "--test-dir", str(BUILD), "-R", chosen, "--show-only=json-v1")))
    programs = programs_of([test["name"] for test in listed["tests"]])
    targets = sorted(str(program.relative_to(BUILD)) for program in programs if program.is_relative_to(BUILD))
    if "examples" in chosen or "cli_" in chosen:
        targets += ["valkeyxx_cli", "integration_examples"]  # which such tests run
    if targets:  # documents need none
        run("cmake", "--build", BUILD, "--target", *targets)
    jobs = 3 * int(os.environ.get("JOBS") or os.cpu_count() or 1)
    run("ctest", "--test-dir", BUILD, "-R", chosen, "-j", str(jobs), "--output-on-failure")
    print(f"make quick: passed, {len(listed['tests'])} of the tests; `make test` runs them all")


if __name__ == "__main__":
    main(sys.argv[1] if len(sys.argv) > 1 else None)
