#!/usr/bin/env python3
"""Tests of gen_cli_pages.py."""

import unittest

from gen_cli_pages import Command, Option, completion, man_page, read_options, sections_of

HELP = """Print keys
Usage: valkeyxx scan [OPTIONS]

Options:
  -u,--url URL                Any node
  -p PORT:INT in [0 - 65535]  The port
  --log FILE Needs: --json    Where to
  --count-only Excludes: --json
                              Only how many
  --json                      As JSON

Keys are found once.
Example: valkeyxx scan
"""


class GenCliPagesTest(unittest.TestCase):
    def test_help_text_is_taken_apart(self):
        head, sections, notes = sections_of(HELP)
        self.assertTrue(head.startswith("Print keys\nUsage: "))
        self.assertEqual(list(sections), ["Options"])
        self.assertEqual(notes, "Keys are found once.\nExample: valkeyxx scan")

    def test_options_have_names_value_and_text(self):
        self.assertEqual(read_options(sections_of(HELP)[1]["Options"]),
                         [Option(("-u", "--url"), "URL", "Any node"), Option(("-p",), "PORT", "The port"),
                          Option(("--log",), "FILE", "Where to"), Option(("--count-only",), "", "Only how many"),
                          Option(("--json",), "", "As JSON")])

    def test_pages_have_every_command_and_option(self):
        scan = Command(("scan",), "Print keys", "valkeyxx scan", [Option(("--json",), "", ".as 'JSON'")])
        root = Command((), "Servers.", "valkeyxx COMMAND", below=[scan])
        page = man_page(root, "1.2.3")
        self.assertIn(".SS valkeyxx scan\nPrint keys\n.TP\n\\fB\\-\\-json\\fR\n\\&.as 'JSON'\n", page)
        self.assertIn("'scan') follows='--json' ;;", completion(root))


if __name__ == "__main__":
    unittest.main()
