#!/usr/bin/env python3
"""run_tests.py runs a test again exactly when its result could be another one."""
from __future__ import annotations

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = pathlib.Path(__file__).with_name("run_tests.py")


class ChangedTests(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.build = self.folder / "build"
        (self.build / "bin").mkdir(parents=True)
        self.settings = {"VALKEYXX_VERDICTS": str(self.folder / "kept"), "CI": ""}
        for name in ("one", "two", "tool"):
            self.write(name)
        tests = [f'add_test({name}.{number} "{self.build}/bin/{name}" "{number}")'
                 for name in ("one", "two") for number in (1, 2)]
        (self.build / "CTestTestfile.cmake").write_text("\n".join(tests), encoding="utf-8")

    def write(self, name: str, code: int = 0, comment: str = "") -> None:
        program = self.build / "bin" / name
        program.write_text(f"#!/bin/sh\n# {comment}\necho {name}.$1 >>{self.folder}/log\nexit {code}\n",
                           encoding="utf-8")
        program.chmod(0o755)

    def run_tests(self, *options: str) -> list[str]:
        """Returns the tests that run now, rather than being remembered."""
        log = self.folder / "log"
        log.write_text("", encoding="utf-8")
        self.done = subprocess.run([sys.executable, "-B", str(PROGRAM), str(self.build), "--no-tests=error", *options],
                                   capture_output=True, text=True, check=False, env={**os.environ, **self.settings})
        return sorted(log.read_text(encoding="utf-8").split())

    def test_programs_that_passed_are_remembered(self) -> None:
        self.assertEqual(self.run_tests(), ["one.1", "one.2", "two.1", "two.2"])
        self.assertEqual(self.run_tests(), [])
        self.assertEqual(self.done.returncode, 0)
        self.assertIn("4 tests passed before", self.done.stdout)

    def test_a_changed_program_runs_again_without_the_others(self) -> None:
        self.run_tests()
        self.write("two", comment="changed")
        self.assertEqual(self.run_tests(), ["two.1", "two.2"])

    def test_all_run_again_if_a_program_that_they_may_start_has_changed(self) -> None:
        self.run_tests()
        self.write("tool", comment="changed")
        self.assertEqual(len(self.run_tests()), 4)

    def test_a_failure_is_not_remembered(self) -> None:
        self.write("two", code=1)
        for _ in range(2):
            self.assertEqual(len(self.run_tests()), 4)
            self.assertNotEqual(self.done.returncode, 0)

    def test_other_settings_and_a_ci_service_run_everything(self) -> None:
        self.run_tests()
        self.settings["ASAN_OPTIONS"] = "malloc_context_size=1"
        self.assertEqual(len(self.run_tests()), 4)
        self.settings["CI"] = "true"
        self.assertEqual(len(self.run_tests()), 4)

    def test_all_run_again_with_another_server(self) -> None:
        server = self.folder / "valkey-server"
        self.settings["VALKEY_BIN_DIR"] = str(self.folder)
        for version in (1, 2):
            server.write_text(f"#!/bin/sh\necho {version}\n", encoding="utf-8")
            server.chmod(0o755)
            self.assertEqual(len(self.run_tests()), 4)
            self.assertEqual(self.run_tests(), [])

    def test_a_selection_without_tests_is_an_error(self) -> None:
        self.run_tests("-R", "nothing")
        self.assertNotEqual(self.done.returncode, 0)


if __name__ == "__main__":
    unittest.main()
