#!/usr/bin/python3
"""Tests of the programs that build the site, with the real MkDocs."""
import json
import tempfile
import unittest
from pathlib import Path

import build_site
import site_links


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
        names = ["CONTRIBUTING", "docs/added", "docs/commands", "docs/installing", "docs/start",
                 "docs/reference/options", "docs/reference/commands/acl", "docs/reference/commands/README"]
        self.write({f"{name}.md": f"# {Path(name).name}" for name in names})
        pages = build_site.Pages(self.root)
        for name in names:
            pages.add(f"{name}.md")
        self.assertEqual(pages.navigation(), [
            {"Home": "README.md"},
            {"Manual": [{"Start": [{"start": "docs/start.md"}, {"installing": "docs/installing.md"}]},
                        {"Calls": [{"commands": "docs/commands.md"}]}, {"added": "docs/added.md"}]},
            {"Reference": [{"README": [{name: f"docs/reference/commands/{name}.md"} for name in ("README", "acl")]},
                           {"options": "docs/reference/options.md"}]},
            {"Internals": [{"CONTRIBUTING": "CONTRIBUTING.md"}]}])


class Site(InFolder):
    def test_whole_site_with_the_anchors_of_github_and_one_broken_link(self):
        self.write({"README.md": "# Home\n\n[a](docs/start.md#pubsub--try_next) [b](docs/start.md#gone)",
                    "CONTRIBUTING.md": "# Contributing\n\n[box](include/valkeyxx/box.hpp)",
                    "docs/start.md": "# Start\n\n## Pub/Sub & `try_next()`",
                    "docs/reference/api/README.md": "# API\n\n[open](box.md#boxopen-try_open-pipeline)",
                    "docs/reference/api/box.md": "# box.hpp\n\n### box::open, try_open (pipeline)",
                    "include/valkeyxx/box.hpp": "class box;"})
        self.assertEqual(build_site.build(self.root), ["index.html: no such anchor: docs/start.html#gone"])
        index = json.loads((self.root / "build/site/search/search_index.json").read_text())
        places = {entry["location"] for entry in index["docs"]}
        self.assertIn("docs/reference/api/box.html#boxopen-try_open-pipeline", places)
        self.assertNotIn("docs/reference/api/index.html", places)
        self.assertNotIn("include/valkeyxx/box.hpp.html", places)


if __name__ == "__main__":
    unittest.main()
