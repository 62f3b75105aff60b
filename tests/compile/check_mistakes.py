#!/usr/bin/env python3
"""Checks that frequent mistakes get a short message, whose first error says what to do.

    check_mistakes.py INCLUDE SOURCE COMPILER [-DVALKEYXX_WITH_ASIO]

Compiles SOURCE. Each of its lines with a comment `// says: WORDS` has to cause an error with these words, and no other.
`// says with Asio:` and `// says without Asio:` only apply with and without the flag.
"""
from __future__ import annotations

import pathlib
import re
import subprocess
import sys

MOST_LINES = 10  # for one mistake, without quoted source


def messages(compiler: str, arguments: list[str], source: str) -> dict[int, list[str]]:
    """What the compiler says about each line of the source. The error itself may be in a header."""
    is_clang = "clang" in pathlib.Path(compiler).name
    plain = ["-ferror-limit=0", "-fno-caret-diagnostics"] if is_clang else ["-fdiagnostics-plain-output"]
    command = [compiler, "-std=c++20", "-fsyntax-only", "-Wpedantic", "-Werror", *plain, *arguments, source]
    output = subprocess.run(command, capture_output=True, text=True, check=False).stderr
    found: dict[int, list[str]] = {}
    # Clang names the place in the source after the error, and GCC before it.
    starts = r"^(?=.*: error: )" if is_clang else r"^(?=.*: In (?:instantiation|function) |\S*\.cpp:.*: error: )"
    for part in re.split(starts, output, flags=re.M):
        if ": error: " in part:
            place = re.search(rf"^{re.escape(source)}:(\d+):\d+:", part, flags=re.M)
            rows = [row for row in part.splitlines() if not re.match(r"In file included| +from ", row)]
            found.setdefault(int(place[1]) if place else 0, []).extend(rows)
    return found


def is_right(rows: list[str], words: str) -> bool:
    errors = [row for row in rows if ": error: " in row]
    return bool(errors) and all(words in error for error in errors) and len(rows) <= MOST_LINES


def main() -> None:
    include, source, compiler, *flags = sys.argv[1:]
    said = messages(compiler, ["-I", include, *flags], source)
    comment = re.compile(rf"// says(?: {'with' if flags else 'without'} Asio)?: (.*)")
    lines = enumerate(pathlib.Path(source).read_text().splitlines(), 1)
    expected = {number: found[1] for number, line in lines if (found := comment.search(line))}
    wrong = [f"{source}:{number}: expected {expected.get(number, 'no message')!r}, but the compiler says:\n"
             + "\n".join(said.get(number, ["nothing"]))
             for number in sorted(expected.keys() | said.keys())
             if number not in expected or not is_right(said.get(number, []), expected[number])]
    if wrong or not expected:
        sys.exit("\n".join(wrong) or f"{source}: no line says what the compiler has to show")
    print(f"{len(expected)} mistakes get a short message")


if __name__ == "__main__":
    main()
