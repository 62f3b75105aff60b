#!/usr/bin/env python3
"""Runs clang-tidy, in parallel, on what changed since it last passed.

    scripts/check/tidy.py BUILD...    folders configured and built with Clang first: compile_commands.json says how

clang-tidy looks at all that a file includes, which takes much of its time. So it reads many files at once, of several
units: what a build compiles as one. It does not read sources that lint_exempt.txt lists, and reports nothing
about listed headers. verdicts.py remembers which units were clean, by the contents of all that they include, which the
build knows.
"""
from __future__ import annotations

import concurrent.futures
import functools
import json
import math
import os
import pathlib
import re
import shlex
import subprocess
import sys
from dataclasses import dataclass, field

import verdicts

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOOL = "clang-tidy-22"  # which takes half of the time of version 16
COMPILER = "clang++-16"
LIBRARY = ("src/", "include/")
# More would take less time, and more memory than the two gigabytes that a core needs now.
LINES_AT_ONCE = 24000
# A fifth of its time would go into page faults; with huge pages there are fewer.
ENVIRONMENT = {**os.environ, "GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"}
# In none of the builds: files that must not compile, the programs of a user's project, one for the released library,
# the entry point for libFuzzer, and a component that needs the SDK of OpenTelemetry, with its example and tests;
# and the code for Windows.
NOT_BUILT = ("tests/compile/wrong_guesses.cpp", "tests/compile/view_of_reply.cpp", "tests/compile/consumer/",
             "tests/compile/unreadable_types.cpp",
             "tests/compatibility/record_once.cpp", "tests/fuzz/main.cpp", "examples/testing/",
             "components/opentelemetry/", "examples/opentelemetry/", "tests/integration/opentelemetry/",
             "src/io/system/windows/", "tests/programs/windows/")
RULES = [ROOT / ".clang-tidy", ROOT / "tests" / ".clang-tidy", ROOT / "scripts/check/lint_exempt.txt"]


@dataclass
class Unit:
    """What one run of the compiler reads, and what clang-tidy reads of it."""
    build: pathlib.Path
    source: pathlib.Path
    object: pathlib.Path
    files: list[str]  # sources of the project, below its root
    includes: list[str]  # options of the compiler: where to look for them
    others: list[str]  # and what else changes the meaning of a file
    looked_at: list[str] = field(default_factory=list)  # sources, and headers that belong to no module
    verdict: str | None = None  # see verdicts.py; None if the build does not know yet what the unit includes
    clean: bool = False

    @property
    def lines(self) -> int:
        return sum((ROOT / name).read_bytes().count(b"\n") for name in self.looked_at)


@functools.cache
def below_root(file: str | pathlib.Path) -> str | None:
    path = pathlib.Path(os.path.realpath(file))
    return str(path.relative_to(ROOT)) if path.is_relative_to(ROOT) else None


def compiled_in(source: pathlib.Path) -> list[str]:
    """The source itself or, if CMake made it of several, these."""
    if not source.name.startswith("unity_"):
        return [name] if (name := below_root(source)) else []
    included = re.findall(r'^#include "(.+)"$', source.read_text(), re.MULTILINE)
    return [name for file in included if (name := below_root(file))]


def units_of(build: pathlib.Path) -> list[Unit]:
    units = []
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"])
        source = pathlib.Path(entry["file"])
        if source.is_relative_to(build) and not source.name.startswith("unity_"):
            continue  # written by the build for a check of its own
        # The headers of visible/ are those of include/, and only change which symbols a library has.
        meaning = [word for word in words
                   if re.match(r"-[DI]|-f(?!no-pch-)|-std=", word) and word != f"-I{build}/visible"]
        units.append(Unit(build, source, build / words[words.index("-o") + 1], compiled_in(source),
                          [word for word in meaning if word.startswith("-I")],
                          [word for word in meaning if not word.startswith("-I")]))
    return units


@functools.cache
def real(file: str) -> str:
    return os.path.realpath(file)


@functools.cache
def changed_at(file: str) -> float:
    return os.path.getmtime(file) if os.path.exists(file) else math.inf


def dependencies_of(build: pathlib.Path) -> dict[pathlib.Path, set[str]]:
    """What each object was made of, without what CMake wrote: lists of files that are known here otherwise."""
    listing = subprocess.run(["ninja", "-C", str(build), "-t", "deps"], check=True, capture_output=True, text=True)
    found: dict[pathlib.Path, set[str]] = {}
    for block in listing.stdout.split("\n\n"):
        head, *files = block.split("\n")
        made_of = {real(os.path.join(build, file.strip())) for file in files if file}
        found[build / head.partition(": #deps")[0]] = {file for file in made_of if not file.startswith(f"{build}/")}
    return found


def verdict_on(unit: Unit, made_of: set[str]) -> str | None:
    """The name of the verdict that the unit is clean."""
    built = changed_at(str(unit.object))
    # A file that changed since may include others than then.
    if not made_of or built == math.inf or max(map(changed_at, made_of)) > built:
        return None
    return verdicts.key(TOOL, [*unit.includes, *unit.others, *unit.looked_at], [*made_of, *RULES])


def complaints(output: str, reported: set[str]) -> str:
    """Those about files that are reported, and what keeps the unit from compiling.

    clang-tidy also complains of other files, if a note of the complaint refers to one that is reported.
    """
    blocks = re.split(r"^(?=\S+:\d+:\d+: (?:error|warning): )", output, flags=re.MULTILINE)
    return "".join(block for block in blocks
                   if "[clang-diagnostic-error" in block or below_root(block.partition(":")[0]) in reported)


@functools.cache
def headers_below(folder: str) -> dict[str, str]:
    """By the name under which a file includes them, those that this folder of headers has."""
    return {os.path.relpath(os.path.join(where, name), folder): real(os.path.join(where, name))
            for where, _, names in os.walk(folder, followlinks=True) for name in names if name.endswith(".hpp")}


def includes_of(units: list[Unit]) -> list[str]:
    return list(dict.fromkeys(word for unit in units for word in unit.includes))


def fits(unit: Unit, others: list[Unit]) -> bool:
    """Whether clang-tidy can read the unit together with the others: each file finds what it would find alone."""
    if unit.build != others[0].build or sum(member.lines for member in others) + unit.lines > LINES_AT_ONCE:
        return False
    macros = dict(word.partition("=")[::2] for member in others for word in member.others if word.startswith("-D"))
    if any(macros.get(name, value) != value
           for name, _, value in (word.partition("=") for word in unit.others if word.startswith("-D"))):
        return False
    found: dict[str, str] = {}
    return all(found.setdefault(name, file) == file for word in includes_of([unit, *others])
               for name, file in headers_below(word.removeprefix("-I")).items())


def joined(units: list[Unit]) -> list[list[Unit]]:
    """The units in groups that are read at once."""
    groups: list[list[Unit]] = []
    for unit in sorted(units, key=lambda unit: -unit.lines):
        group = next((group for group in groups if fits(unit, group)), None)
        if group is None:
            groups.append([unit])
        else:
            group.append(unit)
    return groups


def at_odds(units: list[Unit], source: pathlib.Path, options: list[str]) -> list[Unit]:
    """Those that do not compile together with the others, such as two that give one name to two things."""
    run = subprocess.run([COMPILER, "-fsyntax-only", "-Wno-everything", "-ferror-limit=0", *options, str(source)],
                         capture_output=True, text=True, env=ENVIRONMENT)
    wrong = {below_root(file) for file in re.findall(r"^(\S+?):\d+:\d+: (?:fatal )?error: ", run.stderr, re.MULTILINE)}
    apart = [unit for unit in units if wrong.intersection(unit.looked_at)]
    # The errors may stand in what the files include.
    return apart if apart or run.returncode == 0 else units[len(units) // 2:]


def check(units: list[Unit], reported: set[str]) -> str:
    """What clang-tidy says against the units, empty if nothing."""
    together = units[0].build / "tidy" / f"{below_root(units[0].object)}.cpp".replace("/", "_")
    together.parent.mkdir(exist_ok=True)
    names = [name for unit in units for name in unit.looked_at]
    together.write_text("".join(f'#define main main_{number}\n#include "{ROOT / name}"\n#undef main\n'
                                for number, name in enumerate(names)))
    options = list(dict.fromkeys([*includes_of(units), *(word for unit in units for word in unit.others)]))

    def in_parts(apart: list[Unit]) -> str:
        rest = [unit for unit in units if unit not in apart] or [apart.pop()]
        return check(rest, reported) + (check(apart, reported) if apart else "")

    # The compiler alone finds in less time which units are at odds. In the largest groups there are hardly any.
    small = sum(unit.lines for unit in units) < LINES_AT_ONCE / 2
    if len(units) > 1 and small and (apart := at_odds(units, together, options)):
        return in_parts(apart)
    run = subprocess.run([TOOL, "--quiet", "--extra-arg=-Wno-unknown-warning-option",
                          "--line-filter=" + json.dumps([{"name": name} for name in sorted(reported)]),
                          "--checks=-bugprone-suspicious-include", str(together), "--", *options],
                         capture_output=True, text=True, env=ENVIRONMENT)
    if found := complaints(run.stdout, reported):
        if len(units) > 1 and "[clang-diagnostic-error" in found and (apart := at_odds(units, together, options)):
            return in_parts(apart)
        return found
    if run.returncode != 0 and not run.stdout:  # it could not do its work
        return f"{together}:\n{run.stderr}"
    for unit in units:
        unit.clean = True
        verdicts.keep(unit.verdict)
    return ""


def main(builds: list[pathlib.Path]) -> int:
    exempt = set((ROOT / "scripts/check/lint_exempt.txt").read_text().splitlines())
    tracked = subprocess.run(["git", "ls-files", "--cached", "--others", "--exclude-standard", "*.cpp", "*.hpp"],
                             check=True, capture_output=True, text=True, cwd=ROOT).stdout.splitlines()
    reported = {name for name in tracked if name not in exempt}
    outside = {name for name in reported if not name.startswith(LIBRARY)}

    wanted: list[Unit] = []
    seen: set[str] = set()
    for build in builds:
        made_of = dependencies_of(build)
        for unit in units_of(build):
            # The simulation compiles some a second time, and so does the second build.
            if not unit.files or seen.issuperset(unit.files):
                continue
            sources = [name for name in unit.files if name in reported and name not in seen]
            seen.update(unit.files)
            included = made_of.get(unit.object, set())
            inside = {name for file in included if (name := below_root(file))}
            headers = sorted(name for name in outside & inside - seen if name.endswith(".hpp"))
            seen.update(headers)
            unit.looked_at = sources + headers
            if unit.looked_at:
                unit.verdict = verdict_on(unit, included)
                unit.clean = verdicts.is_clean(unit.verdict)
                wanted.append(unit)
    with concurrent.futures.ThreadPoolExecutor(int(os.environ.get("JOBS") or os.cpu_count() or 1)) as pool:
        groups = joined([unit for unit in wanted if not unit.clean])
        groups.sort(key=lambda group: -sum(unit.lines for unit in group))
        found = [text for text in pool.map(lambda group: check(group, reported), groups) if text]
    print(*found, sep="\n", end="")
    clean = sum(unit.clean for unit in wanted)
    files = sum(len(unit.looked_at) for unit in wanted)
    print(f"clang-tidy: {clean} of {len(wanted)} units are clean, {files} files in all")
    never = sorted(name for name in reported - seen if name.endswith(".cpp") and not name.startswith(NOT_BUILT))
    if never:
        print("in none of these builds:", *never)
    return 1 if found or never or not wanted else 0


if __name__ == "__main__":
    sys.exit(main([pathlib.Path(word).resolve() for word in sys.argv[1:]]))
