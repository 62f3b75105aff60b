"""Reads exceptions.txt: what the check of compatibility leaves out, since an upgrade step tells users of it."""
from __future__ import annotations

from dataclasses import dataclass, field


@dataclass
class Breaks:
    files: list[str] = field(default_factory=list)
    tests: list[str] = field(default_factory=list)
    facts: list[str] = field(default_factory=list)

    def unexcused(self, complaints: list[str]) -> list[str]:
        """The complaints of interface.broken() that no exception covers, and the exceptions that cover none."""
        def covers(fact: str, complaint: str) -> bool:
            return complaint.startswith((f"{fact}: ", f"{fact}/", f"{fact}[]"))

        return [each for each in complaints if not any(covers(fact, each) for fact in self.facts)] + [
            f"{fact}: has not changed, or is no fact of the release; take it out of exceptions.txt"
            for fact in self.facts if not any(covers(fact, each) for each in complaints)]


def read(text: str, upgrading: str, release: str) -> Breaks:
    """Raises ValueError for a wrong line. Only the steps that begin at this release count."""
    steps = upgrading.partition(f"\n## From {release} to ")[2].partition("\n## ")[0]
    breaks = Breaks()
    kinds = {"file": breaks.files, "test": breaks.tests, "fact": breaks.facts}
    for number, line in enumerate(text.splitlines(), 1):
        if not line.strip() or line.startswith("#"):
            continue
        where = f"exceptions.txt, line {number}"
        step, *entries = (part.strip() for part in line.split("|"))
        if not entries:
            raise ValueError(f"{where}: write STEP | WHAT")
        if f"**{step}.**" not in steps:
            raise ValueError(f"{where}: docs/upgrading.md has no step '**{step}.**' from {release}; write that step")
        for entry in entries:
            kind, _, name = entry.partition(" ")
            if kind not in kinds or not name:
                raise ValueError(f"{where}: '{entry}' must be 'file PATH', 'test NAME' or 'fact PATH'")
            kinds[kind].append(name.strip())
    return breaks
