#!/usr/bin/env python3
"""Tests of servers_summary.py."""
import unittest

from servers_summary import Summary

PASSED = "server: Redis 7.2.11\n[ RUN      ] a.one\n[       OK ] a.one (1 ms)\n"
SKIPPED = "[ RUN      ] a.two\na.cpp:7: Skipped\nneeds X (Valkey 9.0)\n[  SKIPPED ] a.two (0 ms)\n[  SKIPPED ] a.two\n"
FAILED = "[ RUN      ] p/a.three/0\na.cpp:9: Failure\n[  FAILED  ] p/a.three/0, where GetParam() = 2 (3 ms)\n"


class SummaryTest(unittest.TestCase):
    def test_skipped_tests_stand_under_their_reason(self):
        summary = Summary()
        summary.add("integration.a", True, PASSED + SKIPPED)
        self.assertEqual(summary.text().splitlines(),
                         ["skipped: needs X (Valkey 9.0)", "    a.two", "Redis 7.2.11: 1 passed, 1 skipped, 0 failed"])

    def test_a_failed_test_counts_once(self):
        summary = Summary()
        summary.add("integration.a", False, PASSED + FAILED)
        self.assertEqual(summary.failed, ["p/a.three/0"])

    def test_a_program_that_ends_within_a_test_has_failed(self):
        summary = Summary()
        summary.add("integration.a", False, PASSED + "[ RUN      ] a.four\n")
        self.assertEqual(len(summary.failed), 1)
        self.assertIn("integration.a", summary.failed[0])

    def test_a_program_without_googletest_is_one_test(self):
        summary = Summary()
        summary.add("integration.demo", True, "all is well\n")
        self.assertEqual((summary.passed, summary.failed), (1, []))


if __name__ == "__main__":
    unittest.main()
