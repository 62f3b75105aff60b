#!/usr/bin/python3
"""Tests of check_api.py, with small headers: what it takes for a break, and what it accepts."""
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

from check_api import complaints, reviewed_in
from declarations import Headers, HeadersDoNotCompile


class WithHeaders(unittest.TestCase):
    def tree(self, code, others=None):
        """A version whose valkeyxx.hpp has the code."""
        root = Path(self.enterContext(tempfile.TemporaryDirectory()))
        files = {"include/valkeyxx/valkeyxx.hpp": code, **(others or {})}
        for name, text in files.items():
            (root / name).parent.mkdir(parents=True, exist_ok=True)
            before, _, inside = text.rpartition("---")
            (root / name).write_text(f"#pragma once\n{before}\nnamespace valkeyxx {{\n{inside}\n}}\n")
        return root

    def found(self, *versions, reviewed=()):
        *old, today = (Headers(each if isinstance(each, Path) else self.tree(each)) for each in versions)
        releases = {f"0.{number}": each for number, each in enumerate(old, start=1)}
        return [each.partition("\n")[0] for each in complaints(releases, today, set(reviewed))]

    def assert_found(self, old, new, *beginnings):
        found = self.found(old, new)
        self.assertEqual(len(found), len(beginnings), found)
        for line, beginning in zip(found, beginnings):
            self.assertEqual(line[:len(beginning)], beginning)


class Removals(WithHeaders):
    def test_each_kind_of_declaration(self):
        self.assert_found("void f(); struct s { void m(); int d; }; enum class e { a, b }; struct t { int x; };"
                          "using u = int; inline constexpr int c = 1; template <class T> concept k = true;",
                          "struct s {}; enum class e { a };",
                          *(f"removed: valkeyxx::{name}" for name in ("c", "e::b", "f", "k", "s::d", "s::m", "t", "u")))

    def test_member_that_has_become_private(self):
        self.assert_found("struct s { void m(); };", "class s { void m(); };", "removed: valkeyxx::s::m")

    def test_one_of_two_overloads(self):
        self.assert_found("struct s { s(int); s(const char*); };", "struct s { s(int); };",
                          "can no longer be called as it was: valkeyxx::s::(constructor): s(const char*)")

    def test_member_of_a_template_and_of_an_inner_base(self):
        code = "namespace detail { template <class T> struct b { %s }; } struct s : detail::b<int> {};"
        self.assert_found(code % "void m();", code % "", "removed: valkeyxx::s::m")

    def test_operator_that_is_a_friend(self):
        self.assert_found("struct s { friend bool operator==(s, s); };", "struct s {};",
                          "removed: valkeyxx::s::operator==")

    def test_function_of_the_library_for_tests(self):
        header = "components/testing/include/valkeyxx/testing.hpp"
        self.assert_found(self.tree("", {header: "namespace testing { void f(); }"}), self.tree("", {header: ""}),
                          "removed: valkeyxx::testing::f")

    def test_header(self):
        self.assert_found(self.tree("", {"include/valkeyxx/a.hpp": ""}), "", "removed: <valkeyxx/a.hpp>")

    def test_function_that_needs_another_header(self):
        moved = {"include/valkeyxx/a.hpp": "void f();"}
        self.assert_found("void f();", self.tree("", moved), "no longer in <valkeyxx/valkeyxx.hpp>: valkeyxx::f")
        self.assert_found("void f();", self.tree("#include <valkeyxx/a.hpp>\n---", moved))

    def test_what_is_private_or_inner_may_go(self):
        self.assert_found("namespace detail { struct d {}; void f(); } void g(detail::d); class s { void m(); };",
                          "class s {};")
        inner = {"include/valkeyxx/detail/a.hpp": "void f();"}
        self.assert_found(self.tree("#include <valkeyxx/detail/a.hpp>\n---", inner), "")


class Includes(WithHeaders):
    def version(self, **includes):
        """Has the headers a, b, c and detail/d. Those that are named include one other."""
        return self.tree("", {f"include/valkeyxx/{name}.hpp":
                              f"#include <valkeyxx/{includes[name[-1]]}.hpp>\n---" if name[-1] in includes else ""
                              for name in ("a", "b", "c", "detail/d")})

    def test_lost_directly_or_through_another_header(self):
        self.assert_found(self.version(a="b", b="detail/d", d="c"), self.version(a="b", b="detail/d"),
                          "<valkeyxx/a.hpp> no longer includes <valkeyxx/c.hpp>",
                          "<valkeyxx/b.hpp> no longer includes <valkeyxx/c.hpp>")

    def test_way_to_a_header_may_change(self):
        self.assert_found(self.version(a="detail/d", d="c"), self.version(a="b", b="c"))

    def test_only_a_later_release_excuses_it(self):
        old, new = self.version(a="b"), self.version()
        lost = ["<valkeyxx/a.hpp> no longer includes <valkeyxx/b.hpp>"]
        self.assertEqual(self.found(old, new, reviewed=lost), lost)
        self.assertEqual(self.found(old, new, new), [])


class Defaults(WithHeaders):
    def test_initializer_of_a_member(self):
        for old, new, value in [(" = 1", " = 2", "2"), ("{1}", "{int{2} * 3}", "int{2}*3"), ("{}", "", "(none)"),
                                ("", " = 1", "1"), (" = 1", " = {}", "{}")]:
            with self.subTest(new):
                code = "struct s { int a%s, b = 5; };"
                self.assertEqual(self.found(code % old, code % new), [f"new default: valkeyxx::s::a = {value}"])

    def test_member_of_a_template_and_spaces_in_a_text(self):
        code = 'template <class T> struct s { const char* a = "%s"; };'
        self.assert_found(code % "a b", code % "ab", 'new default: valkeyxx::s::a = "ab"')

    def test_argument(self):
        self.assert_found("void f(int, int = 1);", "void f(int, long n = 2, int = 1);",
                          "new default: valkeyxx::f: void f(int, int = 1): argument 2 = 2")
        code = "struct s { s(char*, int = 1); s(int, int = %d); };"
        self.assert_found(code % 1, code % 2, "new default: valkeyxx::s::(constructor): s(int, int = 1): argument 2")

    def test_constant_behind_a_default(self):
        code = "namespace detail { constexpr int k = %d; } struct s { int a = detail::k; }; void f(int = detail::k);"
        self.assert_found(code % 1, code % 2, "new default: valkeyxx::f", "new default: valkeyxx::s::a = 2")

    def test_same_value_written_in_another_way(self):
        self.assert_found("struct s { int a = 1 + 2; int b; int c = 4; }; void f(int a = 1); void g(int);",
                          "constexpr int k = 4; struct s { int a{1+2 /* s */}; int b{}; int c = k; int d = 1; };"
                          "void f(int b = {1}, int = 2); void g(int = 1);")

    def test_review_and_later_release_hold_for_one_value(self):
        one, two, three = (f"struct s {{ int a = {value}; }};" for value in (1, 2, 3))
        self.assertEqual(self.found(one, two, reviewed=["new default: valkeyxx::s::a = 2"]), [])
        self.assertEqual(self.found(one, two, two), [])
        self.assertEqual(self.found(one, two, three), ["new default: valkeyxx::s::a = 3"])


class Changes(WithHeaders):
    def test_calls_that_fail_or_give_something_else(self):
        for old, new in [("void f(int);", "void f(int, int);"), ("void f(int = 0);", "void f(int);"),
                         ("void f(long);", "void f(int);"), ("long f();", "int f();"),
                         ("void f(int);", "void f(int) = delete;"),
                         ("struct s { void f() const; };", "struct s { void f(); };"),
                         ("struct s { static void f(); };", "struct s { void f(); };"),
                         ("struct s { s(int); };", "struct s { explicit s(int); };"),
                         ("struct s { operator int(); };", "struct s { explicit operator int(); };"),
                         ("void f(int); void f(char*);", "void f(int); void f(char*); void f(int, int = 0);")]:
            with self.subTest(new):
                self.assert_found(old, new, "can no longer be called as it was")

    def test_calls_that_still_work(self):
        for old, new in [("void f(int a);", "[[nodiscard]] inline void f(int b) noexcept {}"),
                         ("void f(int);", "void f(long, int = 0);"),
                         ("void f(int);", "struct n { n(int); }; [[deprecated]] void f(const n&);"),
                         ("class s { public: s(); void m(); };", "struct b { void m(); }; struct s : b { s(); };"),
                         ("struct a { int m(); }; a f();", "struct b { int m(); }; using a = b; b f();"),
                         ("template <class A> void f(A a);", "template <class B>\nvoid f(B b /* any */) {}")]:
            with self.subTest(new):
                self.assert_found(old, new)

    def test_class_that_can_no_longer_be_copied(self):
        self.assert_found("class s { int i; };", "class s { const int i = 0; };",
                          "no longer true: std::is_copy_assignable_v<valkeyxx::s>",
                          "no longer true: std::is_move_assignable_v<valkeyxx::s>")

    def test_members_of_an_aggregate(self):
        old = "struct s { int a; int b; };"
        self.assert_found(old, "struct s { int b; int a; };", "members in another order: valkeyxx::s")
        self.assert_found(old, "struct s { int a; int c; int b; };", "new member before released ones: valkeyxx::s::c")
        self.assert_found(old, "struct s { int a; char b; };", "has another type: valkeyxx::s::b")
        self.assert_found(old, "struct s { int a; int b; int c; };")

    def test_value_of_an_enumerator(self):
        self.assert_found("enum class e { a };", "enum class e { b, a };", "new value: valkeyxx::e::a = 1")

    def test_virtual_functions(self):
        old = "struct s { virtual void f(int) = 0; };"
        self.assert_found(old, "struct s { virtual void f(long) = 0; };", "can no longer be overridden: valkeyxx::s::f")
        self.assert_found(old, old.replace("}", "virtual void g() = 0; }"), "new pure virtual function: valkeyxx::s::g")

    def test_constraint_of_a_template(self):
        self.assert_found("template <class T> void f(T);", "template <class T> void f(T) requires(sizeof(T) > 1);",
                          "changed or removed: valkeyxx::f: template <class T> void f(T) [")

    def test_inner_trait_behind_a_constraint(self):
        code = ("namespace detail { template <class T> constexpr bool small = sizeof(T) < %d;"
                "template <class T> concept fits = small<T>; } struct s { template <detail::fits T> s(T); };")
        self.assert_found(code % 4, code % 8, "changed condition: small [")


class Additions(WithHeaders):
    def test_first_overload(self):
        self.assert_found("void f(int);", "void f(int); void f(char*);", "first overload: valkeyxx::f")
        self.assert_found("void f(int);", "template <class T> void f(T);", "now a template: valkeyxx::f")

    def test_deleted_constructor_for_other_types(self):
        self.assert_found("struct s { s(int); };", "struct s { s(int); template <class T> s(const T*) = delete; };",
                          "new implicit conversion: valkeyxx::s: template <class T> s(const T*) = delete")

    def test_conversion_function(self):
        self.assert_found("struct s {};", "struct s { operator int() const; };", "new implicit conversion: valkeyxx::s")

    def test_specialization_also_of_a_new_template(self):
        old = "template <class T> struct reply_to;"
        self.assert_found(old, old + "template <class T> struct reply_to<T*> {};"
                          "template <class T> struct codec; template <> struct codec<char> {};",
                          "new specialization: template <> struct codec<char>",
                          "new specialization: template <class T> struct reply_to<T*>")

    def test_what_only_new_code_can_reach(self):
        self.assert_found("template <class T> struct reply_to; struct s { s(int); };",
                          "template <class T> struct reply_to; struct n { n(int); }; template <> struct reply_to<n> {};"
                          "struct s { s(int); s(n); explicit s(char*); void m(); }; void f(); void f(int);")


class WhatProgramsMayDefine(WithHeaders):
    OLD = ("namespace std { template <class T> struct hash; }"
           "namespace valkeyxx { struct s {}; enum class e {}; template <class T> struct reply_to; }")

    def test_specialization_outside_the_namespace(self):
        for code in ["template <> struct std::hash<valkeyxx::s> {};",
                     "namespace std { template <> struct hash<valkeyxx::s> {}; }",
                     "template <class T> struct valkeyxx::reply_to<T*> {};"]:
            with self.subTest(code):
                self.assert_found(self.OLD + "---", self.OLD + code + "---", "new specialization: template <")

    def test_such_a_specialization_may_move_but_not_go(self):
        old = self.OLD + "template <> struct std::hash<valkeyxx::s> {}; %s ---"
        outside = old % "template <> struct valkeyxx::reply_to<valkeyxx::s> {};"
        self.assert_found(outside, self.OLD + "namespace std { template <> struct hash<valkeyxx::s> {}; }"
                          "--- template <> struct reply_to<s> {};")
        self.assert_found(outside, self.OLD + "---", "changed or removed: valkeyxx::reply_to", "removed: std::hash")

    def test_free_function_for_released_types(self):
        for code, name in [("--- int to_string(const s&);", "valkeyxx::to_string(const valkeyxx::s &)"),
                           ("--- void swap(s&, s&);", "valkeyxx::swap("),
                           ("--- int hash_value(e);", "valkeyxx::hash_value("),
                           ("--- template <class T> T& operator<<(T&, e);", "valkeyxx::operator<<("),
                           ("bool operator!(valkeyxx::e); ---", "::operator!(")]:
            with self.subTest(code):
                self.assert_found(self.OLD + "---", self.OLD + code, f"programs may have their own: {name}")

    def test_friend_and_operator_that_is_a_member(self):
        self.assert_found("struct s { void swap(s&); };",
                          "struct s { void swap(s&); friend void swap(s&, s&); bool operator==(const s&) const; };",
                          "programs may have their own: valkeyxx::s::friend swap(",
                          "programs may have their own: valkeyxx::s::operator==(")

    def test_released_function_may_change_in_other_ways(self):
        code = "struct s { friend void swap(s&, s&) %s; }; int to_string(s) %s;"
        self.assert_found(code % ("", ""), code % ("noexcept", "noexcept"))

    def test_what_no_released_program_can_have(self):
        self.assert_found("struct s {};", self.OLD.replace("s {}", "s { int to_string(); int operator[](int); }") +
                          "namespace valkeyxx { struct n { bool operator!(); }; bool operator==(s, n);"
                          "int to_string(e); namespace detail { struct d; int to_string(s); } }"
                          "template <> struct std::hash<valkeyxx::n> {};"
                          "template <> struct std::hash<valkeyxx::detail::d> {}; ---")

    def test_review_or_later_release_excuses_a_function(self):
        old, code = "struct s {};", "struct s {}; int to_string(s %s);"
        self.assertEqual(self.found(old, code % "a", code % "b"), [])
        self.assertEqual(self.found(old, code % "a", reviewed=self.found(old, code % "a")), [])


class Exceptions(WithHeaders):
    def test_overload_that_a_later_release_has_is_accepted(self):
        both = "void f(int); void f(char*);"
        self.assertEqual(self.found("void f(int);", both, both), [])

    def test_removal_is_not_accepted_for_that_reason(self):
        self.assertEqual(self.found("void f(int);", "", ""), ["removed: valkeyxx::f"])

    def test_review_holds_until_the_declaration_changes_again(self):
        old, code = "template <class T> void f(T);", "template <class T> void f(T, int = %d);"
        reviewed = self.found(old, code % 1)
        self.assertEqual(self.found(old, code % 1, reviewed=reviewed), [])
        self.assertEqual(self.found(old, code % 1, code % 1, reviewed=reviewed), [])
        self.assertEqual(len(self.found(old, code % 2, reviewed=reviewed)), 2)  # the change, and the unused review

    def test_review_excuses_no_removal_and_no_first_overload(self):
        findings = ["first overload: valkeyxx::f", "removed: valkeyxx::g"]
        self.assertEqual(self.found("void f(); void g();", "void f(); void f(int);", reviewed=findings), findings)

    def test_review_needs_a_test_that_exists(self):
        root = self.tree("")
        entry = '[[change]]\nfindings = ["a"]\nreason = "b"\ntest = "%s"\n'
        (root / "list").write_text(entry % "list")
        self.assertEqual(reviewed_in(root / "list", root), {"a"})
        (root / "list").write_text(entry % "missing")
        self.assertRaisesRegex(ValueError, "change 1 needs", reviewed_in, root / "list", root)


class Program(WithHeaders):
    def test_exit_codes(self):
        old = self.tree("void f();")
        (old / "none.toml").touch()
        for today, code in [(old, 0), (self.tree(""), 1), (old / "missing", 2)]:
            done = subprocess.run([sys.executable, "-B", Path(__file__).with_name("check_api.py"), today, old,
                                   "--reviewed", old / "none.toml"], capture_output=True, text=True)
            self.assertEqual(done.returncode, code, done)

    def test_headers_that_do_not_compile_are_an_error(self):
        self.assertRaisesRegex(HeadersDoNotCompile, "unknown type name", Headers, self.tree("nonsense f();"))


if __name__ == "__main__":
    unittest.main()
