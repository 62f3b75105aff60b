#!/usr/bin/env -S python3 -B
"""Tests of check_costs.py."""

import unittest

from check_costs import cheapest, growths


class Costs:
    """Returns one result after the other."""

    def __init__(self, *results):
        self.results = list(results)

    def of(self, _case, _only):
        return self.results.pop(0)


class CheckCostsTest(unittest.TestCase):
    def test_growth_of_more_than_three_percent_is_reported(self):
        before = {"get": {"instructions": 1000.0}, "set": {"instructions": 1000.0}}
        found = growths({"get": {"instructions": 1031.0}, "set": {"instructions": 1030.0}}, before)
        self.assertEqual(found, ["get: 1,031.00 instructions for each operation, 1,000.00 before"])

    def test_first_allocation_is_reported_and_noise_is_not(self):
        before = {"get": {"allocations": 0.0, "system_calls": 0.0}}
        found = growths({"get": {"allocations": 1.0, "system_calls": 0.01}}, before)
        self.assertEqual(found, ["get: 1.00 allocations for each operation, 0.00 before"])

    def test_cost_that_depends_on_batching_has_a_wider_margin(self):
        before = {"service": {"allocations": 11.0}}
        self.assertEqual(growths({"service": {"allocations": 12.0}}, before), [])
        self.assertEqual(len(growths({"service": {"allocations": 13.0}}, before)), 1)

    def test_cost_is_measured_again_if_it_has_grown(self):
        costs = Costs({"instructions": 1200.0}, {"instructions": 1010.0}, {"instructions": 900.0})
        self.assertEqual(cheapest(costs, "get", None, {"instructions": 1000.0}, 3), {"instructions": 1010.0})
        self.assertEqual(len(costs.results), 1)

    def test_lowest_of_all_runs_counts_if_it_stays_above(self):
        costs = Costs({"instructions": 1200.0}, {"instructions": 1100.0}, {"instructions": 1300.0})
        self.assertEqual(cheapest(costs, "get", None, {"instructions": 1000.0}, 3), {"instructions": 1100.0})


if __name__ == "__main__":
    unittest.main()
