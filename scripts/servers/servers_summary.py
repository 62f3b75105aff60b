#!/usr/bin/env python3
"""Lists the tests that were skipped, by reason, and those that failed, from a JUnit report of CTest.

    scripts/servers/servers_summary.py REPORT

The last line has the server and the numbers. The exit code is 0 if tests have passed and none has failed.
"""
from __future__ import annotations

import dataclasses
import re
import sys
from xml.etree import ElementTree

# What GoogleTest prints from the start of a test to its result.
TEST = re.compile(r"\[ RUN      \] (\S+)\n(.*?)\[ +(OK|SKIPPED|FAILED) +\] \1[ ,]", re.DOTALL)
REASON = re.compile(r": Skipped\n(.+)")
SERVER = re.compile(r"^server: (.+)$", re.MULTILINE)  # from tests/support/integration_main.cpp


@dataclasses.dataclass
class Summary:
    server: str = "unknown server"
    passed: int = 0
    skipped: dict[str, list[str]] = dataclasses.field(default_factory=dict)  # by reason
    failed: list[str] = dataclasses.field(default_factory=list)

    def add(self, entry: str, succeeded: bool, output: str) -> None:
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
                self.skipped.setdefault(reason[1] if reason else "no reason given", []).append(name)
        if succeeded and not tests:  # a program without GoogleTest
            self.passed += 1
        if not succeeded and all(result != "FAILED" for _, _, result in tests):
            self.failed.append(f"{entry} (the program failed, or did not run to its end)")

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
        summary.add(entry.attrib["name"], entry.get("status") == "run", entry.findtext("system-out", ""))
    return summary


def main(path: str) -> int:
    try:
        summary = summary_of(ElementTree.parse(path).getroot())
    except (OSError, ElementTree.ParseError) as error:
        print(f"no report of CTest: {error}")
        return 1
    print(summary.text())
    return 0 if summary.passed and not summary.failed else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1]))
