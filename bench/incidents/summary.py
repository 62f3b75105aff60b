"""The figures of all rounds as text. No I/O."""
from __future__ import annotations

import statistics
from collections.abc import Callable
from dataclasses import dataclass
from typing import TypedDict

from incidents.figures import Figures

OURS = "valkeyxx"
STORE = "store"


class Results(TypedDict):
    clients: dict[str, dict[str, str]]  # version and settings
    rounds: list[dict[str, dict[str, Figures]]]  # by incident and client


@dataclass(frozen=True)
class Measure:
    title: str
    of: Callable[[Figures], float]
    least_lead: float  # A smaller difference between two clients is chance.
    least_part: float = 0  # The same, as a part of valkeyxx's figure.
    is_more_better: bool = False


# Whether one write more falls into a stall of replication depends only on when the caller has started.
WRONG = Measure("writes lost or doubled", lambda f: f["lost"] + f["doubled"], 0.3, least_part=0.1)
STALE = Measure("stale reads", lambda f: f["stale"], 0.3)
PAUSE = Measure("seconds without writes", lambda f: f["pause"], 0.3)
FAILED = Measure("callers with an error", lambda f: f["failed"], 1)
MISSED = Measure("messages missed", lambda f: f["missed"], 2)
WRITES_STUCK = Measure("writes not back", lambda f: f["writes_stuck"], 0.3)
MESSAGES_STUCK = Measure("messages not back", lambda f: f["messages_stuck"], 0.3)
SERVED = Measure("requests for the healthy shards that are served in time", lambda f: f["served"], 2,
                 is_more_better=True)


def with_pool(results: Results) -> list[str]:
    """The incidents that have the measure SERVED."""
    return [name for name, figures in results["rounds"][0].items() if any("served" in f for f in figures.values())]


def mean(results: Results, incident: str, client: str, measure: Measure) -> float | None:
    """None: the client does not support the deployment."""
    rounds = [each[incident][client] for each in results["rounds"] if client in each[incident]]
    return statistics.fmean(map(measure.of, rounds)) if rounds else None


def is_ahead(results: Results, incident: str, client: str, measure: Measure) -> bool:
    """Whether a peer has done better than valkeyxx with its defaults."""
    theirs, ours = mean(results, incident, client, measure), mean(results, incident, OURS, measure)
    if client == STORE or theirs is None or ours is None:
        return False
    lead = theirs - ours if measure.is_more_better else ours - theirs
    return lead >= max(measure.least_lead, measure.least_part * ours)


def details(incident: str, figures: dict[str, Figures]) -> str:
    """Leaves out the harm that is 0."""
    lines = [f"  {client:11}" + "  ".join(f"{name} {value}" for name, value in each.items()
                                          if value or name == "served")
             for client, each in figures.items()]
    return "\n".join([incident, *lines])


def span(values: list[float]) -> str:
    least, greatest = round(min(values)), round(max(values))
    return f"{least:,}" if least == greatest else f"{least:,} to {greatest:,}"


def total(results: Results, client: str, measure: Measure) -> str:
    """The least and the greatest sum of a round."""
    return span([sum(measure.of(figures[client]) for figures in each.values() if client in figures)
                 for each in results["rounds"]])


def report(results: Results) -> str:
    """In Markdown."""
    measures = (WRONG, STALE, PAUSE, WRITES_STUCK, FAILED, MISSED, MESSAGES_STUCK)
    lines = [f"The least and the greatest sum of a round. Rounds: {len(results['rounds'])}.", "",
             "| client | incidents | " + " | ".join(measure.title for measure in measures) + " |",
             "|---|" + "--:|" * (len(measures) + 1)]
    for client in results["clients"]:
        incidents = sum(client in figures for figures in results["rounds"][0].values())
        lines.append(f"| {client} | {incidents} | " + " | ".join(total(results, client, m) for m in measures) + " |")
    if pools := with_pool(results):
        lines += ["", f"While a shard is dead: {SERVED.title}.", "",
                  "| client | " + " | ".join(pools) + " |", "|---|" + "--:|" * len(pools)]
        for client in results["clients"]:
            shares = (span([SERVED.of(each[name][client]) for each in results["rounds"]]) for name in pools)
            lines.append(f"| {client} | " + " | ".join(f"{share} %" for share in shares) + " |")
    lines += ["", "| client | version | settings |", "|---|---|---|"]
    lines += [f"| {name} | {its['version']} | {its['settings']} |" for name, its in results["clients"].items()]
    return "\n".join(lines)
