#!/usr/bin/env python3
"""Compiles every header as the first and only include of a file.

    headers_alone.py INCLUDE CLANG FLAG...

A header that includes another one starts where that one ended, which Clang has written down (a precompiled header). So
each line is compiled about once instead of forty times. This finds the same errors: what such a header meets at its
beginning is what it includes anyway, and compiles alone itself. That is why the headers of detail/ take part.
"""
from __future__ import annotations

import graphlib
import os
import pathlib
import re
import subprocess
import sys
import tempfile

INCLUDE = re.compile(r'^\s*#\s*include\s*[<"]([^>"]+)', re.MULTILINE)


def read_includes(root: pathlib.Path) -> dict[str, set[str]]:
    """For each header below ROOT those that it names."""
    texts = {str(file.relative_to(root)): file.read_text(encoding="utf-8") for file in root.rglob("*.hpp")}
    return {header: set(INCLUDE.findall(text)) & texts.keys() for header, text in texts.items()}


def compile_alone(header: str, start: list[str], target: pathlib.Path, compiler: list[str]) -> str:
    """Precompiles HEADER into TARGET. Returns what the compiler says if it fails."""
    # Huge pages save Clang a fifth of its time.
    done = subprocess.run(
        [*compiler, *start, "-x", "c++-header", "-", "-o", str(target)], input=f"#include <{header}>\n", text=True,
        stderr=subprocess.PIPE, check=False, env={**os.environ, "GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"})
    return f"{done.stderr}\n{compiler[0]} ended with code {done.returncode}" if done.returncode else ""


def check(root: pathlib.Path, compiler: list[str]) -> dict[str, str]:
    """For each header that does not compile alone what the compiler says."""
    includes = read_includes(root)
    seen: dict[str, set[str]] = {}  # what each header includes, also through others
    precompiled: dict[str, pathlib.Path] = {}
    wrong = {}
    with tempfile.TemporaryDirectory() as folder:
        for header in graphlib.TopologicalSorter(includes).static_order():
            seen[header] = includes[header].union(*(seen[below] for below in includes[header]))
            target = pathlib.Path(folder) / f"{len(seen)}.pch"
            best = max(sorted(seen[header] & precompiled.keys()), key=lambda below: len(seen[below]), default=None)
            # Clang can crash on precompiled headers. Only a failure without them counts.
            if not best or compile_alone(header, ["-include-pch", str(precompiled[best])], target, compiler):
                if said := compile_alone(header, [], target, compiler):
                    wrong[header] = said
                    continue
            precompiled[header] = target
    return wrong


def main(root: pathlib.Path, compiler: list[str]) -> int:
    wrong = check(root, [*compiler, f"-I{root}"])
    for header, said in wrong.items():
        print(f"<{header}> does not compile as the only include of a file:\n{said}")
    return 1 if wrong else 0


if __name__ == "__main__":
    sys.exit(main(pathlib.Path(sys.argv[1]), sys.argv[2:]))
