#!/usr/bin/env python3
"""Writes the man page and the bash completion of the command-line program from its own --help texts.

    scripts/generate/gen_cli_pages.py PROGRAM FOLDER     writes FOLDER/valkeyxx.1 and FOLDER/valkeyxx.bash
"""
from __future__ import annotations

import re
import subprocess
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path


@dataclass(frozen=True)
class Option:
    names: tuple[str, ...]
    value: str  # "" for one that takes none
    text: str


@dataclass
class Command:
    words: tuple[str, ...]
    about: str
    usage: str
    options: list[Option] = field(default_factory=list)
    notes: str = ""
    below: list[Command] = field(default_factory=list)


# "  -u,--url URL                Any node": names, what is said of the value, and the text, which
# begins in the next line where those are too long.
ENTRY = re.compile(r"  (-\S+)(.*?)(?:  |\n)\s*(.*)", re.DOTALL)
LIMITS = re.compile(r"\s*(Excludes:|Needs:|REQUIRED|:).*")  # of the value


def sections_of(text: str) -> tuple[str, dict[str, str], str]:
    """What stands before the first section, the sections by their titles, and what follows them."""
    parts = re.split(r"^(\w[\w ]*):\n(?=  )", text, flags=re.MULTILINE)
    sections: dict[str, str] = {}
    rest = ""
    for title, body in zip(parts[1::2], parts[2::2]):
        entries, _, rest = body.partition("\n\n")
        sections[title] = entries
    return parts[0], sections, rest.strip()


def read_options(section: str) -> list[Option]:
    found = []
    for entry in re.split(r"\n(?=  -)", section):
        match = ENTRY.match(entry)
        if not match:
            continue
        value = LIMITS.sub("", match[2]).strip()
        found.append(Option(tuple(match[1].split(",")), value, " ".join(match[3].split())))
    return found


def read_command(program: Path, words: tuple[str, ...] = ()) -> Command:
    text = subprocess.run([program, *words, "--help"], capture_output=True, text=True, check=True, timeout=60).stdout
    head, sections, notes = sections_of(text)
    about, _, usage = head.partition("\nUsage: ")
    command = Command(words, " ".join(about.split()), usage.strip(), read_options(sections.get("Options", "")), notes)
    for name in re.findall(r"^  (\S+)", sections.get("Subcommands", ""), re.MULTILINE):
        command.below.append(read_command(program, (*words, name)))
    return command


def all_below(command: Command) -> list[Command]:
    return [command] + [each for below in command.below for each in all_below(below)]


def roff(text: str) -> str:
    """Text as it is, whatever it begins with."""
    escaped = text.replace("\\", "\\e").replace("-", "\\-")
    return "\n".join("\\&" + line if line[:1] in (".", "'") else line for line in escaped.split("\n"))


def option_lines(options: list[Option]) -> list[str]:
    lines = []
    for option in options:
        value = f" \\fI{roff(option.value)}\\fR" if option.value else ""
        lines += [".TP", ", ".join(f"\\fB{roff(name)}\\fR" for name in option.names) + value, roff(option.text)]
    return lines


def man_page(root: Command, version: str) -> str:
    commands = [c for c in all_below(root)[1:] if not c.below]
    shared = {option for option, times in Counter(o for c in commands for o in c.options).items() if times > 2}
    lines = [f'.TH VALKEYXX 1 "" "valkeyxx {version}" "User Commands"',
             ".SH NAME", f"valkeyxx \\- {roff(root.about.rstrip('.'))}",
             ".SH SYNOPSIS", f".B valkeyxx\n{roff(root.usage.removeprefix('valkeyxx '))}",
             ".SH OPTIONS", *option_lines(root.options), ".SH COMMANDS"]
    for command in commands:
        lines += [f".SS {roff(command.usage)}", roff(command.about)]
        lines += option_lines([o for o in command.options if o not in shared])
        for paragraph in filter(None, command.notes.split("\n")):
            lines += [".PP", roff(paragraph)]
    in_order = dict.fromkeys(o for c in commands for o in c.options if o in shared)
    lines += [".SH OPTIONS OF SEVERAL COMMANDS", *option_lines(list(in_order))]
    return "\n".join(lines) + "\n"


def completion(root: Command) -> str:
    """For each line of words that leads to a command: what may follow."""
    cases = []
    for command in all_below(root):
        follows = [c.words[-1] for c in command.below] + [n for o in command.options for n in o.names]
        cases.append(f"        '{' '.join(command.words)}') follows='{' '.join(follows)}' ;;")
    return "\n".join([
        "# Completion of valkeyxx for bash.",
        "_valkeyxx() {",
        "    local word path='' follows='' known",
        '    for word in "${COMP_WORDS[@]:1:COMP_CWORD-1}"; do',
        f"        for known in {' '.join(sorted({repr(' '.join(c.words)) for c in all_below(root)[1:]}))}; do",
        '            [[ ${path:+$path }$word != "$known" ]] || { path=$known && break; }',
        "        done",
        "    done",
        '    case $path in',
        *cases,
        "    esac",
        '    mapfile -t COMPREPLY < <(compgen -W "$follows" -- "${COMP_WORDS[COMP_CWORD]}")',
        "}",
        "complete -o default -F _valkeyxx valkeyxx",
        ""])


def main() -> None:
    program, folder = Path(sys.argv[1]).resolve(), Path(sys.argv[2])
    version = subprocess.run([program, "--version"], capture_output=True, text=True, check=True).stdout.split()[-1]
    root = read_command(program)
    folder.mkdir(parents=True, exist_ok=True)
    (folder / "valkeyxx.1").write_text(man_page(root, version))
    (folder / "valkeyxx.bash").write_text(completion(root))


if __name__ == "__main__":
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    main()
