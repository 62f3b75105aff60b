#!/usr/bin/env python3
"""Tests that tidy.py sees each kind of file, in a small project with the real rules and the real clang-tidy."""
import json
import pathlib
import shutil
import subprocess
import sys
import tempfile
import unittest

import tidy

CLEAN = "const int good_name = 1;\n"
FAULT = "const int BadName = 1;\n"
NAMING = "error: invalid case style for variable 'BadName'"
THROWS_BEFORE_MAIN = "int count();\nconst int rows = count();\n"


class Tidy(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory(prefix="with space ")
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name).resolve()
        for name in ".clang-tidy", "tests/.clang-tidy", "scripts/check/tidy.py":
            self.write(name, (tidy.ROOT / name).read_text())
        self.write(".gitignore", "build/\n")
        self.exempt()
        self.commands = []
        subprocess.run(["git", "init", "--quiet"], cwd=self.root, check=True)

    def write(self, name, text):
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text)

    def exempt(self, *names):
        self.write("scripts/check/lint_exempt.txt", "".join(f"{name}\n" for name in names))

    def source(self, name, text):
        """A file that the build compiles."""
        self.write(name, text)
        self.commands.append({"file": str(self.root / name),
                              "command": f'c++ -std=c++20 -I"{self.root}/build/modules" -c "{self.root / name}"'})

    def expect(self, code, *texts, only=()):
        self.write("build/compile_commands.json", json.dumps(self.commands))
        run = subprocess.run([sys.executable, "-B", "scripts/check/tidy.py", "build", "--only", *only], cwd=self.root,
                             text=True, stdout=subprocess.PIPE, stderr=subprocess.STDOUT)
        self.assertEqual(run.returncode, code, run.stdout)
        for text in texts:
            self.assertIn(text, run.stdout)

    def test_fault_in_a_new_test_fails(self):
        self.source("tests/unit/new_test.cpp", FAULT)
        self.expect(1, f"tests/unit/new_test.cpp:1:11: {NAMING}")

    def test_fault_in_a_header_of_tests_fails(self):
        self.source("tests/unit/new_test.cpp", '#include "new.hpp"\n')
        self.write("tests/unit/new.hpp", CLEAN)
        self.expect(0, "2 of 2 files")
        self.write("tests/unit/new.hpp", FAULT)
        self.expect(1, f"tests/unit/new.hpp:1:11: {NAMING}")

    def test_paths_choose_the_files(self):
        self.source("src/one.cpp", CLEAN)
        self.source("cli/two.cpp", FAULT)
        self.expect(0, "1 of 1 files", only=["src"])
        self.expect(1, NAMING, only=["src", "cli/two"])
        self.expect(1, "begins with clj", only=["src", "clj"])

    def test_faults_in_exempt_files_pass(self):
        self.exempt("tests/old_test.cpp", "tests/old.hpp")
        self.source("tests/old_test.cpp", FAULT)
        self.write("tests/old.hpp", FAULT)
        self.source("tests/new_test.cpp", '#include "old.hpp"\n')
        self.expect(0, "1 of 1 files")

    def test_file_whose_path_ends_like_an_exempt_one_is_not_exempt(self):
        self.exempt("cli/main.cpp")
        self.source("cli/main.cpp", CLEAN)
        self.source("tests/cli/main.cpp", FAULT)
        self.expect(1, NAMING)

    def test_header_that_only_exempt_files_include_is_checked(self):
        self.exempt("tests/old_test.cpp")
        self.source("tests/old_test.cpp", '#include "new.hpp"\n')
        self.write("tests/new.hpp", FAULT)
        self.expect(1, NAMING)

    def test_header_that_nothing_includes_is_checked(self):
        self.write("build/modules/io/chosen_system.hpp", "")
        self.write("src/new.hpp", f'#include "chosen_system.hpp"\n{FAULT}')
        self.expect(1, NAMING)

    def test_header_behind_a_symbolic_link_is_checked(self):
        self.source("src/io/stream.cpp", '#include "linked/stream.hpp"\n')
        self.write("src/io/stream.hpp", FAULT)
        (self.root / "build/modules").mkdir(parents=True)
        (self.root / "build/modules/linked").symlink_to(self.root / "src/io")
        self.expect(1, NAMING)

    def test_only_tests_have_the_rules_for_tests(self):
        self.source("tests/new_test.cpp", THROWS_BEFORE_MAIN)
        self.expect(0)
        self.write("src/table.hpp", THROWS_BEFORE_MAIN)
        self.source("tests/table_test.cpp", '#include "../src/table.hpp"\n')
        self.expect(1, "src/table.hpp:2:11: error: initialization of 'rows'")

    def test_source_in_no_build_fails(self):
        self.write("src/forgotten.cpp", CLEAN)
        self.expect(1, "no build compiles these files", "src/forgotten.cpp")

    def test_sources_outside_the_builds_are_checked_or_named(self):
        self.write("tests/compile/consumer/user.cpp", FAULT)
        self.write("tests/compile/wrong_guesses.cpp", f"{FAULT}static_assert(false);\n")
        self.write("src/io/system/windows/files.cpp", "#include <windows.h>\n")
        self.expect(1, f"user.cpp:1:11: {NAMING}", f"wrong_guesses.cpp:1:11: {NAMING}",
                    "the headers of Windows:\n    src/io/system/windows/files.cpp")

    def test_files_whose_names_collide_are_checked_apart(self):
        self.source("src/one.cpp", CLEAN)
        self.source("src/two.cpp", CLEAN)
        self.expect(0, "since names collide")
        self.write("src/one.cpp", CLEAN + FAULT)
        self.write("src/two.cpp", CLEAN + FAULT)
        self.expect(1, f"one.cpp:2:11: {NAMING}", f"two.cpp:2:11: {NAMING}")

    def test_file_that_does_not_compile_fails(self):
        self.source("src/one.cpp", CLEAN)
        self.source("src/two.cpp", "unknown_type x;\n")
        self.expect(1, "unknown type name")
        self.write("src/two.cpp", '#include "missing.hpp"\n')
        self.expect(1, "'missing.hpp' file not found")

    def test_rules_that_cannot_be_read_fail(self):
        self.source("src/one.cpp", CLEAN)
        self.write(".clang-tidy", "Chekcs: '*'\n")
        self.expect(1, "unknown key 'Chekcs'")


if __name__ == "__main__":
    if not shutil.which(tidy.TOOL):
        sys.exit(f"{tidy.TOOL} is not installed: run scripts/setup/setup.sh check")
    unittest.main()
