#!/usr/bin/env python3
"""Runs the recipes for vcpkg and Conan with stand-ins for these tools, what the documents say about FetchContent, and a
build with every library, up to the point where a compiler would start."""
import json
import pathlib
import re
import shutil
import subprocess
import sys
import tempfile
import types
import unittest

HERE = pathlib.Path(__file__).resolve().parent
ROOT = HERE.parent.parent
VERSION = re.search(r'string_view version.*"(.*)"', (ROOT / "include/valkeyxx/version.hpp").read_text())[1]


def copy(_recipe, pattern, source, target):
    files = [f for f in pathlib.Path(source).rglob(pattern) if f.is_file()]
    if pattern != "*":
        files = [pathlib.Path(source, pattern)]
    for file in files:
        to = pathlib.Path(target, file.relative_to(source))
        to.parent.mkdir(parents=True, exist_ok=True)
        shutil.copy(file, to)


class CMakeToolchain:
    def __init__(self, recipe):
        self.cache_variables = recipe.variables = {}

    def generate(self):
        pass


def conan_recipe():
    """The class in conanfile.py, above modules that have the names of Conan's."""
    modules = {
        "conan": {"ConanFile": object},
        "conan.tools": {},
        "conan.tools.build": {"check_min_cppstd": None},
        "conan.tools.cmake": {"CMake": None, "CMakeDeps": lambda _: types.SimpleNamespace(generate=lambda: None),
                              "CMakeToolchain": CMakeToolchain, "cmake_layout": None},
        "conan.tools.files": {"copy": copy, "rmdir": None},
    }
    for name, content in modules.items():
        sys.modules[name] = types.ModuleType(name)
        vars(sys.modules[name]).update(content)
    sys.path.insert(0, str(ROOT / "packaging/conan"))
    import conanfile
    return conanfile.Valkeyxx()


class PackageRecipes(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.work = pathlib.Path(folder.name)

    def test_documents_name_the_version(self):
        minor = VERSION.rpartition(".")[0]
        released, commit = (ROOT / "tests/compatibility/releases/list.txt").read_text().split()[-2:]
        find_package = f"find_package(valkeyxx {minor} "
        for page, texts in {
            "README.md": [f"This is version {minor}.", find_package],
            "docs/start.md": [find_package],
            "docs/installing.md": [find_package, f"`libvalkeyxx{minor}`", f"valkeyxx/{VERSION}\n"],
            "docs/upgrading.md": [f"`libvalkeyxx{minor}`"],
            "docs/compatibility.md": [f"This is version {minor}.", f"`{commit[:8]}` ({released})"],
        }.items():
            for text in texts:
                self.assertIn(text, (ROOT / page).read_text(), page)

    def test_vcpkg(self):
        port = ROOT / "packaging/vcpkg/valkeyxx"
        self.assertEqual(json.loads((port / "vcpkg.json").read_text())["version"], VERSION)
        self.assertIn("vcpkg install valkeyxx --editable", (ROOT / "docs/installing.md").read_text())
        for editable in (0, 1):  # only that keeps the build out of the binary cache
            ran = subprocess.run(["cmake", f"-DPORT={port}", f"-DWORK={self.work}", f"-D_VCPKG_EDITABLE={editable}",
                                  "-P", HERE / "stand_ins.cmake"], stderr=subprocess.PIPE, text=True)
            self.assertEqual(ran.returncode, 0, ran.stderr)
            self.assertEqual("--editable" in ran.stderr, not editable)

    def test_find_package_notices_a_build_of_other_sources(self) -> None:
        built, other = self.work / "built here", self.work / "other"
        shutil.copytree(ROOT / "packaging/vcpkg", built / "packaging/vcpkg")
        (built / "LICENSE").touch()
        (built / "CMakeLists.txt").write_text("cmake_minimum_required(VERSION 4.4)\nproject(small NONE)\n"
                                              "install(FILES LICENSE DESTINATION lib/cmake/valkeyxx)\n")
        (built / "src").mkdir()
        (built / "src/a.cpp").write_text("old")
        shutil.copytree(built, other)
        subprocess.run(["cmake", f"-DPORT={built}/packaging/vcpkg/valkeyxx", f"-DWORK={self.work}",
                        "-D_VCPKG_EDITABLE=1", "-P", HERE / "stand_ins.cmake"], check=True)
        user = self.work / "user.cmake"
        user.write_text('macro(_find_package)\n  message("finds ${ARGV}")\nendmacro()\nset(ARGS valkeyxx REQUIRED)\n'
                        f'include("{self.work}/packages/share/valkeyxx/vcpkg-cmake-wrapper.cmake")\n')

        def warns(overlays: str = "") -> bool:
            said = subprocess.run(["cmake", f"-DVCPKG_OVERLAY_PORTS={overlays}", f"-DVCPKG_MANIFEST_DIR={self.work}",
                                   "-P", user], check=True, capture_output=True, text=True).stderr
            self.assertIn("finds valkeyxx;REQUIRED", said)
            return "--editable" in said

        (built / "src/.a.cpp.swp").touch()
        self.assertFalse(warns())
        (built / "src/a.cpp").write_text("new")
        self.assertTrue(warns())
        self.assertFalse(warns(f"{self.work}/ports;{other}/packaging/vcpkg"))
        shutil.rmtree(built)
        self.assertFalse(warns())
        (other / "src/a.cpp").rename(other / "src/b.cpp")
        self.assertTrue(warns(f"{other}/packaging/vcpkg/valkeyxx/"))
        named = {"overlay-ports": ["ports", "./other/packaging/vcpkg"]}
        for file, content in (("vcpkg.json", {"vcpkg-configuration": named}), ("vcpkg-configuration.json", named)):
            (self.work / file).write_text(json.dumps(content))
            self.assertTrue(warns(), file)
            (self.work / file).write_text("{}")
            self.assertFalse(warns(), file)

    def test_a_triplet_can_hash_the_sources(self) -> None:
        triplet = self.work / "triplet.cmake"
        triplet.write_text(f'include("{ROOT}/packaging/vcpkg/valkeyxx/hash_sources.cmake")\n'
                           'message("${VCPKG_HASH_ADDITIONAL_FILES}")\n')
        for port in ("valkeyxx", "openssl"):
            ran = subprocess.run(["cmake", f"-DPORT={port}", "-P", triplet], check=True, capture_output=True, text=True)
            for file in ("CMakeLists.txt", "include/valkeyxx/version.hpp", "src/resp/value.cpp"):
                self.assertEqual(str(ROOT / file) in ran.stderr.strip().split(";"), port == "valkeyxx", file)

    def test_conan_exports_all_that_the_build_needs(self):
        recipe = conan_recipe()
        recipe.recipe_folder = ROOT / "packaging/conan"
        recipe.export_sources_folder = self.work / "source"
        recipe.set_version()
        self.assertEqual(recipe.version, VERSION)
        recipe.export_sources()
        recipe.generate()
        variables = [f"-D{name}={value}" for name, value in recipe.variables.items()]
        subprocess.run(["cmake", "-G", "Ninja", "-S", self.work / "source", "-B", self.work / "build", *variables],
                       check=True, stdout=subprocess.DEVNULL)

    def test_fetch_content_as_documented(self):
        origin, user = self.work / "origin", self.work / "user"
        for folder in ("cmake", "components", "include", "src"):
            shutil.copytree(ROOT / folder, origin / folder)
        shutil.copy(ROOT / "CMakeLists.txt", origin)
        git = ["git", "-C", origin, "-c", "user.name=test", "-c", "user.email=test@localhost", "-c", "gc.auto=0"]
        for command in (["init", "-q", "-b", "main"], ["add", "."], ["commit", "-q", "-m", "Now"]):
            subprocess.run(git + command, check=True)

        page = (ROOT / "docs/installing.md").read_text()
        fetch = re.search(r"^## FetchContent$.*?^```cmake$(.*?)^```$", page, re.M | re.S)[1]
        self.assertEqual(re.findall(r"GIT_TAG (\w+)", page), ["main"], "fetch the code that the manual describes")
        user.mkdir()
        (user / "main.cpp").touch()
        (user / "CMakeLists.txt").write_text(
            "cmake_minimum_required(VERSION 4.4)\nproject(first LANGUAGES CXX)\n"
            + fetch.replace("/path/to/valkeyxx", str(origin))
            + "add_executable(first main.cpp)\ntarget_link_libraries(first PRIVATE valkeyxx::valkeyxx)\n")
        subprocess.run(["cmake", "-G", "Ninja", "-S", user, "-B", user / "build"],
                       check=True, stdout=subprocess.DEVNULL)

    def test_all_libraries_can_be_installed_together(self):
        sdk = [f"add_library(opentelemetry-cpp::{part} INTERFACE IMPORTED)\n" for part in ("api", "metrics")]
        (self.work / "opentelemetry-cppConfig.cmake").write_text("".join(sdk))
        variables = [f"-Dopentelemetry-cpp_DIR={self.work}", "-DVALKEYXX_OPENTELEMETRY=ON", "-DVALKEYXX_SHARED_TOO=ON"]
        variables += [f"-DVALKEYXX_BUILD_{part}=OFF" for part in ("TOOLS", "TESTS", "EXAMPLES")]
        subprocess.run(["cmake", "-G", "Ninja", "-S", ROOT, "-B", self.work / "build", *variables],
                       check=True, stdout=subprocess.DEVNULL)
        exported = next((self.work / "build").rglob("valkeyxx-opentelemetryTargets.cmake")).read_text()
        self.assertIn("valkeyxx::valkeyxx;opentelemetry-cpp::api", exported)


if __name__ == "__main__":
    unittest.main()
