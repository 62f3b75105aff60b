#!/usr/bin/env python3
"""quick.py says what is missing when it cannot find out what has changed."""
from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

PROGRAM = pathlib.Path(__file__).with_name("quick.py")


class MissingCommits(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.folder = pathlib.Path(folder.name)
        (self.folder / "scripts/test").mkdir(parents=True)
        shutil.copy(PROGRAM, self.folder / "scripts/test")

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
