#!/usr/bin/env python3
"""Changes the product on purpose, in one place at a time, and checks that a test fails.

    scripts/test/mutate.sh                     all mutations
    scripts/test/mutate.sh ask-without-asking  those whose names match; patterns such as 'cache-*' are allowed
    scripts/test/mutate.sh --check             only whether the list fits the code and the tests; builds nothing
    scripts/test/mutate.sh --unoptimized NAME  builds much sooner; the simulation then takes much longer

tests/mutations/list.toml lists the mutations and describes the format. All are compiled into one copy of the project,
in build/mutations; the environment variable VALKEYXX_MUTATION switches one of them on. Exit code 1: one survived.
"""
from __future__ import annotations

import argparse
import concurrent.futures
import dataclasses
import fnmatch
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import sys
import time
import tomllib

ROOT = pathlib.Path(__file__).resolve().parents[2]
LIST = ROOT / "tests" / "mutations" / "list.toml"
SOURCE = ROOT / "build" / "mutations" / "source"
BUILD = ROOT / "build" / "mutations" / "build"
LEAST_TIME = 20.0  # seconds for a test; a mutated program may wait for what never comes
SKIPPED = 77  # the exit code of a program that has skipped all its tests


def replaced_once(text: str, old: str, new: str, where: str) -> str:
    if (count := text.count(old)) != 1:
        raise ValueError(f"{where} contains this code {count} times, not once:\n{old}")
    return text.replace(old, new)


@dataclasses.dataclass(frozen=True)
class Mutation:
    name: str
    why: str
    file: str
    code: str
    instead: str
    tests: tuple[str, ...]
    is_lua: bool

    def applied_to(self, text: str) -> str:
        """The text with the original code and the mutated one, and the switch between them."""
        before, original, after = self.parts()
        switch = f'::valkeyxx::testing::mutated("{self.name}")'
        if self.is_lua:
            changed = f"⟦{self.name}¦{original}¦{self.instead}⟧"
        elif original.rstrip().endswith(";"):
            changed = f"{{ if ({switch}) {{ {self.instead} }} else {{ {original} }} }}"
        else:
            changed = f"({switch} ? ({self.instead}) : ({original}))"
        return replaced_once(text, before + original + after, before + changed + after, f"{self.name}: {self.file}")

    def parts(self) -> tuple[str, str, str]:
        code = self.code.strip("\n")
        marked = re.fullmatch("(.*)«(.*)»(.*)", code, re.DOTALL)
        return (marked[1], marked[2], marked[3]) if marked else ("", code, "")


def read_list() -> list[Mutation]:
    content = tomllib.loads(LIST.read_text())
    tests: dict[str, str] = content.pop("tests")
    mutations = []
    for name, m in content.items():
        unknown = [test for test in m["tests"] if test not in tests]
        if unknown:
            sys.exit(f"{LIST.relative_to(ROOT)}: {name}: [tests] does not define {', '.join(unknown)}")
        mutations.append(Mutation(name, m["why"], m["file"], m["code"], m.get("instead", ""),
                                  tuple(tests[test] for test in m["tests"]), m.get("lua", False)))
    return mutations


def missing_tests(test: str) -> list[str]:
    """What this command names and the sources of its program lack. GoogleTest would pass a filter that fits nothing."""
    program, *arguments = shlex.split(test)
    kind, _, name = program.partition("_")
    folders = (ROOT / "tests" / parent / name for parent in (kind, "", "simulation"))
    folder = next((one for one in folders if one.is_dir()), None)
    if folder is None:
        return [f"{test}: no folder of tests/ has this program"]
    sources = "".join(file.read_text() for file in folder.glob("*.cpp"))
    found = re.findall(r"^\w*(?:TEST|SCENARIO)\w*\((\w+),\s+(\w+)[,)]", sources, re.MULTILINE)
    names = [f"{suite}.{one}" for suite, one in found]
    missing = []
    for option, _, value in (argument.partition("=") for argument in arguments):
        if option == "--only" and not (folder / f"{value}.cpp").is_file():
            missing.append(value)
        if option == "--gtest_filter":
            missing += [pattern for pattern in value.split(":") if not fnmatch.filter(names, pattern)]
    return [f"{test}: {folder.relative_to(ROOT)} has no {one}" for one in missing]


def with_switch_for_lua() -> dict[str, str]:
    """Lua runs in the server. So its text has both forms, and the client keeps one of them: in the constructor of
    `script`, and for the script of hashes, which is only a text."""
    choose = "::valkeyxx::testing::chosen_lua"
    constructor = "script::script(std::string text) {"
    hash_script = "std::string_view hash_script_text() noexcept {"
    changes = {
        "src/commands/script.cpp": (constructor, f"{constructor}\n    text = {choose}(std::move(text));"),
        "src/command_core/library_calls.cpp": (
            hash_script,
            "std::string_view both_hash_scripts() noexcept;\n"
            f"{hash_script} static const auto text = {choose}(std::string{{both_hash_scripts()}}); return text; }}\n"
            "std::string_view both_hash_scripts() noexcept {"),
    }
    try:
        return {file: replaced_once((ROOT / file).read_text(), old, new, file) for file, (old, new) in changes.items()}
    except (OSError, ValueError) as problem:
        sys.exit(f"{problem}\n\nAdapt with_switch_for_lua() in scripts/test/mutate.py to the code.")


def mutated_files(mutations: list[Mutation]) -> dict[str, str]:
    """The new text of each file with mutations. Ends the program if one does not fit, or lacks a test."""
    texts = with_switch_for_lua()
    problems = [problem for test in sorted({test for m in mutations for test in m.tests})
                for problem in missing_tests(test)]
    for m in mutations:
        try:
            text = texts[m.file] if m.file in texts else (ROOT / m.file).read_text()
            texts[m.file] = m.applied_to(text)
        except (OSError, ValueError) as problem:
            problems.append(str(problem))
    if problems:
        sys.exit("\n\n".join(problems) + f"\n\nAdapt {LIST.relative_to(ROOT)} to the code.")
    return texts


def copy_project(changed: dict[str, str]) -> None:
    """Writes only what differs from the last copy, so that little is compiled again."""
    listed = subprocess.run(["git", "ls-files", "-z", "--cached", "--others", "--exclude-standard"],
                            cwd=ROOT, check=True, capture_output=True, text=True).stdout.split("\0")
    wanted = {file for file in listed if file and (ROOT / file).is_file()}
    for old in [path for path in SOURCE.rglob("*") if path.is_file()]:
        if str(old.relative_to(SOURCE)) not in wanted:
            old.unlink()
    for file in sorted(wanted):
        content = changed[file].encode() if file in changed else (ROOT / file).read_bytes()
        target = SOURCE / file
        if target.is_file() and target.read_bytes() == content:
            continue
        target.parent.mkdir(parents=True, exist_ok=True)
        target.write_bytes(content)
        target.chmod((ROOT / file).stat().st_mode)


def build(programs: set[str], jobs: int, unoptimized: bool) -> None:
    # Optimized as little as keeps the simulation quick: most of the time goes into compiling.
    compiler = ["-DCMAKE_BUILD_TYPE=Release", "-DCMAKE_CXX_COMPILER=g++", "-DCMAKE_CXX_FLAGS_RELEASE=-O1 -DNDEBUG"]
    if unoptimized:
        compiler = ["-DCMAKE_BUILD_TYPE=Debug", "-DCMAKE_CXX_COMPILER=clang++-22",
                    "-DCMAKE_CXX_FLAGS_DEBUG=-O0 -DNDEBUG", "-DVALKEYXX_PRECOMPILED_HEADERS=ON"]
    flags = f"-include {SOURCE / 'tests/mutations/switch.hpp'} -w"
    # CMake would forget all other settings at a change of the compiler.
    cache = BUILD / "CMakeCache.txt"
    if cache.is_file() and ("CMAKE_BUILD_TYPE:STRING=Debug" in cache.read_text()) != unoptimized:
        shutil.rmtree(BUILD)
    run("cmake", "-S", str(SOURCE), "-B", str(BUILD), "-G", "Ninja", *compiler, f"-DCMAKE_CXX_FLAGS={flags}",
        "-DCMAKE_EXE_LINKER_FLAGS=-fuse-ld=lld", "-DVALKEYXX_BUILD_TESTS=ON", "-DVALKEYXX_TEST_STRUCTURE=OFF",
        f"-DCMAKE_CXX_COMPILER_LAUNCHER={os.environ.get('VALKEYXX_COMPILER_LAUNCHER', '')}")
    run("cmake", "--build", str(BUILD), "-j", str(jobs), "--target", *sorted(programs))


def run(*command: str) -> None:
    log = BUILD.parent / "build.log"
    with log.open("w") as output:
        if subprocess.run(command, stdout=output, stderr=subprocess.STDOUT).returncode == 0:
            return
    lines = log.read_text().splitlines()
    errors = [line for line in lines if "error" in line.lower()]
    sys.exit("\n".join((errors or lines)[:40]) + f"\n\nFAILED: {shlex.join(command)}\nits output: {log}")


@dataclasses.dataclass(frozen=True)
class Outcome:
    failed: bool
    what: str
    seconds: float


def run_test(test: str, mutation: str, limit: float) -> Outcome:
    program, *arguments = shlex.split(test)
    environment = {**os.environ, "VALKEYXX_MUTATION": mutation, "GTEST_FAIL_FAST": "1"}
    began = time.monotonic()
    with subprocess.Popen([str(BUILD / "bin" / program), *arguments], cwd=BUILD, env=environment, text=True,
                          errors="replace", stdin=subprocess.DEVNULL, stdout=subprocess.PIPE,
                          stderr=subprocess.STDOUT, start_new_session=True) as process:
        try:
            output, _ = process.communicate(timeout=limit)
        except subprocess.TimeoutExpired:
            os.killpg(process.pid, signal.SIGKILL)
            process.communicate()
            return Outcome(True, f"no end within {limit:.0f} s", time.monotonic() - began)
    seconds = time.monotonic() - began
    # That notices no mutation, and without one it shows that the test is useless.
    if process.returncode == SKIPPED or "[==========] 0 tests from " in output:
        return Outcome(not mutation, "no test has run", seconds)
    return Outcome(process.returncode != 0, "" if process.returncode == 0 else failure_in(output), seconds)


def failure_in(output: str) -> str:
    """The test that failed or, if the program died, the one that ran; of a simulation, the promise that was broken."""
    failed = re.search(r"^\[  FAILED  \] ([^\s,]+)|^seed \d+: ([^:\n]+)", output, re.MULTILINE)
    if failed:
        return failed[1] or failed[2]
    running = re.findall(r"^\[ RUN      \] (\S+)", output, re.MULTILINE)
    return f"{running[-1]} (the program died)" if running else output.strip()[-90:]


def times_without_mutation(tests: set[str], jobs: int) -> dict[str, float]:
    """How long each test takes. Ends the program if one fails: it could not tell anything."""
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        outcomes = dict(zip(sorted(tests), pool.map(lambda test: run_test(test, "", 600), sorted(tests))))
    failed = [f"{test}: {outcome.what}" for test, outcome in outcomes.items() if outcome.failed]
    if failed:
        sys.exit("these tests fail without any mutation:\n" + "\n".join(failed))
    return {test: outcome.seconds for test, outcome in outcomes.items()}


def try_out(mutation: Mutation, times: dict[str, float]) -> str | None:
    """What has noticed it; None: nothing."""
    for test in mutation.tests:
        outcome = run_test(test, mutation.name, max(LEAST_TIME, 5 * times[test]))
        if outcome.failed:
            return f"{test.split()[0]}: {outcome.what}"
    return None


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("names", nargs="*", help="names or patterns of mutations; without any, all")
    parser.add_argument("--check", action="store_true", help="only check that the list fits the code")
    parser.add_argument("--unoptimized", action="store_true", help="build with Clang and without optimization")
    options = parser.parse_args()

    mutations = read_list()
    changed = mutated_files(mutations)
    if options.check:
        print(f"{len(mutations)} mutations fit the code")
        return 0
    chosen = [m for m in mutations if not options.names or any(fnmatch.fnmatch(m.name, n) for n in options.names)]
    if not chosen:
        sys.exit(f"{LIST.relative_to(ROOT)} has no mutation named {' or '.join(options.names)}")

    jobs = int(os.environ.get("JOBS") or os.cpu_count() or 1)
    copy_project(changed)
    tests = {test for m in chosen for test in m.tests}
    build({test.split()[0] for test in tests}, jobs, options.unoptimized)
    times = times_without_mutation(tests, jobs)

    survivors = []
    width = max(len(m.name) for m in chosen)
    with concurrent.futures.ThreadPoolExecutor(jobs) as pool:
        for m, noticed in zip(chosen, pool.map(lambda m: try_out(m, times), chosen)):
            print(f"{m.name:{width}}  {noticed or 'SURVIVED'}", flush=True)
            if noticed is None:
                survivors.append(m)
    for m in survivors:
        print(f"\n{m.name} survived: {m.why}\n  {m.file}\n  write a test that fails with it: "
              f"VALKEYXX_MUTATION={m.name} {(BUILD / 'bin').relative_to(ROOT)}/...")
    print(f"\n{len(chosen) - len(survivors)} of {len(chosen)} mutations were noticed")
    return 1 if survivors else 0


if __name__ == "__main__":
    sys.exit(main())
