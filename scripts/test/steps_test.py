#!/usr/bin/env python3
"""What a script skips shows in a line of its own, and in the closing line."""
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

    def expect_remarks(self, steps, count):
        lines = self.lines_of(steps)
        remarks = [line for line in lines if line.startswith("SKIPPED: ")]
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

    def test_the_times_of_the_steps_are_added_up(self):
        lines = self.lines_of("printf '  one 1.5 s\\n  two: build 20.2 s\\n' >>$times; use_newer_server")
        self.assertEqual(lines[-3].split(), ["sum", "21.7", "s"])

    def test_make_long_refuses_an_unknown_part(self):
        done = subprocess.run(["scripts/test/long.sh", "asan", "tsn"], cwd=self.root, text=True, capture_output=True)
        self.assertEqual((done.returncode, done.stdout), (2, ""))
        self.assertIn("no part named tsn", done.stderr)


if __name__ == "__main__":
    unittest.main()
