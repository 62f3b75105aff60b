#!/usr/bin/env python3
"""A compiler launcher: takes an object that the project's own build has made by the same command, else has it made.

    take_built.py BUILT HERE COMPILER ARGUMENT...

BUILT is the folder of that build, HERE the one in which another project builds valkeyxx now. Warnings do not count as
a difference.
"""
from __future__ import annotations

import json
import os
import pathlib
import shlex
import shutil
import sys

WITHOUT_EFFECT = {"-MD", "-w", "-fexceptions", "-frtti", "-fno-fast-math"}  # the last three are defaults


def meaning(words: list[str]) -> list[str]:
    """What decides about the object: not warnings, the compiler's memory, names of outputs, or launchers before it."""
    first = next(i for i, word in enumerate(words) if word.startswith("-"))
    kept = [words[first - 1]]
    rest = iter(words[first:])
    for word in rest:
        if word in ("-o", "-MT", "-MF"):
            next(rest)
        elif word not in WITHOUT_EFFECT and not word.startswith(("-W", "--param=ggc")):
            kept.append(word)
    return kept


def same_object(built: pathlib.Path, here: pathlib.Path, command: list[str]) -> pathlib.Path | None:
    if "-o" not in command:
        return None
    wanted = built / pathlib.Path(command[command.index("-o") + 1]).absolute().relative_to(here)
    as_there = [word.replace(str(here), str(built)) for word in meaning(command)]
    for entry in json.loads((built / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        if built / words[words.index("-o") + 1] == wanted:
            return wanted if wanted.exists() and meaning(words) == as_there else None
    return None


def main(built: pathlib.Path, here: pathlib.Path, command: list[str]) -> None:
    inside = any(word.startswith(str(here)) for word in command)
    if inside and (found := same_object(built, here, command)):
        shutil.copy(found, command[command.index("-o") + 1])
    else:
        os.execvp(command[0], command)


if __name__ == "__main__":
    main(pathlib.Path(sys.argv[1]), pathlib.Path(sys.argv[2]), sys.argv[3:])
