#!/usr/bin/env python3
"""Lists the tests that were skipped, by reason, and those that failed, from a JUnit report of CTest.

    scripts/servers/servers_summary.py REPORT
    scripts/servers/servers_summary.py REPORT --may-skip [PATTERN...]   a test that skips for another reason has failed
    scripts/servers/servers_summary.py REPORT --count-skipped           only how many were skipped for each reason

The last line has the server and the numbers. The exit code is 0 if tests have passed and none has failed; with
--count-skipped, if the report can be read.
"""
from __future__ import annotations

import argparse
import dataclasses
import re
import sys
from xml.etree import ElementTree

# What GoogleTest prints from the start of a test to its result.
TEST = re.compile(r"\[ RUN      \] (\S+)\n(.*?)\[ +(OK|SKIPPED|FAILED) +\] \1[ ,]", re.DOTALL)
REASON = re.compile(r": Skipped\n(.+)")
SERVER = re.compile(r"^server: (.+)$", re.MULTILINE)  # from tests/support/integration_main.cpp
NO_REASON = "no reason given"


@dataclasses.dataclass
class Summary:
    server: str = "unknown server"
    passed: int = 0
    skipped: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # by reason
    failed: list[str] = dataclasses.field(default_factory=list)

    def add(self, entry: str, succeeded: bool, output: str, *, skipped: bool = False) -> None:
        """Adds one entry of CTest, which is a run of a program."""
        if servers := SERVER.findall(output):
            self.server = servers[-1]  # the tests of modules may start another one
        tests = TEST.findall(output)
        for name, said, result in tests:
            if result == "OK":
                self.passed += 1
            elif result == "FAILED":
                self.failed.append(name)
            else:
                reason = REASON.search(said)
                self.skipped.setdefault(reason[1] if reason else NO_REASON, []).append(name)
        if skipped and not tests:  # such a program says why in its last line
            self.skipped.setdefault(output.strip().rpartition("\n")[2] or NO_REASON, []).append(entry)
        elif succeeded and not tests:  # a program without GoogleTest
            self.passed += 1
        if not succeeded and not skipped and all(result != "FAILED" for _, _, result in tests):
            self.failed.append(f"{entry} (the program failed, or did not run to its end)")

    def allow_skipping_only(self, patterns: list[str]) -> None:
        for reason in [one for one in self.skipped if not any(re.fullmatch(pattern, one) for pattern in patterns)]:
            self.failed += [f"{name} should run on this server, but was skipped: {reason}"
                            for name in self.skipped.pop(reason)]

    def skipped_counts(self) -> list[str]:
        """A line for each reason, the most frequent first. A test counts once for each of its parameters."""
        counts = sorted(((len(names), reason) for reason, names in self.skipped.items()), key=lambda c: (-c[0], c[1]))
        total = sum(count for count, _ in counts)
        return [f"single tests: {self.passed} passed, {total} skipped",
                *(f"{count:6}  {reason}" for count, reason in counts)]

    def text(self) -> str:
        lines = []
        for reason, names in sorted(self.skipped.items()):
            lines += [f"skipped: {reason}", *(f"    {name}" for name in sorted(names))]
        lines += [f"FAILED: {name}" for name in sorted(self.failed)]
        skipped = sum(map(len, self.skipped.values()))
        lines.append(f"{self.server}: {self.passed} passed, {skipped} skipped, {len(self.failed)} failed")
        return "\n".join(lines)


def summary_of(report: ElementTree.Element) -> Summary:
    summary = Summary()
    for entry in report.iter("testcase"):
        # CTest also reports a program that it cannot find as skipped, with another message.
        skipped = any(mark.get("message", "").startswith("SKIP_") for mark in entry.iter("skipped"))
        summary.add(entry.attrib["name"], entry.get("status") == "run", entry.findtext("system-out", ""),
                    skipped=skipped)
    return summary


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("report")
    parser.add_argument("--may-skip", nargs="*", metavar="PATTERN")
    parser.add_argument("--count-skipped", action="store_true")
    options = parser.parse_args()
    try:
        summary = summary_of(ElementTree.parse(options.report).getroot())
    except (OSError, ElementTree.ParseError) as error:
        print(f"no report of CTest: {error}")
        return 1
    if options.count_skipped:
        if summary.skipped:
            print(*summary.skipped_counts(), sep="\n")
        return 0
    if options.may_skip is not None:
        summary.allow_skipping_only(options.may_skip)
    print(summary.text())
    return 0 if summary.passed and not summary.failed else 1


if __name__ == "__main__":
    sys.exit(main())
