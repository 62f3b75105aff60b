#!/usr/bin/python3
"""Tests of the programs that build the site, with the real Doxygen and MkDocs."""
import json
import tempfile
import unittest
from pathlib import Path

import build_site
import header_pages
import site_links

HEADER = r"""// Boxes for <things>. More about them.
//
//   box b{1};
#pragma once

namespace valkeyxx {
namespace detail {
/// Secret helper.
struct helper {};
}

/// Of texts.
template <>
struct traits<std::string> {};

/// How full.
enum class level {
    low,   ///< nearly empty
    high,
};

/// A box. Requires <valkeyxx/box.hpp>; writes \u00XX and 5 % of "@home" -- see box::open().
class box {
  public:
    /// Opens it.
    /// @param times  how often
    void open(int times = 1);
    void open(const std::vector<int>& times) const;
    bool operator==(const box&) const = default;

  private:
    /// Secret state.
    struct state {
        int secret_count;
    };
};
}
"""


class InFolder(unittest.TestCase):
    def setUp(self):
        self.root = Path(self.enterContext(tempfile.TemporaryDirectory()))

    def write(self, files):
        for name, text in files.items():
            (self.root / name).parent.mkdir(parents=True, exist_ok=True)
            (self.root / name).write_text(text)


class Links(InFolder):
    def faults(self, files):
        self.write(files)
        return list(site_links.faults(self.root))

    def test_links_to_pages_anchors_and_other_sites_are_fine(self):
        self.assertEqual(self.faults({
            "index.html": '<a id="top" href="a/b.html#%C3%A4"></a><a href="#top"></a><a href="https://a.example/"></a>',
            "a/b.html": '<h1 id="ä"></h1><a href=".."></a>'}), [])

    def test_missing_page_anchor_and_image(self):
        self.assertEqual(self.faults({"index.html": '<a href="a.md"></a><a href="#b"></a><img src="c.svg">'}),
                         ["index.html: the link leads nowhere: a.md", "index.html: no such anchor: #b",
                          "index.html: the link leads nowhere: c.svg"])

    def test_link_out_of_the_site_is_broken_although_the_file_is_there(self):
        self.write({"site/index.html": '<a href="../outside.txt"></a>', "outside.txt": ""})
        self.assertEqual(len(list(site_links.faults(self.root / "site"))), 1)

    def test_assets_from_elsewhere(self):
        self.assertEqual(self.faults({
            "index.html": '<link rel="stylesheet" href="https://a.example/f"><script src="//a.example/s"></script>',
            "a.css": '@import "https://a.example/i"; a { src: url(https://a.example/u); b: url(data:x) }'}),
            ["a.css: loaded from elsewhere: https://a.example/i", "a.css: loaded from elsewhere: https://a.example/u",
             "index.html: loaded from elsewhere: https://a.example/f",
             "index.html: loaded from elsewhere: //a.example/s"])


class Markdown(InFolder):
    def converted(self, text):
        self.write({"docs/page.md": text, "src/a.cpp": "int a;", "tests/README.md": "# Tests", ".ci/run": ""})
        self.pages = build_site.Pages(self.root)
        return self.pages.texts[self.pages.add("docs/page.md")]

    def test_source_file_gets_a_page(self):
        self.assertEqual(self.converted("[`a[0]`\nthere](../src/a.cpp#L1)"), "[`a[0]`\nthere](../src/a.cpp.md)")
        self.assertEqual(self.pages.texts["src/a.cpp.md"], "# src/a.cpp\n\n```cpp\nint a;\n```\n")

    def test_folder_is_its_readme_or_plain_text(self):
        self.assertEqual(self.converted("[a](../tests/#x) [b](../src/) [c](../.ci/run)"),
                         "[a](../tests/README.md#x) b c")

    def test_code_and_broken_links_stay(self):
        text = "`[a](../src/)` [b](gone.cpp)\n```cpp\n[a](../src/)\n```\n"
        self.assertEqual(self.converted(text), text)

    def test_bar_in_code_of_a_table(self):
        self.assertEqual(self.converted(r"| `a\|b` | c\|d |"), r"| `a|b` | c\|d |")

    def test_navigation_has_the_given_order_and_then_new_pages(self):
        names = ["CONTRIBUTING", "docs/guide/added", "docs/guide/commands", "docs/guide/start",
                 "docs/reference/options", "docs/reference/commands/acl", "docs/reference/commands/README"]
        self.write({f"{name}.md": f"# {Path(name).name}" for name in names})
        pages = build_site.Pages(self.root)
        for name in names:
            pages.add(f"{name}.md")
        self.assertEqual(pages.navigation(), [
            {"Home": "README.md"},
            {"Guide": [{name: f"docs/guide/{name}.md"} for name in ("start", "commands", "added")]},
            {"Reference": [{"README": [{name: f"docs/reference/commands/{name}.md"} for name in ("README", "acl")]},
                           {"options": "docs/reference/options.md"}]},
            {"Internals": [{"CONTRIBUTING": "CONTRIBUTING.md"}]}])


class Headers(InFolder):
    def test_page_has_what_is_public_as_it_was_written(self):
        self.write({"include/box.hpp": HEADER, "include/detail/inner.hpp": ""})
        pages = header_pages.pages([self.root / "include"], self.root / "work")
        self.assertEqual(set(pages), {"README.md", "box.md"})
        self.assertIn("| [box.hpp](box.md) | Boxes for &lt;things>. |", pages["README.md"])
        for part in ("```cpp\nbox b{1};\n```",
                     "struct traits<std::string>;\n```\n\nOf texts.",
                     "- `low`: nearly empty\n- `high`",
                     r'Requires &lt;valkeyxx/box.hpp>; writes \\u00XX and 5 % of "@home" -- see',
                     "[`box::open()`](box.md#box-open)",
                     "### open {#box-open}",
                     "void open(int times = 1);\nvoid open(const std::vector<int>& times) const;",
                     "- `times`: how often",
                     "bool operator==(const box&) const = default;"):
            self.assertIn(part, pages["box.md"])
        self.assertNotIn("secret", pages["box.md"].lower())


class Site(InFolder):
    def test_whole_site_with_the_anchors_of_github_and_one_broken_link(self):
        self.write({"README.md": "# Home\n\n[a](docs/guide/start.md#pubsub--try_next) [b](docs/guide/start.md#gone)",
                    "CONTRIBUTING.md": "# Contributing\n\n[box](include/valkeyxx/box.hpp)",
                    "docs/guide/start.md": "# Start\n\n## Pub/Sub & `try_next()`",
                    "docs/reference/commands/README.md": "# Commands",
                    "include/valkeyxx/box.hpp": HEADER})
        self.assertEqual(build_site.build(self.root), ["index.html: no such anchor: docs/guide/start.html#gone"])
        index = json.loads((self.root / "build/site/search/search_index.json").read_text())
        places = {entry["location"] for entry in index["docs"]}
        self.assertIn("docs/reference/headers/box.html#box-open", places)
        self.assertNotIn("include/valkeyxx/box.hpp.html", places)


if __name__ == "__main__":
    unittest.main()
