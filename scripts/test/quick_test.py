#!/usr/bin/env python3
"""quick.py chooses the tests for a change, and says what is missing when it cannot find out what has changed."""
from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import quick_choice
from quick_choice import ROOT, Entry

PROGRAM = pathlib.Path(__file__).with_name("quick.py")
BUILD = pathlib.Path("/build")


def of_program(name: str, program: str) -> Entry:
    return Entry(name, (str(BUILD / "bin" / program),))


def of_script(name: str, script: str) -> Entry:
    return Entry(name, ("python3", str(ROOT / script)))


ENTRIES = [
    of_program("unit.base", "unit_base"),
    of_program("integration.client_test", "integration_client"),
    of_program("integration.cache_news_test", "integration_cache"),
    of_program("integration.commands", "integration_commands"),
    of_program("integration.lock_faults_test", "integration_patterns"),
    of_program("integration.recipes_test", "integration_examples"),
    of_script("structure.docs", "scripts/check/check_docs.py"),
    of_script("structure.docs_check_works", "scripts/check/check_docs_test.py"),
    of_script("packaging.readme", "tests/compile/readme_test.py"),
]


class Choice(unittest.TestCase):
    def chosen(self, *files: str) -> list[str]:
        return [entry.name for entry in quick_choice.concerned_by(list(files), ENTRIES)]

    def test_all_rules_that_fit_count(self) -> None:
        self.assertEqual(self.chosen("src/features/caching/cache_rules.cpp"),
                         ["unit.base", "integration.client_test", "integration.cache_news_test"])
        self.assertEqual(self.chosen("examples/recipes/chat.cpp"), ["integration.recipes_test", "structure.docs"])

    def test_script_concerns_the_tests_that_run_it_and_its_own(self) -> None:
        self.assertEqual(self.chosen("scripts/check/check_docs.py"), ["structure.docs", "structure.docs_check_works"])

    def test_test_file_concerns_only_itself(self) -> None:
        self.assertEqual(self.chosen("tests/integration/client/client_test.cpp"), ["integration.client_test"])
        self.assertEqual(self.chosen("tests/integration/commands/commands_geo_test.cpp"), ["integration.commands"])

    def test_fixture_concerns_the_tests_that_include_it(self) -> None:
        self.assertEqual(self.chosen("tests/integration/commands/commands_world.hpp"), ["integration.commands"])
        self.assertIn("integration.commands", self.chosen("tests/support/features.cpp"))

    def test_other_file_concerns_nothing(self) -> None:
        self.assertEqual(self.chosen("LICENSE"), [])

    def test_programs_are_built_and_what_scripts_need(self) -> None:
        self.assertEqual(quick_choice.targets_for(ENTRIES[-4:], BUILD),
                         ["bin/integration_examples", "example_17_failover", "valkeyxx_cli"])

    def test_check_names_what_does_not_fit(self) -> None:
        entries = [*ENTRIES, of_program("integration.new_test", "integration_new")]
        problems = quick_choice.problems_with(entries, ["src/features/caching/a.cpp", "tests/unit/base/a_test.cpp"])
        self.assertIn("no change to what it tests selects integration.new_test", problems)
        self.assertNotIn("no change to what it tests selects integration.cache_news_test", problems)
        self.assertIn("no test or program is named integration_tls", problems)
        self.assertIn("no path begins with demo/", problems)


class MissingCommits(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / "scripts/test").mkdir(parents=True)
        for file in (PROGRAM, quick_choice.__file__):
            shutil.copy(file, self.folder / "scripts/test")

    def git(self, *words: str) -> None:
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@localhost", *words], cwd=self.folder,
                       check=True, capture_output=True)

    def refusal(self, *words: str) -> str:
        done = subprocess.run([sys.executable, "-B", "scripts/test/quick.py", *words], cwd=self.folder,
                              capture_output=True, text=True, check=False,
                              env={**os.environ, "LC_ALL": "C", "GIT_CEILING_DIRECTORIES": str(self.folder.parent)})
        self.assertEqual(done.returncode, 1)
        self.assertTrue(done.stderr.startswith("make quick: "), done.stderr)
        self.assertNotIn("Traceback", done.stderr)
        return done.stderr

    def test_clone_with_one_commit(self) -> None:
        self.git("init", "--quiet")
        self.git("add", ".")
        self.git("commit", "--quiet", "--message", "Begin")
        self.assertIn("git fetch --deepen=1", self.refusal())
        self.assertIn("nowhere", self.refusal("nowhere"))

    def test_folder_without_a_repository(self) -> None:
        self.assertIn("not a git repository", self.refusal())


if __name__ == "__main__":
    unittest.main()
