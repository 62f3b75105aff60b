#!/usr/bin/env -S python3 -B
"""Tests of wide_report.py."""

import unittest

from wide_report import Cell, as_text, groups, summarize


def cell(command, interface, after, setup="plain", **more):
    return Cell(command, "small", setup, interface, {"hiredis": [2.0], "after": [2 * after], **more})


def rows(text):
    return [[word.strip() for word in line.split("|")[1:-1]] for line in text.splitlines()]


class Arithmetic(unittest.TestCase):
    def test_a_cell_is_the_median_of_the_ratios_within_rounds(self):
        drifting = Cell("get", "small", "plain", "single", {"hiredis": [1, 2, 10], "after": [9, 1, 6]})
        self.assertEqual(drifting.ratio("after"), 0.6)  # the ratio of the medians is 3

    def test_the_mean_is_geometric_and_the_limit_itself_is_not_high(self):
        self.assertAlmostEqual(summarize([cell("a", "single", 0.25), cell("b", "single", 4)], "after").mean, 1)
        summary = summarize([cell("a", "single", 0.85), cell("b", "single", 0.86), cell("c", "single", 0.5)], "after")
        self.assertEqual((summary.worst, summary.high), (0.86, 1))

    def test_single_calls_count_only_for_themselves_and_for_all(self):
        single, batched = cell("get", "single", 1), cell("get", "callbacks", 0.5)
        self.assertEqual(groups([single, batched]), {
            "single": [single], "callbacks": [batched], "all but single": [batched], "all": [single, batched],
            "plain, all but single": [batched]})


class Text(unittest.TestCase):
    def test_each_set_up_has_a_column_with_before_and_after(self):
        found = rows(as_text([cell("get", "callbacks", 0.5, before=[2.0]),
                              cell("get", "callbacks", 2, "cache", before=[8.0])], 30, "µs"))
        self.assertEqual(found[0], ["callbacks", "size", "plain", "cache"])
        self.assertEqual(found[2], ["get", "small", "1.00 → 0.50", "4.00 → 2.00"])
        self.assertIn(["all", "2", "2.00 → 1.00", "4.00 → 2.00", "2 → 1"], found)

    def test_the_worst_cells_come_first(self):
        text = as_text([cell("a", "single", 1), cell("b", "callbacks", 3), cell("c", "single", 2)], 2, "µs")
        worst = next(rows(part) for part in text.split("\n\n") if "worst of all" in part)
        self.assertEqual([row[0] for row in worst[2:]], ["b", "c"])


if __name__ == "__main__":
    unittest.main()
