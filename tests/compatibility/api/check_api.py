#!/usr/bin/python3
"""Compares the public headers with those of released versions, and fails if a program for one of these may break.

    check_api.py TODAY RELEASED...      folders with the layout of this repository, the oldest release first

What a later release has changed in the same way is accepted, since programs rely on that too; but never that something
is removed or can no longer be called. Needs Debian's python3-clang-16.
"""
from __future__ import annotations

import argparse
import sys
import tomllib
from collections import defaultdict
from pathlib import Path

from comparison import Finding, Verdict, differences
from declarations import Headers, HeadersDoNotCompile


def reviewed_in(file: Path, root: Path) -> set[str]:
    """Raises ValueError for an entry without a reason, or without a test below the root."""
    findings = set()
    for number, entry in enumerate(tomllib.loads(file.read_text()).get("change", []), start=1):
        if not entry.get("findings") or not entry.get("reason") or not (root / entry.get("test", "")).is_file():
            raise ValueError(f"{file}: change {number} needs `findings`, a `reason`, and the path of its `test`")
        findings.update(entry["findings"])
    return findings


def complaints(releases: dict[str, Headers], today: Headers, reviewed: set[str]) -> list[str]:
    names = list(releases)
    affected: dict[Finding, list[str]] = defaultdict(list)
    unused = set(reviewed)
    for number, name in enumerate(names):
        settled = {each.text for later in names[number + 1:] for each in differences(releases[name], releases[later])}
        for finding in differences(releases[name], today):
            unused.discard(str(finding))
            is_settled = finding.verdict != Verdict.BREAKS and finding.text in settled
            if not is_settled and not (finding.verdict == Verdict.MAY_BREAK and str(finding) in reviewed):
                affected[finding].append(name)
    found = [f"{finding}\n    for {', '.join(which)}, this {finding.verdict.value}"
             for finding, which in affected.items()]
    found += [f"{each}\n    is not found any more: remove it from reviewed.toml" for each in unused]
    return sorted(found)


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("today", type=Path)
    parser.add_argument("released", type=Path, nargs="+")
    parser.add_argument("--reviewed", type=Path, default=Path(__file__).with_name("reviewed.toml"))
    given = parser.parse_args()
    try:
        reviewed = reviewed_in(given.reviewed, given.today)
        releases = {folder.name: Headers(folder) for folder in given.released}
        found = complaints(releases, Headers(given.today), reviewed)
    except (HeadersDoNotCompile, OSError, ValueError) as failure:
        print(failure, file=sys.stderr)
        return 2
    counts = ", ".join(f"{len(list(headers.all()))} of {name}" for name, headers in releases.items())
    print(*found, f"{len(found)} findings in the declarations: {counts}", sep="\n")
    return 1 if found else 0


if __name__ == "__main__":
    sys.exit(main())
