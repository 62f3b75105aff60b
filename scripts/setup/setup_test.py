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
GCC_16 = "echo __clang_major__ 16"
# Each file in the folder `suites` has a package and its version on each line. The first one of a name is apt's choice.
APT_CACHE = """cat "$VALKEYXX_SYSTEM_ROOT"/suites/* | awk -v words="$*" '
    words == "pkgnames" {print $1}
    words == "show " $1 || (words == "show --no-all-versions " $1 && !seen++) {
        print "Package: " $1; print "Version: " $2}'"""
EVERYWHERE = ("ninja-build 1, lld 1, libssl-dev 3, libcli11-dev 2, libedit-dev 3, nlohmann-json3-dev 3, "
              "clang-24 1:24.1, libc++-24-dev 1:24.1, libc++abi-24-dev 1:24.1, libc++-dev 1, libc++abi-dev 1, ")
OLD = (EVERYWHERE + "libboost-dev 1.74.0.3, libboost1.74-dev 1.74, libboost1.81-dev 1.81, libboost1.83-dev 1.83, "
       "g++ 4:12, cmake 3.25.1-1, clang 1:14.0-55, clang-16 1:16, clang-22 1:22, libc++-22-dev 1:22, "
       "libc++abi-22-dev 1:22, libclang-rt-22-dev 1:22")
NEW = (EVERYWHERE + "libboost-dev 1.83.0.2+b2, libboost1.88-dev 1.88, g++ 4:16.1.0-3, g++-16 16.2.0, cmake 4.4.5-1, "
       "clang 1:24.0-63, clang-23 1:23, valkey-tools 8.1.1")


class Machine(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = pathlib.Path(folder.name)
        self.calls = self.write("calls", "")
        self.sources = self.root / "etc/apt/sources.list.d/any-backports.sources"
        self.bin = self.root / "usr/bin"
        self.bin.mkdir(parents=True)
        (self.bin / "bash").symlink_to(os.environ.get("TEST_BASH") or str(shutil.which("bash")))
        for name in REAL_TOOLS:
            (self.bin / name).symlink_to(str(shutil.which(name)))
        for name in ("setup/setup.sh", "setup/prefixes.sh", "setup/private_apt.sh", "steps.sh", "test/demo.sh"):
            shutil.copy(SCRIPTS / name, self.write(f"project/scripts/{name}"))

    def write(self, name: str, text: str = "") -> pathlib.Path:
        path = self.root / name
        path.parent.mkdir(parents=True, exist_ok=True)
        path.write_text(text, encoding="utf-8")
        return path

    def mock(self, name: str, script: str = "", folder: str = "usr/bin") -> None:
        self.write(f"{folder}/{name}", f'#!/bin/sh\necho "{name} $*" >>{self.calls}\n{script}\n').chmod(0o755)

    def meet_needs_of_demo(self, prefix: str = "usr", compiler: str = "g++") -> None:
        for name, script in ((compiler, GCC_16), ("cmake", "echo cmake version 4.4.0"), ("ninja", ""),
                             ("valkey-server", "echo Valkey server v=8.1.0 sha=0")):
            self.mock(name, script, f"{prefix}/bin")
        for header in HEADERS:
            self.write(f"{prefix}/include/{header}")

    def have_apt(self, release: str, backports: str = "", install: str = ":", label: str = "Debian") -> None:
        """It offers the backports once their source is added and the lists are updated."""
        self.write("suites/1", release.replace(", ", "\n") + "\n")
        self.write("backports", backports)
        self.write("removed")
        self.sources.parent.mkdir(parents=True, exist_ok=True)
        self.mock("sudo", '[ "$1" = -n ] || exec "$@"')
        self.mock("apt-cache", APT_CACHE)
        self.mock("apt-get", f"""case $1 in
            indextargets) printf '%s\\n' '{label}|any-updates|file:/updates' '{label}|any|file:/mirror' ;;
            update) [ ! -f {self.sources} ] || cat {self.root}/backports >{self.root}/suites/2 ;;
            install) {install} ;;
            --simulate) cat {self.root}/removed ;;
            esac""")

    def installed_for(self, profile: str) -> str:
        """What apt is asked for, with a blank at each end. Since it installs nothing, the script then gives up."""
        self.calls.write_text("")
        self.refusal(profile)
        line, = (line for line in self.calls.read_text().splitlines() if line.startswith("apt-get install"))
        return line.partition("Timeout=120")[2] + " "

    def run_script(self, name: str, *words: str, **variables: str) -> tuple[int, str]:
        done = subprocess.run([self.root / "project/scripts" / name, *words], text=True, timeout=60,
                              stdin=subprocess.DEVNULL, stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env={"PATH": str(self.bin), "VALKEYXX_SYSTEM_ROOT": str(self.root), **variables})
        return done.returncode, done.stdout

    def refusal(self, profile: str = "demo") -> str:
        code, said = self.run_script("setup/setup.sh", profile)
        self.assertEqual(code, 1, said)
        return said

    def test_each_other_package_manager_gets_its_own_names_and_is_not_run(self) -> None:
        for manager, line in (
            ("dnf", "dnf install gcc-c++ cmake ninja-build boost-devel openssl-devel cli11-devel json-devel valkey\n"),
            ("apk", "apk add g++ cmake samurai boost-dev openssl-dev cli11-dev nlohmann-json valkey valkey-cli\n"),
            ("brew", "brew install llvm cmake ninja boost openssl@3 cli11 nlohmann-json valkey\n"),
        ):
            self.mock(manager)
            self.assertIn(line, self.refusal())
            (self.bin / manager).unlink()
        self.assertIn("what Debian calls g++ cmake ninja-build libboost-dev", self.refusal())
        self.assertEqual(self.calls.read_text(), "")

    def test_what_has_no_package_is_named_too(self) -> None:
        self.mock("dnf")
        self.assertIn("dnf install git doxygen\n    from another source, what Debian calls mkdocs-material\n",
                      self.refusal("docs"))

    def test_other_prefixes_and_other_names_of_the_compiler_meet_the_needs(self) -> None:
        self.meet_needs_of_demo("my tools", compiler="g++-17")
        self.assertEqual(self.run_script("setup/setup.sh", "--check", "demo"), (1, ""))
        self.assertEqual(self.run_script("setup/setup.sh", "demo", CMAKE_PREFIX_PATH=f"/none:{self.root}/my tools"),
                         (0, ""))
        self.meet_needs_of_demo("opt/homebrew")
        self.assertEqual(self.run_script("setup/setup.sh", "demo"), (0, ""))
        self.assertEqual(self.run_script("setup/setup.sh", "--check", "demo"), (0, ""))

    def test_apt_may_replace_a_library_that_it_has_installed_by_itself_and_remove_nothing_else(self) -> None:
        self.have_apt(NEW)
        self.mock("apt-mark", '[ "$2" = libchosen1 ] || echo "$2"')
        self.write("removed", "Remv libc++1-14 [1:14]\nInst libc++1-22 (1:22)\n")
        self.assertIn(" libc++-dev ", self.installed_for("test"))
        for name in ("libchosen1", "libboost1.74-dev", "program"):
            self.calls.write_text("")
            self.write("removed", f"Remv libc++1-14 [1:14]\nRemv {name} [1]\n")
            self.assertIn(f"since apt-get would remove {name}:", self.refusal("test"))
            self.assertNotIn("apt-get install", self.calls.read_text())

    def test_boost_may_be_an_unpacked_release(self) -> None:
        self.meet_needs_of_demo()
        (self.root / "usr/include/boost/url.hpp").unlink()
        self.assertIn("set BOOST_ROOT", self.refusal())
        self.write("release/boost/url.hpp")
        self.assertEqual(self.run_script("setup/setup.sh", "demo", BOOST_ROOT=f"{self.root}/release"), (0, ""))

    def test_old_versions_count_as_missing(self) -> None:
        for name, script, hint in (("g++", "echo __clang_major__ 15", "GCC 16"), ("g++", "echo 21 4", "Clang 22"),
                                   ("cmake", "echo cmake version 4.3.4", "4.4"),
                                   ("valkey-server", "echo Valkey server v=7.2.5", "version 8")):
            self.meet_needs_of_demo()
            self.mock(name, script)
            self.assertIn(hint, self.refusal())

    def test_apt_installs_what_is_missing_and_what_is_nice_to_have(self) -> None:
        self.meet_needs_of_demo()
        header = self.root / "usr/include/CLI/CLI.hpp"
        header.unlink()
        self.have_apt(NEW, install=f": >{header}")
        self.assertEqual(self.run_script("setup/setup.sh", "demo")[0], 0)
        self.assertRegex(self.calls.read_text(), "apt-get install .* lld libcli11-dev libedit-dev\n")

    def test_a_failed_installation_only_matters_for_what_is_needed(self) -> None:
        self.meet_needs_of_demo()
        self.have_apt(NEW, install="exit 100")
        self.assertEqual(self.run_script("setup/setup.sh", "demo")[0], 0)
        (self.bin / "ninja").unlink()
        self.assertIn("apt-get could not (see build/logs/setup.log):\n    apt-get install ninja-build\n",
                      self.refusal())

    def test_the_usual_packages_are_taken_if_they_are_new_enough(self) -> None:
        self.have_apt(NEW, backports="valkey-tools 9.0")
        self.assertRegex(self.installed_for("demo"), " libboost-dev .* valkey-tools $")
        self.assertIn(" clang libc++-dev libc++abi-dev ", self.installed_for("test"))
        self.assertFalse(self.sources.exists())

    def test_otherwise_the_oldest_that_are(self) -> None:
        self.have_apt(OLD)
        self.assertIn(" libboost1.81-dev ", self.installed_for("demo"))
        self.assertIn(" clang-22 libc++-22-dev libc++abi-22-dev ", self.installed_for("test"))
        self.assertEqual(self.installed_for("check"), " clang-22 libclang-rt-22-dev ")
        self.have_apt(OLD + ", g++-15 15.2, g++-16 16.2, g++-17 17.1")
        self.assertRegex(self.installed_for("demo"), r"^ g\+\+-16 ninja-build ")

    def test_a_compiler_and_a_cmake_that_apt_has_only_too_old_are_explained(self) -> None:
        self.have_apt(OLD)
        self.assertRegex(self.refusal(), r"(?s)what Debian calls g\+\+ cmake .*must be GCC 16.*must be version 4\.4")

    def test_the_presets_need_the_new_gcc_under_its_plain_name(self) -> None:
        self.meet_needs_of_demo(compiler="g++-16")
        self.mock("g++", "echo __clang_major__ 15")
        self.assertIn("put a link named g++", self.refusal("test"))

    def test_a_clang_with_an_old_standard_library_does_not_count(self) -> None:
        self.meet_needs_of_demo(compiler="clang++")
        self.mock("clang++", 'case "$*" in *-P*) echo 22 4 ;; -stdlib=libc++*) ;; *) exit 1 ;; esac')
        self.assertIn("libstdc++ 16 or libc++ 22", self.refusal())
        self.assertEqual(self.run_script("setup/setup.sh", "demo", CXXFLAGS="-stdlib=libc++"), (0, ""))

    def test_a_supported_clang_is_kept_and_gets_its_own_libcxx(self) -> None:
        self.have_apt(OLD)
        self.mock("clang++", "echo 14 4")
        self.mock("clang++-24", 'case $1 in -dumpversion) echo 24.1.7 ;; -stdlib=*) exit 1 ;; *) echo 24 4 ;; esac')
        self.assertEqual(self.installed_for("test"), " lld libc++-24-dev libc++abi-24-dev ")

    def test_backports_come_from_the_same_mirror_if_only_they_have_a_new_valkey(self) -> None:
        for release in (OLD, OLD + ", valkey-tools 7.2.5"):
            self.have_apt(release, backports="valkey-tools 8.0.1")
            self.assertRegex(self.installed_for("playground"),
                             " valkey-tools $" if release == OLD else " valkey-tools=8.0.1 $")
            self.assertIn("URIs: file:/mirror\nSuites: any-backports\n", self.sources.read_text())
            self.sources.unlink()
            (self.root / "suites/2").unlink()

    def test_cmake_may_come_from_the_backports_too(self) -> None:
        self.have_apt(OLD, backports="cmake 4.4.5-1~bpo13+2")
        self.assertIn(" cmake=4.4.5-1~bpo13+2 ", self.installed_for("package"))

    def test_backports_that_do_not_help_are_not_left_behind(self) -> None:
        for changes in ({}, {"backports": "valkey-tools 8.0.1", "label": "Other"},
                        {"backports": "valkey-tools 8.0.1", "install": "exit 100"}):
            self.have_apt(OLD, **changes)
            self.assertIn("Valkey must be version 8", self.refusal("playground"))
            self.assertFalse(self.sources.exists())

    def test_what_apt_does_not_offer_is_named(self) -> None:
        self.have_apt(NEW)
        self.assertRegex(self.refusal("check"), "apt does not offer .*\n.* what Debian calls .* clang-format-16 ")

    def test_lists_that_apt_cannot_get_are_not_taken_for_old_packages(self) -> None:
        self.have_apt(NEW)
        self.mock("apt-get", '[ "$1" != update ]')
        self.mock("apt-cache", ":")
        self.assertIn("apt could not read its lists of packages", self.refusal())

    def test_the_demo_needs_neither_gcc_nor_lld_nor_nproc(self) -> None:
        self.meet_needs_of_demo(compiler="clang++")
        self.mock("clang++", "echo 22 4")
        self.mock("valkeyxx_demo", folder="project/build/demo/bin")
        code, said = self.run_script("test/demo.sh")
        self.assertEqual(code, 0, said)
        self.assertRegex(self.calls.read_text(),
                         r"-DCMAKE_CXX_COMPILER=clang\+\+ .*\ncmake --build build/demo -j \d+ .*\nvalkeyxx_demo")


if __name__ == "__main__":
    unittest.main()
