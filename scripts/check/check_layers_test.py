#!/usr/bin/env python3
"""Feeds check_layers.py small right and wrong source trees."""
import pathlib
import tempfile
import unittest

import check_layers

MODULES = """
valkeyxx_module(base)
valkeyxx_module(resp     SEES base)
valkeyxx_module(command  SEES resp)
valkeyxx_module(routing  SEES command)
valkeyxx_module(session  SEES command)
valkeyxx_module(io       SEES base LINKS Boost::headers)
valkeyxx_module(client/engine SEES routing session io LINKS Boost::url)
valkeyxx_module(client/api SEES client/engine)
"""


def wrong(files, modules=MODULES):
    """What the check says of a tree with these files (path -> text)."""
    with tempfile.TemporaryDirectory() as folder:
        root = pathlib.Path(folder)
        for path, text in {"src/CMakeLists.txt": modules, **files}.items():
            (root / path).parent.mkdir(parents=True, exist_ok=True)
            (root / path).write_text(text)
        return list(check_layers.wrong_lines(root))


class CheckLayers(unittest.TestCase):
    def assert_right(self, path, text):
        self.assertEqual(wrong({path: text}), [])

    def assert_wrong(self, path, text, why, line=1):
        found = wrong({path: text})
        self.assertEqual(len(found), 1, found)
        self.assertIn(why, found[0])
        self.assertTrue(found[0].startswith(f"{path}:{line}: "), found[0])

    def test_modules_see_themselves_and_all_below(self):
        self.assert_right("src/command/a.cpp", '#include "command/a.hpp"\n#include "resp/b.hpp"\n#include "base/c.hpp"\n')
        self.assert_right("src/client/engine/a.cpp", '#include "routing/a.hpp"\n#include "io/b.hpp"\n#include "base/c.hpp"\n')

    def test_only_the_folders_for_a_system_ask_which_one_it_is(self):
        for condition in "#ifdef _WIN32", "# if defined(__clang__) && __APPLE__", "#elif defined(MSG_NOSIGNAL)":
            for path in "src/io/a.cpp", "include/valkeyxx/a.hpp", "components/testing/system/a.cpp", "cli/top/a.cpp":
                self.assert_wrong(path, condition, "only the folders for a system")
            self.assert_right("src/io/system/posix/a.cpp", condition)
            self.assert_right("components/testing/system/linux/a.cpp", condition)
        self.assert_wrong("src/io/a.hpp", "#if __has_include(<sys/mman.h>)", "only the folders for a system")
        self.assert_right("src/io/a.cpp", "#if defined(__x86_64__) && BOOST_VERSION >= 108300")

    def test_the_library_has_headers_of_the_system_in_one_folder(self):
        self.assert_wrong("src/io/a.cpp", "#include <unistd.h>", "only src/io/system may include unistd.h")
        self.assert_wrong("src/io/a.cpp", '#include "io/system/linux/native.hpp"', "the interface to the system")
        self.assert_right("src/io/system/unix/a.cpp", "#include <unistd.h>")
        self.assert_right("src/io/a.cpp", '#include <openssl/ssl.h>\n#include "io/system/system.hpp"')

    def test_public_headers_survive_the_macros_min_and_max(self):
        self.assert_wrong("include/valkeyxx/a.hpp", "int a = limits::max();", "max may be a macro")
        self.assert_right("include/valkeyxx/a.hpp", "int a = (limits::max)() + zpopmax(1);  // max()")

    def test_commands_take_no_plain_numbers_or_durations(self):
        header = "include/valkeyxx/commands/a.hpp"
        self.assert_wrong(header, "command<bool> a(std::int64_t count);", "int64_t")
        self.assert_wrong(header, "command<bool> a(std::optional<double> b = {}, bool c);", "double")
        self.assert_wrong(header, "command<bool> a(std::chrono::seconds time);", "time_span")
        self.assert_right(header, "command<double> a(exact<std::int64_t> count, time_span time);\nint size = 0;")

    def test_upward_includes_are_wrong(self):
        self.assert_wrong("src/resp/a.cpp", '\n#include "client/engine/a.hpp"\n', "resp may not see client/engine", line=2)
        self.assert_wrong("src/resp/a.hpp", "# include <command/a.hpp>\n", "resp may not see command")

    def test_sideways_includes_are_wrong(self):
        self.assert_wrong("src/routing/a.cpp", '#include "session/a.hpp"\n', "routing may not see session")
        self.assert_wrong("src/io/a.cpp", '#include "resp/a.hpp"\n', "io may not see resp")

    def test_modules_within_a_folder_have_an_order_too(self):
        self.assert_right("src/client/api/a.cpp", '#include "client/engine/a.hpp"\n#include "routing/a.hpp"\n')
        self.assert_wrong("src/client/engine/a.cpp", '#include "client/api/a.hpp"\n', "client/engine may not see client/api")
        self.assert_wrong("src/client/a.cpp", "int a;\n", "client is no module")

    def test_subfolders_belong_to_their_module(self):
        self.assert_right("src/routing/scan/a.cpp", '#include "routing/retry/a.hpp"\n#include "routing/b.hpp"\n')
        self.assert_right("src/client/api/calls/a.cpp", '#include "client/engine/order/a.hpp"\n')
        self.assert_wrong("src/routing/scan/a.cpp", "#include <mutex>\n", "routing may not touch")
        self.assert_wrong("src/session/a.cpp", '#include "routing/scan/a.hpp"\n', "session may not see routing")
        self.assert_wrong("src/client/engine/order/a.cpp", '#include "client/api/calls/a.hpp"\n',
                          "client/engine may not see client/api")

    def test_dots_are_wrong(self):
        self.assert_wrong("src/resp/a.cpp", '#include "../client/engine/a.hpp"\n', "..")

    def test_outside_world_belongs_to_io_and_client(self):
        for header in ("sys/socket.h", "netdb.h", "poll.h", "unistd.h", "thread", "mutex", "condition_variable",
                       "openssl/ssl.h", "boost/asio.hpp", "boost/asio/ip/tcp.hpp"):
            with self.subTest(header):
                self.assert_wrong("src/routing/a.cpp", f"#include <{header}>\n", header)
                self.assert_right("src/io/system/a.cpp", f"#include <{header}>\n")
        for header in ("thread", "mutex", "boost/asio.hpp"):
            self.assert_right("src/client/engine/a.cpp", f"#include <{header}>\n")

    def test_values_of_time_are_right_and_clocks_wrong(self):
        self.assert_right("src/routing/a.cpp", "#include <chrono>\nstd::chrono::milliseconds wait{5};\n")
        self.assert_wrong("src/routing/a.cpp", "\n\nauto t = std::chrono::steady_clock::now();\n", "clock", line=3)
        self.assert_right("src/client/engine/a.cpp", "auto t = std::chrono::steady_clock::now();\n")

    def test_comments_and_strings_are_not_code(self):
        self.assert_right("src/resp/a.cpp", '// #include "client/engine/a.hpp"\n/*\n#include <mutex>\nclock::now()\n*/\n')
        self.assert_right("src/resp/a.cpp", 'auto text = "clock::now()";\n')
        self.assert_wrong("src/resp/a.cpp", "/*\n\n*/\n#include <mutex>\n", "mutex", line=4)

    def test_every_folder_of_src_is_a_module(self):
        self.assert_wrong("src/attic/a.cpp", "int a;\n", "attic is no module")

    def test_asio_comes_to_the_user_by_one_header_only(self):
        self.assert_right("include/valkeyxx/asio.hpp", "#include <boost/asio/async_result.hpp>\n")
        self.assert_wrong("include/valkeyxx/client.hpp", "#include <boost/asio/ip/tcp.hpp>\n", "only asio.hpp")

    def test_public_headers_stay_public(self):
        self.assert_right("include/valkeyxx/a.hpp", "#include <vector>\n#include <valkeyxx/error.hpp>\n")
        self.assert_wrong("include/valkeyxx/a.hpp", '#include "resp/decoder.hpp"\n', "internal")
        self.assert_wrong("include/valkeyxx/a.hpp", '#include "../../src/resp/decoder.hpp"\n', "internal")

    def test_the_modules_themselves_are_checked(self):
        found = wrong({}, modules=MODULES.replace("routing  SEES command", "routing  SEES command io"))
        self.assertEqual(found, ["src/CMakeLists.txt: routing may not see io"])

    def test_the_engine_of_the_project_sees_no_feature(self) -> None:
        declared = (pathlib.Path(__file__).parents[2] / "src" / "CMakeLists.txt").read_text()
        above = ("client/cache", "client/exactly_once", "client/replication", "client/fanout", "client/pipeline",
                 "client/assembly", "features/exactly_once")
        for core in "client/connection", "client/engine":
            for feature in above:
                with self.subTest(core=core, feature=feature):
                    found = wrong({f"src/{core}/a.cpp": f'#include "{feature}/a.hpp"\n'}, modules=declared)
                    self.assertEqual(found, [f"src/{core}/a.cpp:1: {core} may not see {feature}"])


if __name__ == "__main__":
    unittest.main()
