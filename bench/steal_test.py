"""Tests of steal.py."""

import itertools
import unittest

from steal import TRIES, Ticks, parse_ticks, quietest, read_ticks


def choose(percentages: list[int], limit: float) -> tuple[tuple[int, float], int]:
    """What quietest() returns if the tries, numbered from 0, lose these percentages; and how many it has made."""
    readings = iter([ticks for stolen in percentages for ticks in (Ticks(0, 0), Ticks(stolen, 100))])
    numbers = itertools.count()
    return quietest(lambda: next(numbers), limit, lambda: next(readings)), next(numbers)


class StealTest(unittest.TestCase):
    def test_reads_the_line_for_all_cpus_without_guest_time(self) -> None:
        self.assertEqual(parse_ticks("cpu  1 2 3 4 5 6 7 8 100 100\ncpu0 0 0 0 0 0 0 0 0 0 0\n"), Ticks(8, 36))

    def test_reads_this_machine(self) -> None:
        now = read_ticks()
        self.assertLess(now.stolen, now.total)

    def test_nothing_is_stolen_in_no_time(self) -> None:
        self.assertEqual(Ticks(5, 50).percent_stolen_since(Ticks(5, 50)), 0)

    def test_stops_at_the_first_quiet_try(self) -> None:
        self.assertEqual(choose([9, 2, 0], limit=2), ((1, 2), 2))

    def test_takes_the_quietest_if_none_is_quiet(self) -> None:
        self.assertEqual(choose([9, 4, *[7] * TRIES], limit=2), ((1, 4), TRIES))


if __name__ == "__main__":
    unittest.main()
