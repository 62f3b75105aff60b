#!/usr/bin/env python3
"""setup.sh names what a machine lacks, and demo.sh builds with what it has. The machine is a folder with mock tools.

The variable TEST_BASH may name another bash, such as version 3.2.
"""
from __future__ import annotations

import os
import pathlib
import shutil
import subprocess
import tempfile
import unittest

SCRIPTS = pathlib.Path(__file__).resolve().parents[1]
REAL_TOOLS = ("awk", "cat", "dirname", "env", "getconf", "grep", "mkdir", "rm", "sed", "tee", "tr")
HEADERS = ("boost/url.hpp", "openssl/provider.h", "CLI/CLI.hpp", "nlohmann/json.hpp")
GCC_12 = "echo __clang_major__ 12"


class Machine(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        self.calls = self.write("calls", "")
        self.bin = self.root / "usr/bin"
        self.bin.mkdir(parents=True)
        (self.bin / "bash").symlink_to(os.environ.get("TEST_BASH") or str(shutil.which("bash")))
        for name in REAL_TOOLS:
            (self.bin / name).symlink_to(str(shutil.which(name)))
        for name in ("setup/setup.sh", "setup/prefixes.sh", "steps.sh", "test/demo.sh"):
            shutil.copy(SCRIPTS / name, self.write(f"project/scripts/{name}"))

    def write(self, name: str, text: str = "") -> pathlib.Path:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        return path

    def mock(self, name: str, script: str = "", folder: str = "usr/bin") -> None:
        self.write(f"{folder}/{name}", f'#!/bin/sh\necho "{name} $*" >>{self.calls}\n{script}\n').chmod(0o755)

    def meet_needs_of_demo(self, prefix: str = "usr", compiler: str = "g++") -> None:
        for name, script in ((compiler, GCC_12), ("cmake", "echo cmake version 4.0.1"), ("ninja", ""),
                             ("valkey-server", "echo Valkey server v=8.1.0 sha=0")):
            self.mock(name, script, f"{prefix}/bin")
        for header in HEADERS:
            self.write(f"{prefix}/include/{header}")

    def be_debian_12(self, install: str) -> None:
        self.write("etc/os-release", "VERSION_CODENAME=bookworm\n")
        self.mock("sudo", '[ "$1" = -n ] || exec "$@"')
        self.mock("apt-get", f'[ "$1" != install ] || {{ {install}; }}')

    def run_script(self, name: str, *words: str, **variables: str) -> tuple[int, str]:
        done = subprocess.run([self.root / "project/scripts" / name, *words], text=True, timeout=60,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={"PATH": str(self.bin), "VALKEYXX_SYSTEM_ROOT": str(self.root), **variables})
        return done.returncode, done.stdout

    def refusal(self, profile: str = "demo") -> str:
        code, said = self.run_script("setup/setup.sh", profile)
        self.assertEqual(code, 1, said)
        return said

    def test_each_package_manager_gets_its_own_names_and_is_not_run(self) -> None:
        for manager, line in (
            ("apt-get", "apt-get install g++ cmake ninja-build libboost-dev libssl-dev libcli11-dev"),
            ("dnf", "dnf install gcc-c++ cmake ninja-build boost-devel openssl-devel cli11-devel json-devel valkey\n"),
            ("apk", "apk add g++ cmake samurai boost-dev openssl-dev cli11-dev nlohmann-json valkey valkey-cli\n"),
            ("brew", "brew install llvm cmake ninja boost openssl@3 cli11 nlohmann-json valkey\n"),
        ):
            self.mock(manager)
            self.assertIn(line, self.refusal())
            (self.bin / manager).unlink()
        self.assertIn("what Debian 12 calls g++ cmake ninja-build libboost1.81-dev", self.refusal())
        self.assertEqual(self.calls.read_text(), "")

    def test_what_has_no_package_is_named_too(self) -> None:
        self.mock("dnf")
        self.assertIn("dnf install qemu-user wine llvm\n"
                      "    from another source, what Debian 12 calls g++-aarch64-linux-gnu",
                      self.refusal("platforms"))

    def test_other_prefixes_and_other_names_of_the_compiler_meet_the_needs(self) -> None:
        self.meet_needs_of_demo("my tools", compiler="g++-13")
        self.assertEqual(self.run_script("setup/setup.sh", "--check", "demo"), (1, ""))
        self.assertEqual(self.run_script("setup/setup.sh", "demo", CMAKE_PREFIX_PATH=f"/none:{self.root}/my tools"),
                         (0, ""))
        self.meet_needs_of_demo("opt/homebrew")
        self.assertEqual(self.run_script("setup/setup.sh", "demo"), (0, ""))
        self.assertEqual(self.run_script("setup/setup.sh", "--check", "demo"), (0, ""))

    def test_boost_may_be_an_unpacked_release(self) -> None:
        self.meet_needs_of_demo()
        (self.root / "usr/include/boost/url.hpp").unlink()
        self.assertIn("set BOOST_ROOT", self.refusal())
        self.write("release/boost/url.hpp")
        self.assertEqual(self.run_script("setup/setup.sh", "demo", BOOST_ROOT=f"{self.root}/release"), (0, ""))

    def test_old_versions_count_as_missing(self) -> None:
        for name, script, hint in (("g++", "echo __clang_major__ 10", "GCC 11"), ("g++", "echo 15 4", "Clang 16"),
                                   ("cmake", "echo cmake version 3.22.1", "3.25"),
                                   ("valkey-server", "echo Valkey server v=7.2.5", "version 8")):
            self.meet_needs_of_demo()
            self.mock(name, script)
            self.assertIn(hint, self.refusal())

    def test_debian_12_installs_what_is_missing_and_what_is_nice_to_have(self) -> None:
        self.meet_needs_of_demo()
        header = self.root / "usr/include/CLI/CLI.hpp"
        header.unlink()
        self.be_debian_12(install=f": >{header}")
        self.assertEqual(self.run_script("setup/setup.sh", "demo")[0], 0)
        self.assertRegex(self.calls.read_text(), "apt-get install .* lld libcli11-dev libedit-dev\n")

    def test_a_failed_installation_only_matters_for_what_is_needed(self) -> None:
        self.meet_needs_of_demo()
        self.be_debian_12(install="exit 100")
        self.assertEqual(self.run_script("setup/setup.sh", "demo")[0], 0)
        (self.bin / "ninja").unlink()
        self.assertIn("apt-get could not (see build/logs/setup.log):\n    apt-get install ninja-build\n",
                      self.refusal())

    def test_the_demo_needs_neither_gcc_nor_lld_nor_nproc(self) -> None:
        self.meet_needs_of_demo(compiler="clang++")
        self.mock("clang++", "echo 17 4")
        self.mock("valkeyxx_demo", folder="project/build/demo/bin")
        code, said = self.run_script("test/demo.sh")
        self.assertEqual(code, 0, said)
        self.assertRegex(self.calls.read_text(),
                         r"-DCMAKE_CXX_COMPILER=clang\+\+ .*\ncmake --build build/demo -j \d+ .*\nvalkeyxx_demo")


if __name__ == "__main__":
    unittest.main()
