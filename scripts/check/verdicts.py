#!/usr/bin/env python3
"""Remembers which checks of the compiler passed, so that nobody waits twice for the same answer.

    scripts/check/verdicts.py COMPILER ARGUMENT... [-- COMMAND...]

compiles or, if there is one, runs the command, unless that passed before and the compiler would read the same again.

ccache keeps what a compiler makes; this keeps that a compiler or linter had nothing to say. A verdict stands for
everything that was read: each file with its contents, the options, and the tool. Only a clean one is kept, as an empty
file in the folder VALKEYXX_VERDICTS. If that is not set, it is valkeyxx/verdicts in the user's cache. If it is empty,
every check runs.
"""
from __future__ import annotations

import functools
import hashlib
import os
import pathlib
import re
import shutil
import subprocess
import sys
from collections.abc import Iterable

ROOT = pathlib.Path(__file__).resolve().parents[2]
LIMIT = 4000  # verdicts; a run of everything needs about a hundred


def folder() -> pathlib.Path | None:
    cache = os.environ.get("XDG_CACHE_HOME") or pathlib.Path.home() / ".cache"
    chosen = os.environ.get("VALKEYXX_VERDICTS", str(pathlib.Path(cache) / "valkeyxx" / "verdicts"))
    return pathlib.Path(chosen) if chosen else None


@functools.cache
def contents(file: str) -> str:
    path = pathlib.Path(file).resolve()
    return f"{path} {hashlib.sha256(path.read_bytes()).hexdigest()}"


@functools.cache
def tool(name: str) -> str:
    """Which program this is. An update changes its version, or at least its file."""
    path = os.path.realpath(shutil.which(name) or name)
    said = subprocess.run([path, "--version"], capture_output=True, text=True, check=True).stdout
    about = os.stat(path)
    return f"{said} {about.st_size} {about.st_mtime_ns}"


def key(name: str, words: Iterable[str], files: Iterable[str | pathlib.Path]) -> str:
    """Names what the tool would read. Another clone of the project gives the same name to the same contents."""
    text = [tool(name), *words, *sorted(contents(str(file)) for file in files)]
    return hashlib.sha256("\0".join(text).replace(str(ROOT), ".").encode()).hexdigest()


def prerequisites(rules: str) -> list[list[str]]:
    """The files of each rule that a compiler has written for make."""
    return [[re.sub(r"\\(.)", r"\1", name) for name in re.findall(r"(?:\\.|\S)+", rule.partition(": ")[2])]
            for rule in rules.replace("\\\n", " ").splitlines()]


def read_by(compilation: list[str]) -> list[str] | None:
    """The files that the compiler reads, or None if it does not get through them."""
    done = subprocess.run([*compilation, "-M"], capture_output=True, text=True, check=False)
    names = [name for rule in prerequisites(done.stdout) for name in rule]
    return names if done.returncode == 0 and names else None


def is_clean(verdict: str | None) -> bool:
    where = folder()
    if not where or not verdict or not (where / verdict).exists():
        return False
    os.utime(where / verdict)
    return True


def keep(verdict: str | None) -> None:
    """Notes that the check passed, and forgets the verdicts that were not needed for longest."""
    where = folder()
    if not where or not verdict:
        return
    where.mkdir(parents=True, exist_ok=True)
    (where / verdict).touch()
    kept = list(where.iterdir())
    if len(kept) > LIMIT:
        # Another process may do the same.
        ages = {file: file.stat().st_mtime for file in kept if file.exists()}
        for old in sorted(ages, key=lambda file: ages[file])[:LIMIT // 2]:
            old.unlink(missing_ok=True)


def main(words: list[str]) -> int:
    end = words.index("--") if "--" in words else len(words)
    compilation, command = words[:end], words[end + 1:] or words[:end]
    files = read_by(compilation) if folder() else None
    programs = [word for word in command if pathlib.Path(word).is_file()]
    verdict = None if files is None else key(compilation[0], words, [*files, *programs])
    if is_clean(verdict):
        print("passed before, with the same files")
        return 0
    code = subprocess.run(command, check=False).returncode
    if code == 0:
        keep(verdict)
    return code


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
