#!/usr/bin/env python3
"""Tests of gen_api.py: with small headers, and with the real ones against Doxygen."""
import contextlib
import io
import re
import shutil
import subprocess
import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

import gen_api
import header_reader
from api_pages import public

BOX = """
/// A box.
class box {
  public:
    /// Opens it.
    [[nodiscard]] bool open(int times = 1) { return times > 0; }
    bool try_open();
    int size() const;

  private:
    int secret_;
};
"""


def header(inside, top="// Boxes. More about them.\n"):
    return f"{top}#pragma once\n\nnamespace valkeyxx {{\n{inside}\n}}  // namespace valkeyxx\n"


class InFolder(unittest.TestCase):
    def setUp(self):
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)

    def write(self, files, folder="include/valkeyxx"):
        for name, text in files.items():
            (self.root / folder / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / folder / name).write_text(text)

    def pages(self, files):
        self.write(files)
        return gen_api.pages(self.root)

    def page(self, inside):
        return self.pages({"box.hpp": header(inside)})["box.md"]

    def assert_shows(self, text, *parts):
        for part in parts:
            self.assertIn(" ".join(part.split()), " ".join(text.split()))


class Reading(unittest.TestCase):
    def test_where_declarations_end(self):
        (kind,) = header_reader.read("""struct s {
            s(int a) : a_{a}, b_(a), c_<int>{} { f("}"); }
            template <class T = std::vector<int>>
                requires requires(T t) { t.x(); } && (sizeof(T) > 1)
            [[nodiscard]] T get(T t = {}) const requires(N < 2) { return '{'; }
            bool operator<(const s&) const = default;
            void operator()(int /*unused*/);
            explicit operator bool() const;
            std::function<void(int)> call = [](int) {};
            std::chrono::milliseconds time{10'000};  ///< one
                                                     ///< two
            enum mode mode = mode::a;
            bool bit : 1 = false;
            void (*done)(int);
            friend class other;
        };""")
        self.assertEqual([each.name for each in kind.members],
                         ["s", "get", "operator<", "operator()", "operator bool", "call", "time", "mode", "bit",
                          "done"])
        self.assertEqual(kind.members[0].code, "s(int a)")
        self.assertEqual(kind.members[1].code.splitlines()[2:],
                         ["[[nodiscard]] T get(T t = {}) const", "requires(N < 2)"])
        self.assertEqual(kind.members[6].comment, "one\ntwo")

    def test_what_it_does_not_know_is_an_error(self):
        for text in ("struct s {", "int a)", "int a, b;", "int a", "typedef int a;", "namespace a = b;",
                     'extern "C" { void f(); } void g();', "MACRO(a) void f();", "struct s {} a;"):
            with self.subTest(text), self.assertRaisesRegex(header_reader.Unreadable, "line 1"):
                header_reader.read(text)

    def test_comment_that_would_be_lost_or_misplaced_is_an_error(self):
        for text in ("struct s { int a; /// A.\n};", "/// A.\n\nint a;", "struct s { ///< a\nint a; };",
                     "template <class T> /// A.\nvoid f();", "/** A. */ int a;"):
            with self.subTest(text), self.assertRaisesRegex(header_reader.Unreadable, "line 1: .*comment"):
                header_reader.read(text)

    def test_extern_variable(self):
        found = header_reader.read("extern int a; extern template class b<int>;")
        self.assertEqual([each.name for each in found], ["a"])

    def test_heading_belongs_to_the_next_declaration(self):
        found = header_reader.read("int a;\n// --- more ---\nstatic_assert(true);\nint b;\nint c;")
        self.assertEqual([each.heading for each in found], ["", "more", ""])

    def test_namespace_is_found_however_it_is_opened(self):
        found = header_reader.read("namespace a::b { int x; } namespace a { int y; namespace b { int z; } } "
                                   "namespace b { int w; }")
        self.assertEqual([each.name for each in header_reader.in_namespace(found, "a::b")], ["x", "z"])

    def test_commas_in_brackets_and_literals_do_not_split(self):
        parts = ["std::map<a, b<c, d>> m = {1, 2}", "char c = ','", "int i = f(1, 2)"]
        self.assertEqual(header_reader.split_at_commas(",\n  ".join(parts)), parts)


class Pages(InFolder):
    def test_comment_applies_to_variants_but_not_to_other_functions(self):
        self.assert_shows(self.page(BOX), """### box::open, try_open
            ```c++ bool open(int times = 1); bool try_open(); ``` Opens it.
            ### box::size ```c++ int size() const; ```""")

    def test_internals_are_left_out(self):
        text = self.page("""namespace detail { struct secret_helper {}; }
            class encoded_command { public: void secret(); };
            class box {
                int secret_;
              public:
                /// Secret.
                box(detail::plan secret);
                const encoded_command& secret_bytes() const;
                template <detail::number N> void add(N n);
              protected:
                void secret_step();
            };""")
        self.assertNotIn("secret", text.lower())
        self.assertIn("### box::add", text)

    def test_deleted_function_keeps_its_advice(self):
        text = self.page("void f(char) = delete;  // write a string\n// Secret.\nvoid g();  // secret")
        self.assertIn("void f(char) = delete;  // write a string\n", text)
        self.assertNotIn("secret", text.lower())

    def test_each_component_has_pages(self):
        self.write({"box.hpp": header(BOX)}, "components/new/include/valkeyxx")
        self.assertIn("box.md", gen_api.pages(self.root))

    def test_member_may_be_called_like_an_internal_type(self):
        self.assertIn("### box::free_memory", self.page("struct box { void free_memory(); };"))

    def test_namespace_of_all_names_is_not_in_each_heading(self):
        self.assert_shows(self.page("namespace search { void tag(); }"), "namespace `valkeyxx::search`", "## tag")

    def test_public_name_in_detail_is_an_error(self):
        with self.assertRaisesRegex(header_reader.Unreadable, "detail/a.hpp: box is public"):
            self.pages({"detail/a.hpp": header(BOX)})

    def test_concepts_aliases_constants_and_enums(self):
        self.assert_shows(self.page("""template <class T>
            concept small = requires(T t) { t.x(); };
            using name = std::string;
            inline constexpr int most = 3;
            enum class level : char {
                low,  ///< nearly empty
                high  ///< full
            };"""), "## small", "concept small = requires(T t) { t.x(); };", "## name", "constexpr int most = 3;",
                          "- `low`: nearly empty - `high`: full")

    def test_overloads_apart_get_different_headings(self):
        text = self.page("/// A.\nvoid run(int a);\n/// B.\nvoid stop();\n/// C.\nvoid run(const batch& b);")
        self.assertEqual(re.findall(r"^## (.*)", text, re.M), ["run", "stop", "run (batch)"])
        self.assertIn("Other overloads: [run (batch)](#run-batch).", text)

    def test_inherited_members_also_through_an_internal_class(self):
        pages = self.pages({"box.hpp": header(BOX),
                            "detail/middle.hpp": header("namespace detail { class middle : public box {}; }"),
                            "more/crate.hpp": header("class crate : public detail::middle {};")})
        self.assert_shows(pages["more/crate.md"], "class crate;",
                          "Inherited from [`box`](../box.md#box): [`open`](../box.md#boxopen-try_open),")

    def test_names_in_a_quoted_string_are_not_marked(self):
        self.assert_shows(self.page('/// As "repeat=exactly_once&a=2".\nvoid f();'), '`"repeat=exactly_once&a=2"`.')

    def test_links_in_comments(self):
        text = self.pages({"box.hpp": header(BOX), "more/a.hpp": header("""
            /// See box::size(), `box`, <valkeyxx/box.hpp>, docs/errors.md#retries, docs/cache.md and
            /// [gaps](../pubsub.md#gaps).
            void f();
            /// Fills `box`.
            void g(int box);""")})["more/a.md"]
        self.assert_shows(text, "[`box::size()`](../box.md#boxsize), [`box`](../box.md#box),",
                          "[`<valkeyxx/box.hpp>`](../box.md)", "(../../../errors.md#retries),", "(../../../cache.md)",
                          "[gaps](../../../pubsub.md#gaps)", "Fills `box`.")

    def test_comments_are_plain_text_with_lists_and_examples(self):
        self.assert_shows(self.page("""/// A <b> * [c] __e@0__ `<d>`:
            /// - one
            ///   more
            ///
            ///   f(1);
            /// @param a  how often
            void f(int a);"""),
                          r"A &lt;b> \* \[c\] \_\_e@0\_\_ `<d>`: - one more ```c++ f(1); ``` - `a`: how often")

    def test_index(self):
        self.write({"sets.md": "# Sets\n\n## sadd\n\n## sadd_options\n"}, gen_api.COMMAND_PAGES)
        commands = header("namespace commands { struct sadd_options { int limit; }; command<int> sadd(); }")
        self.assert_shows(self.pages({"box.hpp": header(BOX), "commands/sets.hpp": commands})["README.md"],
                          "| [box.hpp](box.md) | Boxes. |", "- [`box`](box.md#box): class",
                          "- [`sadd`](../commands/sets.md#sadd): function in `commands`",
                          "- `limit`: [sadd_options](../commands/sets.md#sadd_options)",
                          "- `try_open`: [box](box.md#boxopen-try_open)")

    def test_check_finds_changed_missing_and_stale_pages_and_write_mends_them(self):
        self.write({"box.hpp": header(BOX)})
        with contextlib.redirect_stdout(io.StringIO()), contextlib.redirect_stderr(io.StringIO()):
            self.assertEqual(gen_api.check(self.root), 1)
            for change in ({}, {"box.md": "edited"}, {"more/gone.md": "# Gone"}):
                self.write(change, gen_api.PAGES)
                self.assertEqual(gen_api.check(self.root), 1)
                gen_api.write(self.root)
                self.assertEqual(gen_api.check(self.root), 0)


@unittest.skipUnless(shutil.which("doxygen"), "needs Doxygen")
class RealHeaders(InFolder):
    def names_by_doxygen(self):
        folders = " ".join(f'"{folder}"' for folder in public.include_folders(gen_api.ROOT))
        settings = (f"INPUT = {folders}\nRECURSIVE = YES\nEXTRACT_ALL = YES\nGENERATE_XML = YES\n"
                    "XML_PROGRAMLISTING = NO\nGENERATE_HTML = NO\nGENERATE_LATEX = NO\n"
                    f"EXCLUDE_PATTERNS = {' '.join('*/' + path for path in public.REFUSALS)}\n")
        subprocess.run(["doxygen", "-"], input=settings, text=True, cwd=self.root, check=True, capture_output=True)
        for compound in ElementTree.parse(self.root / "xml/index.xml").findall("compound"):
            scope = compound.findtext("name")
            if scope.startswith("valkeyxx") and "<" not in scope:
                yield scope.rpartition("::")[::2]
                yield from ((scope, member.findtext("name")) for member in compound.findall("member")
                            if member.get("kind") not in ("friend", "enumvalue"))

    def names_by_reader(self, declarations, scope):
        for each in declarations:
            name = f"{scope}::{each.name}".removeprefix("::")
            yield name.rpartition("::")[::2]
            yield from self.names_by_reader(each.members, name if each.name else scope)

    def test_reader_finds_each_name_that_doxygen_finds(self):
        files = [file for folder in public.include_folders(gen_api.ROOT) for file in folder.rglob("*.hpp")
                 if file.relative_to(folder).as_posix() not in public.REFUSALS]
        found = {name for file in files
                 for name in self.names_by_reader(header_reader.read(file.read_text()), "")}
        expected = {(scope, name) for scope, name in self.names_by_doxygen()
                    if name.isidentifier() and not public.INTERNAL_NAMESPACES.intersection(scope.split("::"))}
        self.assertGreater(len(expected), 1000)
        self.assertEqual(expected - found, set())


if __name__ == "__main__":
    unittest.main()
