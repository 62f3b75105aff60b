"""Steal time: the share of the CPU time that the host of a virtual machine has given to others."""

from collections.abc import Callable
from dataclasses import dataclass
from pathlib import Path
from typing import TypeVar

T = TypeVar("T")

TRIES = 4


@dataclass(frozen=True)
class Ticks:
    """CPU time of the machine since its start."""

    stolen: int
    total: int

    def percent_stolen_since(self, before: "Ticks") -> float:
        passed = self.total - before.total
        return 100 * (self.stolen - before.stolen) / passed if passed else 0.0


def parse_ticks(stat: str) -> Ticks:
    """Reads the text of /proc/stat. The columns after steal are for guests, whose time is also in the first two."""
    columns = [int(word) for word in stat.split()[1:9]]
    return Ticks(stolen=columns[7], total=sum(columns))


def read_ticks() -> Ticks:
    return parse_ticks(Path("/proc/stat").read_text())


def quietest(measure: Callable[[], T], limit: float, ticks: Callable[[], Ticks] = read_ticks) -> tuple[T, float]:
    """Measures until at most `limit` percent were stolen, or TRIES times. Returns the try with the lowest percentage,
    and that percentage. The results have no part in the choice."""
    tries: list[tuple[T, float]] = []
    while len(tries) < TRIES and (not tries or tries[-1][1] > limit):
        before = ticks()
        result = measure()
        tries.append((result, ticks().percent_stolen_since(before)))
    return min(tries, key=lambda one: one[1])
