"""What a client has suffered in an incident, from the output of its load program. No I/O."""
from __future__ import annotations

import math
from collections import Counter
from collections.abc import Sequence
from dataclasses import dataclass
from typing import NotRequired, TypedDict

from incidents.programs import TAGS

LAST_SECONDS = 3  # of the course; they show whether a client has recovered
ARRIVAL = 0.01  # seconds between the requests for a pool, as in clients/
IN_TIME = 1  # seconds from the arrival of such a request to its reply


@dataclass(frozen=True)
class Course:
    """Times are seconds of the monotonic clock."""

    began: float
    ended: float
    published: Sequence[tuple[str, int, float]]  # channel, number and time of each acknowledged message


class Figures(TypedDict):
    lost: int  # acknowledged pushes that the list lacks
    doubled: int  # elements that the list has more than once
    stale: int  # reads that have missed the caller's own write
    failed: int  # callers that have got an error. A count of calls would only show which client fails quickly.
    missed: int  # acknowledged messages that have not arrived
    pause: float  # the longest time for which a caller had no successful write
    writes_stuck: int  # 1: at the end, a caller has no successful writes
    messages_stuck: int  # 1: at the end, no messages of some channel arrive
    served: NotRequired[float]  # only with a pool: see served_share()


def lines_of(output: str) -> list[list[str]]:
    return [line.split() for line in output.split("\n")[:-1]]  # The program was killed, perhaps within a line.


def served_share(output: str, died: float, replaced: float) -> float:
    """The per cent of a pool's requests for the healthy shards that succeed in time, while the first shard is dead.

    A request that no worker has ever taken has no line, so the arrivals are counted by their schedule.
    """
    requests = [(int(words[2]), float(words[3]), float(words[4]), words[5])
                for words in lines_of(output) if words[0] != "message"]
    origin = requests[0][1] - requests[0][0] * ARRIVAL
    first, last = (math.ceil((time - origin) / ARRIVAL) for time in (died, replaced))
    healthy = {number for number in range(first, last) if number % len(TAGS) != 0}
    served = {number for number, start, end, outcome in requests if outcome == "ok" and end - start <= IN_TIME}
    return round(100 * len(served & healthy) / len(healthy), 1)


def measure(course: Course, output: str, lists: Sequence[Sequence[int]]) -> Figures:
    """`lists` has the elements of the client's lists at the end. A push that they lack is no successful write."""
    stored = Counter((tag, number) for tag, elements in enumerate(lists) for number in elements)
    writes: dict[tuple[str, int], list[float]] = {(kind, tag): [] for kind in ("push", "set")
                                                  for tag in range(len(lists))}
    outcomes: Counter[str] = Counter()
    arrived, failed_callers = set(), set()
    for kind, *words in lines_of(output):
        if kind == "message":
            arrived.add((words[0], int(words[1])))
            continue
        tag, number, end, outcome = int(words[0]), int(words[1]), float(words[3]), words[4]
        if kind == "push" and outcome == "ok" and (tag, number) not in stored:
            outcomes["lost"] += 1
        elif course.began <= end <= course.ended:
            outcomes[outcome] += 1
            if outcome == "error":
                failed_callers.add((kind == "push", tag))
            if outcome == "ok" and kind != "get":
                writes[kind, tag].append(end)
    times = [[course.began, *ends, course.ended] for ends in writes.values()]
    last = course.ended - LAST_SECONDS
    recent = {(channel, number) for channel, number, time in course.published if time >= last}
    return {
        "lost": outcomes["lost"],
        "doubled": sum(count > 1 for count in stored.values()),
        "stale": outcomes["stale"],
        "failed": len(failed_callers),
        "missed": sum(time >= course.began and (channel, number) not in arrived
                      for channel, number, time in course.published),
        "pause": round(max(later - earlier for each in times for earlier, later in zip(each, each[1:])), 2),
        "writes_stuck": int(any(not ends or ends[-1] < last for ends in writes.values())),
        "messages_stuck": int({channel for channel, _ in recent} != {channel for channel, _ in recent & arrived}),
    }
