#!/usr/bin/env python3
"""Tests of servers_summary.py."""
import unittest
from xml.etree import ElementTree

from servers_summary import Summary, summary_of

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

    def test_an_entry_that_ctest_has_skipped_has_not_failed_unless_its_program_is_missing(self):
        summary = summary_of(ElementTree.fromstring(f"""<testsuite>
            <testcase name="all" status="notrun"><skipped message="SKIP_RETURN_CODE=77"/>
                <system-out>{SKIPPED}</system-out></testcase>
            <testcase name="script" status="notrun"><skipped message="SKIP_RETURN_CODE=77"/>
                <system-out>looking\nno server\n</system-out></testcase>
            <testcase name="unbuilt" status="notrun"><skipped message="Unable to find executable"/></testcase>
            </testsuite>"""))
        self.assertEqual(summary.skipped, {"needs X (Valkey 9.0)": ["a.two"], "no server": ["script"]})
        self.assertEqual([name.split()[0] for name in summary.failed], ["unbuilt"])
        self.assertEqual(summary.passed, 0)

    def test_skipped_tests_are_counted_by_reason(self):
        summary = Summary()
        summary.add("integration.a", True, PASSED + SKIPPED.replace("needs X", "is slow") + 2 * SKIPPED)
        self.assertEqual(summary.skipped_counts(), ["single tests: 1 passed, 3 skipped",
                                                    "     2  needs X (Valkey 9.0)", "     1  is slow (Valkey 9.0)"])

    def test_a_test_that_skips_for_an_unexpected_reason_has_failed(self):
        summary = Summary()
        summary.add("integration.a", True, PASSED + SKIPPED)
        summary.allow_skipping_only(["needs X .*"])
        self.assertEqual(summary.failed, [])
        summary.allow_skipping_only(["needs X"])
        self.assertEqual(summary.failed, ["a.two should run on this server, but was skipped: needs X (Valkey 9.0)"])
        self.assertEqual(summary.skipped, {})


if __name__ == "__main__":
    unittest.main()
