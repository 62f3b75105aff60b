#!/usr/bin/env python3
"""What a script skips or repeats shows in a line of its own, and in the closing line."""
import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPTS = pathlib.Path(__file__).resolve().parents[1]


class Remarks(unittest.TestCase):
    """Runs a copy of the scripts, in which no server can be fetched."""

    def setUp(self):
        self.root = pathlib.Path(tempfile.mkdtemp())
        self.addCleanup(shutil.rmtree, self.root)
        shutil.copytree(SCRIPTS, self.root / "scripts")
        for name in ("debian_server", "debian_module", "conda_server"):
            self.write(f"scripts/servers/{name}.sh", "echo no network >&2; exit 1")
        for name in ("scripts/setup/setup.sh", "bin/cmake", "build/release/CTestTestfile.cmake"):
            self.write(name)

    def write(self, name, text=""):
        file = self.root / name
        file.parent.mkdir(parents=True, exist_ok=True)
        file.write_text(f"#!/bin/sh\n{text}\n" if text else "#!/bin/sh\n")
        file.chmod(0o755)

    def lines_of(self, steps):
        script = f'. scripts/test/testing.sh; times=$logs/times.txt; : >"$times"; {steps}; passed all'
        done = subprocess.run(["bash", "-euo", "pipefail", "-c", script], cwd=self.root, text=True, capture_output=True,
                              env={"PATH": f"{self.root}/bin:{os.environ['PATH']}", "HOME": str(self.root)})
        self.assertEqual(done.returncode, 0, done.stdout + done.stderr)
        return done.stdout.splitlines()

    def expect_remarks(self, steps, count, beginning="SKIPPED: "):
        lines = self.lines_of(steps)
        remarks = [line for line in lines if line.startswith(beginning)]
        self.assertEqual(len(remarks), count, lines)
        for remark in remarks:
            self.assertIn(remark.partition(" (")[0], lines[-1])
        return remarks

    def test_a_complete_run_has_none(self):
        self.write("scripts/servers/debian_server.sh", "echo folder")
        self.assertRegex(self.lines_of("use_newer_server; step one true")[-1], r"^all passed in \d+ min \d+ s$")

    def test_a_missing_newer_server_is_named_with_the_reason(self):
        self.assertIn("no network", self.expect_remarks("use_newer_server", 1)[0])

    def test_each_other_server_is_named_once_however_its_step_runs(self):
        for form in ("{}", "show=. {}", "beside {}; join"):
            self.expect_remarks(form.format("step others scripts/servers/other_servers.sh"), 4)

    def test_make_servers_names_a_missing_server(self):
        self.expect_remarks("step servers sh -c '! scripts/servers/servers.sh redis-8'", 1)

    def test_make_scaling_names_a_missing_server(self):
        self.write("build/release/bin/integration_cluster")
        self.expect_remarks("step scaling scripts/test/scaling.sh", 1)

    def runs_of_subject(self, body="true"):
        """How often a step about the folder `subject` has run, after one more attempt."""
        self.said = self.lines_of(f"git init -q; try() {{ echo >>runs; {body}; }}; unless_unchanged it try subject")
        return len((self.root / "runs").read_text())

    def test_a_step_is_skipped_and_named_until_its_subject_changes(self):
        self.write("subject/a")
        self.assertEqual(self.runs_of_subject(), 1)
        self.write("other/a")
        self.assertEqual(self.runs_of_subject(), 1)
        self.assertIn("SKIPPED: it, whose subject has not changed", self.said[-1])
        self.write("subject/a", "changed")
        self.assertEqual(self.runs_of_subject(), 2)
        self.write("subject/new")
        self.assertEqual(self.runs_of_subject(), 3)

    def test_a_step_that_has_failed_or_left_out_a_part_runs_again(self):
        self.write("subject/a")
        for runs in (1, 2):
            self.assertEqual(self.runs_of_subject("use_newer_server"), runs)
        self.assertRaises(AssertionError, self.runs_of_subject, "step it test -e mended")
        self.write("mended")
        self.assertEqual(self.runs_of_subject("step it test -e mended"), 4)

    def compatibility_step(self, git):
        self.write("bin/git", git)
        self.write("build/release/bin/valkeyxx")
        self.write("tests/compatibility/releases/list.txt", "0.1 abc")
        for name in ("program/interface.py", "api/check_api.py", "api/check_api_test.py"):
            self.write(f"tests/compatibility/{name}")
        return "step compatibility scripts/release/check_compatibility.sh"

    def test_a_shallow_clone_is_named(self):
        self.expect_remarks(self.compatibility_step('[ "$1" = rev-parse ] && echo true'), 1)

    def test_a_released_test_that_passes_at_its_second_attempt_is_named(self):
        self.write("build/compatibility/build/CTestTestfile.cmake", """
            add_test(steady true)
            add_test(fails sh -c "! mkdir failed")
            add_test(crashes sh -c "! mkdir crashed || kill -ABRT $$")""")
        step = self.compatibility_step('[ "$1" != archive ] || tar -c bin')
        remarks = self.expect_remarks(step, 2, "REPEATED: ")
        self.assertEqual(sorted(remark.split()[1] for remark in remarks), ["crashes", "fails"])


if __name__ == "__main__":
    unittest.main()
