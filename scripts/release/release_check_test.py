#!/usr/bin/env python3
"""Tests release_check.py in a repository of its own, with short commands as its checks."""
import os
import pathlib
import subprocess
import sys
import tempfile
import unittest

HERE = pathlib.Path(__file__).resolve().parent


class ReleaseCheck(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.outside = pathlib.Path(folder.name)
        self.repository = self.outside / "repository"
        subprocess.run(["git", "init", "-q", self.repository], check=True)
        self.commit()

    def commit(self):
        subprocess.run(["git", "-c", "user.name=test", "-c", "user.email=test@example.org", "commit", "-q",
                        "--no-gpg-sign", "--allow-empty", "-m", "change"], cwd=self.repository, check=True)

    def run_checks(self, *arguments, **scripts):
        """Returns the exit code and the names of the checks that ran. self.said is the output."""
        ran = self.outside / "ran"
        ran.write_text("")
        checks = {name: ["sh", "-c", f"echo {name} >>../ran; {script}"] for name, script in scripts.items()}
        program = f"from release_check import *; sys.exit(main({checks}, Results(pathlib.Path('../results'))))"
        done = subprocess.run([sys.executable, "-B", "-c", program, *arguments], cwd=self.repository, text=True,
                              env=os.environ | {"PYTHONPATH": str(HERE), "ROUNDS": "1"}, stdout=subprocess.PIPE,
                              stderr=subprocess.STDOUT, timeout=60, check=False)
        self.said = done.stdout
        return done.returncode, ran.read_text().split()

    def test_a_failure_does_not_stop_the_others(self):
        self.assertEqual(self.run_checks(a="false", b="true", c="echo 'SKIPPED: no server'; exit 77"),
                         (1, ["a", "b", "c"]))
        self.assertRegex(self.said, r"a +failed .*results/a-failed-.*log\nb +passed .*\nc +not run .*no server\n")
        self.assertTrue(self.said.endswith("1 passed, 1 failed, 1 not run\n"))

    def test_an_interruption_ends_the_check_and_the_next_run_goes_on_there(self):
        self.assertEqual(self.run_checks(a="true", b="kill $PPID; exec sleep 600", c="true"), (130, ["a", "b"]))
        self.assertIn("1 passed, 0 failed, 2 not run", self.said)
        self.assertEqual(self.run_checks(a="true", b="true", c="true"), (0, ["b", "c"]))

    def test_a_check_that_leaves_out_a_part_has_not_passed(self):
        self.assertEqual(self.run_checks(a="echo 'SKIPPED: no server'"), (1, ["a"]))

    def test_going_on_does_not_erase_a_failure(self):
        self.run_checks(a="echo seed 17; false")
        self.assertEqual(self.run_checks(a="true"), (1, []))
        self.assertEqual(self.run_checks("--retry", a="true"), (0, ["a"]))
        self.assertIn("only at attempt 2", self.said)
        self.assertEqual([log.read_text() for log in self.outside.glob("results/a-failed-*")], ["seed 17\n"])

    def test_a_pass_on_another_commit_is_repeated_last(self):
        self.run_checks(a="true", b="false")
        self.commit()
        self.assertEqual(self.run_checks("--table", "a", a="true", b="true"), (1, []))
        self.assertIn("1 passed (1 of them on other code than this)", self.said)
        self.assertEqual(self.run_checks(a="true", b="true"), (0, ["b", "a"]))

    def test_files_that_differ_from_the_commit_get_no_pass(self):
        self.assertEqual(self.run_checks(a="touch new"), (1, ["a"]))
        self.assertIn("the files changed", self.said)
        self.assertEqual(self.run_checks(a="true"), (2, []))

    def test_a_damaged_result_is_no_pass(self):
        self.run_checks(a="true")
        (self.outside / "results/a.json").write_text('{"verdict": "passed"')
        self.assertEqual(self.run_checks(a="true"), (0, ["a"]))

    def test_patterns_choose_checks_and_the_table_has_all(self):
        self.assertEqual(self.run_checks("a*", a1="true", a2="true", b="true"), (0, ["a1", "a2"]))
        self.assertIn("2 passed, 0 failed, 1 not run", self.said)
        self.assertEqual(self.run_checks("a1", "c", a1="true"), (2, []))

    def test_variables_cannot_shorten_a_check(self):
        self.assertEqual(self.run_checks(a='test -z "$ROUNDS"'), (0, ["a"]))


if __name__ == "__main__":
    unittest.main()
