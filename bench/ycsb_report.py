"""What follows from the runs of YCSB's workloads: the rate to offer, the table and the plot."""

# mypy: allow-untyped-calls
# The older modules of this folder have no annotations.

from dataclasses import dataclass
from statistics import median
from typing import Any

from plots import MARGIN, WIDTH, Summary, series_of, sources
from programs import Case, Scenario
from report import spread, table
from svg import Drawing

Runs = list[dict[str, Any]]  # of one case, as the program prints them

COLUMNS = [  # title, key in a summary, format
    ("ops/s", "ops_per_second", "{:,.0f}"), ("±%", "ops_per_second_spread", "{:.0f}"),
    ("CPU µs/op", "cpu_us", "{:.1f}"), ("±%", "cpu_us_spread", "{:.0f}"), ("offered/s", "offered", "{:,}"),
    ("p50 µs", "p50_us", "{:,.0f}"), ("±%", "p50_us_spread", "{:.0f}"),
    ("p99 µs", "p99_us", "{:,.0f}"), ("±%", "p99_us_spread", "{:.0f}"),
]
WORKLOADS = {"ycsb_a": "A: 50 % updates", "ycsb_b": "B: 5 % updates"}


@dataclass(frozen=True)
class Panel:
    key: str  # in a summary
    title: str
    note: str
    form: str


PANELS = [Panel("ops_per_second", "Operations a second", "at full load; more is better", "{:,.0f}"),
          Panel("cpu_us", "Client's CPU time per operation", "at full load; less is better", "{:.1f} µs"),
          Panel("p99_us", "Latency, 99th percentile", "at equal load; less is better", "{:,.0f} µs")]


def offered_rates(full: dict[Case, Runs]) -> dict[Scenario, int]:
    """For each scenario, half of the median rate of its slowest client."""
    rates: dict[Scenario, list[float]] = {}
    for case, runs in full.items():
        rates.setdefault(case.scenario, []).append(median(run["ops_per_second"] for run in runs))
    return {scenario: max(1, round(min(of_clients) / 2)) for scenario, of_clients in rates.items()}


def summary_of(case: Case, placement: str, full: Runs, offered: int, paced: Runs) -> Summary:
    """The rate and the CPU time are those at full load, the latencies those at the offered rate."""
    summary: Summary = {"scenario": case.scenario.name, "width": case.scenario.width, "client": case.client,
                        "placement": placement, "offered": offered}
    for key, runs in (("ops_per_second", full), ("cpu_us", full), ("p50_us", paced), ("p99_us", paced)):
        values = [run[key] for run in runs]
        summary |= {key: median(values), f"{key}_spread": spread(values)}
    return summary | {"runs": full, "paced_runs": paced}


def as_text(results: dict[str, Any]) -> str:
    steal = [run["steal_percent"] for s in results["results"] for run in s["runs"] + s["paced_runs"]]
    lines = [table(results["results"], COLUMNS), "",
             f"Medians of {results['rounds']} rounds of {results['seconds']:g} s. ±%: the median deviation.",
             "ops/s and CPU are at full load. Latencies are at the offered rate, from when each call was due.",
             "at: b = the client runs on any CPU, the servers on one; f = the machine has only one.",
             f"Steal time: median {median(steal):.1f} %, highest {max(steal):.1f} %."]
    if missing := [peer for peer in results["peers_not_found"] if peer != "hiredis_ssl"]:
        lines.append(f"Peers not found when the programs were built: {', '.join(missing)}.")
    return "\n".join(lines)


def plot(results: dict[str, Any]) -> Drawing:
    """A row for each scenario and client, with a bar in each panel. All bars of a panel have one scale."""
    summaries: list[Summary] = results["results"]
    series = series_of(s["client"] for s in summaries)
    groups: dict[str, list[Summary]] = {}
    for s in summaries:
        groups.setdefault(f"{WORKLOADS[s['scenario'].rstrip('0123456789')]}, {s['width']} threads", []).append(s)

    row, heading, gap, top, left, label = 16, 24, 8, 84, 100, 72
    step = (WIDTH - MARGIN - left) / len(PANELS)
    bottom = top + len(groups) * (heading + gap) + len(summaries) * row
    title = "YCSB's workloads A and B on three shards"
    description = " ".join(
        f"Workload {name}, {s['client']}: " + "; ".join(f"{p.title} {p.form.format(s[p.key])}" for p in PANELS) + "."
        for name, group in groups.items() for s in group)
    drawing = Drawing(WIDTH, bottom + 52, title, description)
    drawing.text(MARGIN, 22, title, "ink head")
    for i, panel in enumerate(PANELS):
        drawing.text(left + i * step, 52, panel.title, "ink head")
        drawing.text(left + i * step, 69, panel.note, "faint")

    y = float(top)
    for name, group in groups.items():
        drawing.path([(MARGIN, y), (WIDTH - MARGIN, y)], "rule")
        drawing.text(MARGIN, y + 13, f"Workload {name}")
        drawing.text(left + 2 * step, y + 13, f"at {group[0]['offered']:,} a second", "faint")
        y += heading
        for s in group:
            drawing.text(left - 8, y + row / 2, s["client"], "ink", "end")
            for i, panel in enumerate(PANELS):
                length = (step - label) * s[panel.key] / max(other[panel.key] for other in summaries)
                drawing.bar(left + i * step, y + 2, length, row - 4, series[s["client"]].look)
                drawing.text(left + i * step + length + 5, y + row / 2, panel.form.format(s[panel.key]), "faint")
            y += row
        y += gap
    drawing.path([(MARGIN, y), (WIDTH - MARGIN, y)], "rule")
    drawing.text(MARGIN, y + 16, "Latency is measured at half the rate of the slowest client, from when each call was "
                 f"due. Medians of {results['rounds']} rounds.", "faint")
    drawing.text(MARGIN, y + 34, f"{sources(results, series)}. Servers and client share a machine with "
                 f"{results['machine']['cpus']} CPUs.", "faint")
    return drawing
