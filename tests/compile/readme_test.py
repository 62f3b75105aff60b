#!/usr/bin/env python3
"""Runs the programs of README.md by the steps of README.md, with an installed valkeyxx.

    readme_test.py --build BUILD  --work FOLDER --failover PROGRAM     installs BUILD in FOLDER first
    readme_test.py --prefix PREFIX --work FOLDER --failover PROGRAM    uses an installation that exists

PROGRAM is the built examples/17_failover.cpp. The files and commands come from the README itself. The test departs from
it in two ways: it does not build the library again, and the playground chooses free ports.
"""
from __future__ import annotations

import argparse
import os
import pathlib
import re
import shlex
import shutil
import signal
import subprocess
import tempfile
import unittest

ROOT = pathlib.Path(__file__).resolve().parents[2]
README = (ROOT / "README.md").read_text(encoding="utf-8")
LIMIT = 300  # seconds for a step; a passing test never reaches it
OPTIONS = argparse.Namespace()


def block(language: str, containing: str) -> str:
    """The one block of the README in this language that has this text."""
    blocks: list[str] = re.findall(rf"^```{language}\n(.*?)^```$", README, re.MULTILINE | re.DOTALL)
    found = [code for code in blocks if containing in code]
    assert len(found) == 1, f"README.md has {len(found)} blocks of {language} with '{containing}'"
    return found[0]


def only_match(pattern: str, text: str) -> str:
    found: list[str] = re.findall(pattern, text)
    assert len(found) == 1, f"'{pattern}' is {len(found)} times in:\n{text}"
    return found[0]


def installation() -> pathlib.Path:
    prefix: pathlib.Path | None = OPTIONS.prefix
    if prefix is None:
        prefix = OPTIONS.work / "installed"
        shutil.rmtree(prefix, ignore_errors=True)  # a file that is no longer installed must not be found
        subprocess.run(["cmake", "--install", OPTIONS.build, "--prefix", prefix], check=True, timeout=LIMIT,
                       stdout=subprocess.DEVNULL)
    return prefix.resolve()


def environment_with(prefix: pathlib.Path) -> dict[str, str]:
    """Lets the commands find the installation, as they find one in /usr/local."""
    def in_front(name: str, folder: pathlib.Path) -> str:
        return os.pathsep.join(filter(None, [str(folder), os.environ.get(name)]))

    libraries = next(prefix.rglob("valkeyxx.pc")).parents[1]
    return dict(os.environ, PATH=in_front("PATH", prefix / "bin"),
                CMAKE_PREFIX_PATH=in_front("CMAKE_PREFIX_PATH", prefix),
                LD_LIBRARY_PATH=in_front("LD_LIBRARY_PATH", libraries),
                CMAKE_CXX_COMPILER_LAUNCHER=os.environ.get("VALKEYXX_COMPILER_LAUNCHER", ""))


def end(process: subprocess.Popen[str]) -> None:
    """Ends a playground that a failed test has left running."""
    process.terminate()
    try:
        process.communicate(timeout=60)
    except subprocess.TimeoutExpired:
        os.killpg(process.pid, signal.SIGKILL)
        process.communicate()


class Readme(unittest.TestCase):
    def setUp(self) -> None:
        self.environment = environment_with(installation())
        # The same folder in each run, for the sake of ccache.
        self.project: pathlib.Path = OPTIONS.work / "project"
        shutil.rmtree(self.project, ignore_errors=True)
        self.project.mkdir(parents=True)
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.servers_folder = pathlib.Path(folder.name)

    def output_of(self, line: str) -> str:
        done = subprocess.run(["sh", "-c", line], cwd=self.project, env=self.environment, timeout=LIMIT, text=True,
                              stdin=subprocess.DEVNULL, capture_output=True, check=False)
        self.assertEqual(done.returncode, 0, f"{line}\n{done.stdout}{done.stderr}")
        return done.stdout

    def start(self, words: list[str]) -> tuple[subprocess.Popen[str], str]:
        """Returns the playground when it is ready, and its URL."""
        playground = subprocess.Popen(words, env=dict(self.environment, TMPDIR=str(self.servers_folder)), text=True,
                                      stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, start_new_session=True)
        self.addCleanup(end, playground)
        assert playground.stdout
        return playground, only_match(r"^URL (valkey://\S+)\n", playground.stdout.readline())

    def test_programs_print_what_it_says_on_its_playground(self) -> None:
        program = block("cpp", "int main(")
        (self.project / "main.cpp").write_text(program, encoding="utf-8")
        (self.project / "CMakeLists.txt").write_text(block("cmake", "find_package"), encoding="utf-8")
        *build_lines, run_line = block("sh", "# prints: ").splitlines()
        for line in build_lines:
            self.output_of(line)

        words = shlex.split(block("sh", "valkeyxx playground"), comments=True)
        at = words.index("--port")
        url_of_readme = f"valkey://127.0.0.1:{words[at + 1]}"
        self.assertIn(f'"{url_of_readme}"', program)
        self.assertIn(url_of_readme, shlex.split(run_line, comments=True))
        playground, url = self.start(words[:at] + words[at + 2:])

        first_node = url.split(",")[0]
        self.assertEqual(self.output_of(run_line.replace(url_of_readme, first_node)),
                         only_match(r"# prints: (.+)", run_line) + "\n")
        # Its writes wait for replicas. tests/integration/examples/recipes_test.cpp kills a primary meanwhile.
        balance = only_match(r"// (\d+), and no deposit is missing",
                             (ROOT / "examples/17_failover.cpp").read_text(encoding="utf-8"))
        self.assertEqual(self.output_of(shlex.join([str(OPTIONS.failover.resolve()), first_node])),
                         f"balance: {balance}\n")

        playground.send_signal(signal.SIGINT)
        self.assertEqual(playground.wait(timeout=LIMIT), 0)
        self.assertEqual(list(self.servers_folder.iterdir()), [])


if __name__ == "__main__":
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    source = parser.add_mutually_exclusive_group(required=True)
    source.add_argument("--build", type=pathlib.Path)
    source.add_argument("--prefix", type=pathlib.Path)
    parser.add_argument("--work", type=pathlib.Path, required=True)
    parser.add_argument("--failover", type=pathlib.Path, required=True)
    parser.parse_args(namespace=OPTIONS)
    unittest.main(argv=[parser.prog])
