#!/usr/bin/env python3
"""Runs clang-tidy on all C++ files that lint_exempt.txt does not list.

Much of clang-tidy's time goes into the headers that all files include. So it reads a batch of many files at once. A
batch consists of units: what a build compiles as one.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import functools
import json
import os
import pathlib
import re
import shlex
import shutil
import subprocess
import sys
import tempfile
from dataclasses import dataclass, field

ROOT = pathlib.Path(__file__).resolve().parents[2]
TOOL = "clang-tidy-22"  # which takes half of the time of version 16, and does not look into system headers
SCANNER = "clang-scan-deps-22"
COMPILER = "clang++-22"  # only tells the scanner where the system headers are
JOBS = int(os.environ.get("JOBS") or os.cpu_count() or 1)
# Of sources. So many lines of tests take clang-tidy almost four gigabytes.
LINES_AT_ONCE = 35000
# A fifth of its time would go into page faults; with huge pages there are fewer.
ENVIRONMENT = {**os.environ, "GLIBC_TUNABLES": "glibc.malloc.hugetlb=1"}
EXEMPT = ROOT / "scripts/check/lint_exempt.txt"

# Units of one family share batches. They include the same headers, and seldom give one name to two things.
FAMILIES = ("src/", "cli/", "examples/", "tests/unit/", "tests/integration/", "tests/programs/",
            "tests/simulation/")
# Units whose names are known to collide with those of others.
ALONE = ("examples/codecs/", "examples/recipes/session_store.cpp", "tests/compile/coming_from/",
         "tests/integration/commands/", "examples/libuv/", "tests/hosts/unloading_host.cpp", "bench/replicas.cpp",
         "tests/compatibility/", "tests/integration/replicas/", "src/io/call_stack.hpp")
# For what no build compiles: headers that no checked source includes, and the sources of the next two lists.
PLAIN_OPTIONS = ["-std=c++23", f"-iquote{ROOT}", *(f"-I{ROOT / folder}" for folder in (
    "include", "src", "components", "components/testing/include", "tests"))]
BUILT_BY_SCRIPTS = ("examples/testing/", "tests/compatibility/", "tests/compile/consumer/", "tests/fuzz/main.cpp",
                    "examples/cxx17/", "examples/libuv/", "tests/hosts/")
MUST_NOT_COMPILE = ("tests/compile/unreadable_types.cpp", "tests/compile/view_of_reply.cpp",
                    "tests/compile/wrong_guesses.cpp", "tests/compile/mistakes.cpp")
# Checked only if one of the builds has them; otherwise the output names them.
NEEDS = {
    "the SDK of OpenTelemetry": ("components/opentelemetry/", "examples/opentelemetry/",
                                 "tests/compile/consumer/traced.cpp", "tests/integration/opentelemetry/"),
    "libvalkey or redis-plus-plus": ("bench/ycsb/libvalkey.cpp", "bench/ycsb/redis_plus_plus.cpp",
                                     "bench/incidents/clients/redis_plus_plus.cpp"),
    "the headers of Windows": ("src/io/system/windows/", "tests/programs/windows/"),
}

FINDING = re.compile(r"^(?:(/.*?):\d+:\d+: )?(?:error|warning): ", re.MULTILINE)


@dataclass(eq=False)
class Unit:
    """Files that are known to compile together: all of them in tests/, or none."""
    build: str  # units of two builds may be two implementations of the same functions, and never share a batch
    files: list[str]  # below the root of the project
    options: list[str]  # those of the compiler that change the meaning of a file
    reads: set[str] = field(default_factory=set)  # the files, and all that they include

    @functools.cached_property
    def lines(self) -> int:
        return sum((ROOT / name).read_bytes().count(b"\n") for name in self.files)

    @property
    def rules(self) -> pathlib.Path:
        return rules_for(self.files[0])

    @property
    def family(self) -> str:
        first = self.files[0]
        return first if first.startswith(ALONE) else next(filter(first.startswith, FAMILIES), "")


@dataclass(frozen=True)
class Finding:
    file: str  # below the root of the project; empty if the finding is about the options
    text: str  # with its notes

    @property
    def is_compile_error(self) -> bool:
        return not self.file or "[clang-diagnostic-error]" in self.text


def compiler_beside_its_settings() -> str:
    """The scanner follows no link, and so would miss the file beside the compiler that chooses its standard library."""
    return str(pathlib.Path(shutil.which(COMPILER) or COMPILER).resolve().with_name("clang++"))


def rules_for(name: str) -> pathlib.Path:
    return ROOT / ("tests/.clang-tidy" if name.startswith("tests/") else ".clang-tidy")


@functools.cache
def real(file: str) -> str:
    """A build reaches the modules through symbolic links."""
    return os.path.realpath(file)


def below_root(file: str) -> str:
    """The name that git has for a file of the project, and the whole path of any other."""
    return real(file).removeprefix(f"{ROOT}/")


def files_to_check() -> set[str]:
    listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard", "*.cpp", "*.hpp"],
                            check=True, capture_output=True, text=True, cwd=ROOT).stdout.split("\0")
    return {name for name in listed if (ROOT / name).is_file()} - set(EXEMPT.read_text().splitlines())


def compiled_in(source: str) -> list[str]:
    """The source itself or, if CMake made it of several, these."""
    path = pathlib.Path(source)
    files = re.findall(r'^#include "(.+)"$', path.read_text(), re.MULTILINE) if path.match("Unity/*") else [source]
    return [below_root(file) for file in files]


def units_of(build: pathlib.Path, wanted: set[str]) -> list[Unit]:
    """Has each of the wanted sources that the build compiles once, although some belong to several programs."""
    units = []
    left = set(wanted)
    for entry in json.loads((build / "compile_commands.json").read_text()):
        words = shlex.split(entry["command"].replace(" -isystem ", " -isystem"))
        # The headers of visible/ are those of include/, and only change which symbols a library has.
        options = [word for word in words
                   if word.startswith(("-D", "-I", "-isystem", "-std=")) and word != f"-I{build}/visible"]
        files = [name for name in compiled_in(entry["file"]) if name in left]
        left.difference_update(files)
        for rules in dict.fromkeys(map(rules_for, files)):
            units.append(Unit(str(build), [name for name in files if rules_for(name) == rules], options))
    return units


def source_of(units: list[Unit], folder: str) -> str:
    """Writes a file that includes those of the units."""
    names = [name for unit in units for name in unit.files]
    with tempfile.NamedTemporaryFile("w", suffix=".cpp", dir=folder, delete=False) as source:
        source.writelines(f'#define main main_{number}\n#include "{ROOT / name}"\n#undef main\n'
                          for number, name in enumerate(names))
    return source.name


def prerequisites(rules: str) -> list[list[str]]:
    """The files of each rule that a compiler has written for make."""
    return [[re.sub(r"\\(.)", r"\1", name) for name in re.findall(r"(?:\\.|\S)+", rule.partition(": ")[2])]
            for rule in rules.replace("\\\n", " ").splitlines()]


def scan(units: list[Unit], folder: str) -> None:
    """Finds out what the units read."""
    if not units:
        return
    sources = {source_of([unit], folder): unit for unit in units}
    commands = pathlib.Path(folder, "scan.json")
    commands.write_text(json.dumps([{"directory": folder, "file": source,
                                     "arguments": [compiler_beside_its_settings(), *unit.options, "-c", source]}
                                    for source, unit in sources.items()]))
    run = subprocess.run([SCANNER, f"-compilation-database={commands}", "-j", str(JOBS)],
                         capture_output=True, text=True)
    if run.returncode != 0:
        sys.exit(f"{run.stderr}{SCANNER} could not find out what the files include")
    for source, *files in prerequisites(run.stdout):
        sources[source].reads = set(map(below_root, files))


def seen_by(units: list[Unit]) -> set[str]:
    """The files that get all of their rules. Tests have fewer, so it is not enough that a test includes a header."""
    return {name for unit in units for name in [*unit.files, *unit.reads]
            if unit.rules in (rules_for(name), ROOT / ".clang-tidy")}


def units_for(wanted: set[str], builds: list[pathlib.Path], folder: str) -> list[Unit]:
    """Units that cover the wanted files, as far as it is known how to compile them."""
    units: list[Unit] = []
    for build in builds:
        units += units_of(build, wanted - seen_by(units))
    possible = {name for name in wanted if not any(map(name.startswith, NEEDS.values()))}
    for name in sorted(possible - seen_by(units)):
        if name.endswith(".cpp") and name.startswith(BUILT_BY_SCRIPTS + MUST_NOT_COMPILE):
            units.append(Unit("errors" if name in MUST_NOT_COMPILE else "scripts", [name], PLAIN_OPTIONS))
    scan(units, folder)
    generated = f"-iquote{builds[0]}/modules/io"  # chosen_system.hpp
    # The simulation's headers in the place of those of src/io are only included by sources that another unit has.
    simulated = [f"-iquote{ROOT}/tests/simulation", *PLAIN_OPTIONS]
    headers = [Unit("simulation", [name], simulated) if name.startswith("tests/simulation/")
               else Unit(str(builds[0]), [name], [*PLAIN_OPTIONS, generated])
               for name in sorted(possible - seen_by(units)) if name.endswith(".hpp")]
    scan(headers, folder)
    return units + headers


@functools.cache
def headers_below(folder: str) -> dict[str, str]:
    """By the name under which a file includes them, those that this folder of headers has."""
    return {os.path.relpath(os.path.join(where, name), folder): real(os.path.join(where, name))
            for where, _, names in os.walk(folder, followlinks=True) for name in names if name.endswith(".hpp")}


def options_of(units: list[Unit]) -> list[str]:
    return list(dict.fromkeys(word for unit in units for word in unit.options))


def fits(unit: Unit, batch: list[Unit]) -> bool:
    """Whether clang-tidy can read the unit together with the batch: each file finds what it would find alone."""
    if (unit.build, unit.rules, unit.family) != (batch[0].build, batch[0].rules, batch[0].family):
        return False
    if sum(member.lines for member in batch) + unit.lines > LINES_AT_ONCE:
        return False
    if all(member.options == unit.options for member in batch):
        return True
    options = options_of([*batch, unit])
    macros = [word.partition("=")[0] for word in options if word.startswith("-D")]
    found: dict[str, str] = {}
    return len(macros) == len(set(macros)) and all(
        found.setdefault(name, file) == file
        for word in options if word.startswith("-I") for name, file in headers_below(word.removeprefix("-I")).items())


def batches_of(units: list[Unit]) -> list[list[Unit]]:
    """The largest comes first, so that it does not run alone in the end."""
    batches: list[list[Unit]] = []
    for unit in sorted(units, key=lambda unit: -unit.lines):
        batch = next((batch for batch in batches if fits(unit, batch)), None)
        if batch is None:
            batches.append([unit])
        else:
            batch.append(unit)
    return sorted(batches, key=lambda batch: -sum(unit.lines for unit in batch))


def run_tool(batch: list[Unit], folder: str) -> list[Finding]:
    """All that clang-tidy finds, in exempt files too: its own filters compare only the ends of paths."""
    # By itself, it would take the rules for the folder of the batch.
    run = subprocess.run([TOOL, "--quiet", f"--config-file={batch[0].rules}", source_of(batch, folder), "--",
                          *options_of(batch), "-w", "-ferror-limit=0"], capture_output=True, text=True, env=ENVIRONMENT)
    starts = list(FINDING.finditer(run.stdout))
    if run.returncode not in ((0, 1) if starts else (0,)):
        sys.exit(f"{run.stdout}{run.stderr}{TOOL} ended with code {run.returncode} in the batch of {batch[0].files[0]}")
    ends = [*(start.start() for start in starts[1:]), None]
    return [Finding(below_root(start[1]) if start[1] else "", run.stdout[start.start():end])
            for start, end in zip(starts, ends)]


def check(batch: list[Unit], wanted: set[str], folder: str) -> list[Finding]:
    """What is wrong in the wanted files, or what keeps the batch from compiling."""
    findings = run_tool(batch, folder)
    errors = [finding for finding in findings if finding.is_compile_error]
    if errors and batch[0].files[0] not in MUST_NOT_COMPILE:
        return check_in_parts(batch, errors, wanted, folder) if len(batch) > 1 else errors
    return [finding for finding in findings if finding.file in wanted and not finding.is_compile_error]


def check_in_parts(batch: list[Unit], errors: list[Finding], wanted: set[str], folder: str) -> list[Finding]:
    """For a batch that does not compile, perhaps only because two units give one name to two things."""
    apart = [unit for unit in batch if any(error.file in unit.reads for error in errors)]
    if len(apart) in (0, len(batch)):
        apart = batch[len(batch) // 2:]
    findings = check(apart, wanted, folder)
    if any(finding.is_compile_error for finding in findings):
        return findings
    findings += check([unit for unit in batch if unit not in apart], wanted, folder)
    if not any(finding.is_compile_error for finding in findings):
        print(f"note: the batch of {batch[0].files[0]} was read twice, since names collide. To save that time, change "
              "the name, or add the file to ALONE in scripts/check/tidy.py. The first collision:",
              errors[0].text.partition(" [clang-")[0])
    return findings


def name_the_rest(unseen: set[str]) -> bool:
    """Says which files were not checked. Returns whether there is a known reason for each."""
    for need, beginnings in NEEDS.items():
        if names := sorted(name for name in unseen if name.startswith(beginnings)):
            print(f"not checked, since they need {need}:", *names, sep="\n    ")
            unseen = unseen.difference(names)
    if unseen:
        print("error: no build compiles these files. Add them to one, or to BUILT_BY_SCRIPTS in scripts/check/tidy.py:",
              *sorted(unseen), sep="\n    ")
    return not unseen


def main(builds: list[pathlib.Path], beginnings: tuple[str, ...]) -> int:
    wanted = files_to_check()
    for beginning in beginnings:
        if not any(name.startswith(beginning) for name in wanted):
            sys.exit(f"no file to check has a path that begins with {beginning}; give one such as src/routing")
    wanted = {name for name in wanted if name.startswith(beginnings or "")}
    # Only below the root do the rules for tests inherit the others.
    (ROOT / "build").mkdir(exist_ok=True)
    with tempfile.TemporaryDirectory(prefix="tidy-", dir=ROOT / "build") as folder:
        units = units_for(wanted, builds, folder)
        with concurrent.futures.ThreadPoolExecutor(JOBS) as pool:
            results = list(pool.map(lambda batch: check(batch, wanted, folder), batches_of(units)))
    # Several batches may find the same in a header.
    texts = dict.fromkeys(finding.text for findings in results for finding in findings)
    print(*texts, sep="", end="")
    seen = wanted & seen_by(units)
    print(f"clang-tidy: {len(texts)} findings in {len(seen)} of {len(wanted)} files")
    return 0 if name_the_rest(wanted - seen) and not texts else 1


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("builds", nargs="+", type=pathlib.Path, help="folders that CMake has configured")
    parser.add_argument("--only", nargs="*", default=[], metavar="PATH", help="the files whose paths begin so")
    given = parser.parse_args()
    sys.exit(main([build.resolve() for build in given.builds], tuple(given.only)))
