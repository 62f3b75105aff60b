#!/usr/bin/env python3
"""An exception needs its upgrade step, and excuses only what it names."""
import unittest

import check
import deliberate_breaks
from deliberate_breaks import Breaks

UPGRADING = """# Upgrading

## From 0.6 to 0.7

- **No colours.** Remove `--colour`.

## From 0.5 to 0.6

- **An old step.** It was taken long ago.
"""


def read(text):
    return deliberate_breaks.read(text, UPGRADING, "0.6")


class Reading(unittest.TestCase):
    def test_one_line_names_all_that_a_break_concerns(self):
        self.assertEqual(read("# a remark\n\nNo colours | file a.cpp | test a.b|fact /answers/exec PING\n"),
                         Breaks(files=["a.cpp"], tests=["a.b"], facts=["/answers/exec PING"]))

    def test_a_line_needs_a_step_from_the_last_release(self):
        for step in "No colour", "An old step", "":
            with self.assertRaisesRegex(ValueError, "line 2: docs/upgrading.md has no step"):
                read(f"# a remark\n{step} | file a.cpp")

    def test_a_line_must_say_what_it_excuses(self):
        for line in "No colours", "No colours |", "No colours | a.cpp", "No colours | file":
            with self.assertRaisesRegex(ValueError, "line 1"):
                read(line)

    def test_the_list_of_the_project_is_valid(self):
        self.assertIsInstance(check.breaks_since(check.last_release()[0]), Breaks)


class Facts(unittest.TestCase):
    def test_an_exception_covers_its_fact_and_those_below(self):
        complaints = ["/options/pipe: is gone", "/options/pipe/--chunk: is gone", "/options/pipeline: is gone"]
        self.assertEqual(Breaks(facts=["/options/pipe"]).unexcused(complaints), ["/options/pipeline: is gone"])

    def test_an_exception_that_covers_nothing_is_a_complaint(self):
        self.assertRegex(Breaks(facts=["/options/pipe"]).unexcused([])[0], "^/options/pipe: has not changed")


if __name__ == "__main__":
    unittest.main()
