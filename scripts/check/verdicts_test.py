#!/usr/bin/env python3
"""verdicts.py runs a check again exactly when its answer could be another one.

    verdicts_test.py COMPILER
"""
from __future__ import annotations

import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

PROGRAM = pathlib.Path(__file__).with_name("verdicts.py")
COMPILER = ""


class Verdicts(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        self.kept = str(self.folder / "kept")
        self.write("included.hpp", "int good();\n")
        self.write("source.cpp", '#include "included.hpp"\nint x = good();\n')

    def write(self, name: str, text: str) -> None:
        (self.folder / name).write_text(text, encoding="utf-8")

    def runs(self, *options: str, command: str = "") -> bool:
        """Whether the check runs now, rather than being remembered."""
        log = self.folder / "log"
        log.unlink(missing_ok=True)
        self.code = subprocess.run(
            [sys.executable, "-B", str(PROGRAM), COMPILER, *options, str(self.folder / "source.cpp"), "--", "sh", "-c",
             f"echo ran >{log}; {command or 'true'}"],
            capture_output=True, check=False, env={**os.environ, "VALKEYXX_VERDICTS": self.kept}).returncode
        return log.exists()

    def test_a_clean_verdict_is_remembered(self) -> None:
        self.assertTrue(self.runs())
        self.assertFalse(self.runs())
        self.assertEqual(self.code, 0)

    def test_a_failure_is_not(self) -> None:
        for _ in range(2):
            self.assertTrue(self.runs(command="exit 3"))
            self.assertEqual(self.code, 3)

    def test_another_text_is_checked_also_in_an_included_file(self) -> None:
        self.runs()
        self.write("included.hpp", "long good();\n")
        self.assertTrue(self.runs())
        self.write("included.hpp", "int good();\n")
        self.assertFalse(self.runs())

    def test_other_options_are_checked(self) -> None:
        self.runs()
        self.assertTrue(self.runs("-DX=1"))

    def test_what_does_not_find_its_headers_is_checked_each_time(self) -> None:
        self.write("source.cpp", '#include "nowhere.hpp"\n')
        self.assertTrue(self.runs())
        self.assertTrue(self.runs())

    def test_an_empty_folder_name_switches_it_off(self) -> None:
        self.kept = ""
        self.assertTrue(self.runs())
        self.assertTrue(self.runs())

    def test_without_a_command_it_compiles(self) -> None:
        check = [sys.executable, "-B", str(PROGRAM), COMPILER, "-fsyntax-only", str(self.folder / "source.cpp")]
        environment = {**os.environ, "VALKEYXX_VERDICTS": self.kept}
        said = [subprocess.run(check, capture_output=True, text=True, check=True, env=environment).stdout
                for _ in range(2)]
        self.assertEqual(said[0], "")
        self.assertIn("passed before", said[1])
        self.write("source.cpp", "int x = y;\n")
        for _ in range(2):
            self.assertNotEqual(subprocess.run(check, capture_output=True, check=False, env=environment).returncode, 0)


if __name__ == "__main__":
    COMPILER = sys.argv[1]
    unittest.main(argv=sys.argv[:1])
