"""The figures as a grid: a row for each incident, and a column for each measure and client. No I/O.

Bars below it show what each pool has served.
"""
from __future__ import annotations

import math

from incidents import summary
from incidents.catalogue import INCIDENTS
from incidents.summary import Measure, Results
from svg import Drawing

# Each with the value at which a cell has its full colour.
PANELS = ((summary.WRONG, 100), (summary.PAUSE, 25), (summary.FAILED, 30), (summary.MISSED, 300))
# If the second is not 0, the first is only as great as the time of watching allows.
CUT_SHORT = {summary.PAUSE: summary.WRITES_STUCK, summary.MISSED: summary.MESSAGES_STUCK}
GROUPS = {"Cluster": "Cluster", "Sentinel": "Sentinel", "Name": "One host name", "Forwarder": "Behind HAProxy"}
POOL = "Shard dead for 25 s"
MARGIN, LABELS, CELL, ROW, GAP, HEAD = 12, 146, 32, 17, 10, 100


def text_of(value: float, measure: Measure) -> str:
    if value == 0:
        return "0"
    return f"{value:.1f}" if value < (9.95 if measure is summary.PAUSE else 0.95) else f"{value:.0f}"


def draw_cell(page: Drawing, x: float, y: float, results: Results, where: tuple[str, str], panel: int) -> None:
    measure, full = PANELS[panel]
    value = summary.mean(results, *where, measure)
    if value is None:
        page.text(x + CELL / 2, y, "–", "faint", "middle")
        return
    box = (x + 1, y - ROW / 2 + 1, CELL - 2, ROW - 2)
    if value >= measure.least_lead:
        page.bar(*box, "series1", opacity=0.15 + 0.6 * min(1, math.sqrt(value / full)))
    if summary.is_ahead(results, *where, measure):
        page.frame(*box, "series2")
    is_stuck = measure in CUT_SHORT and summary.mean(results, *where, CUT_SHORT[measure])
    page.text(x + CELL / 2, y, text_of(value, measure), "ink head" if is_stuck else "ink" if value else "faint",
              "middle")


def look_of(client: str) -> str:
    return "series0 head" if client in (summary.OURS, summary.STORE) else "ink"


def draw_shares(page: Drawing, top: float, width: float, results: Results) -> None:
    """A row for each client, and a column of bars for each incident with a pool."""
    pools = summary.with_pool(results)
    step = (width - 2 * MARGIN - LABELS + GAP) / len(pools)
    full = step - GAP - 52  # leaves room for the figure
    page.text(MARGIN, top, POOL, "ink head")
    page.text(MARGIN + LABELS, top, f"{summary.SERVED.title}, by one pool of workers. More is better.", "ink head")
    for row, client in enumerate(results["clients"], 2):
        page.text(MARGIN + 8, top + row * ROW, client, look_of(client))
    for column, incident in enumerate(pools):
        x = MARGIN + LABELS + column * step
        page.text(x, top + ROW, INCIDENTS[incident].title)
        for row, client in enumerate(results["clients"], 2):
            y, share = top + row * ROW, summary.mean(results, incident, client, summary.SERVED) or 0
            page.bar(x, y - 5, full, 10, "rule")
            page.bar(x, y - 5, full * share / 100, 10, "series0")
            page.text(x + full + 48, y, f"{share:.0f} %", "ink", "end")
            if summary.is_ahead(results, incident, client, summary.SERVED):
                page.frame(x + full + 4, y - ROW / 2 + 1, 48, ROW - 2, "series2")


def draw(results: Results) -> str:
    clients, incidents, rounds = list(results["clients"]), list(results["rounds"][0]), len(results["rounds"])
    pools = summary.with_pool(results)
    groups = {name: POOL if name in pools else GROUPS[INCIDENTS[name].deployment.__name__] for name in incidents}
    panel_width = max(len(clients), 5) * CELL + GAP
    width = 2 * MARGIN + LABELS + len(PANELS) * panel_width - GAP
    height = HEAD + (len(incidents) + len(set(groups.values()))) * ROW + 72
    titles = [measure.title for measure, _ in PANELS] + [summary.SERVED.title] * bool(pools)
    page = Drawing(width, height + (len(clients) + 3) * ROW * bool(pools), f"Clients in {len(incidents)} incidents",
                   f"For each incident and for {', '.join(clients)}: {', '.join(titles)}.")

    def left_of(panel: int, column: int) -> int:
        return MARGIN + LABELS + panel * panel_width + column * CELL

    for panel, (measure, _) in enumerate(PANELS):
        page.text(left_of(panel, 0) + 4, 20, measure.title, "ink head")
        for column, client in enumerate(clients):
            page.upright_text(left_of(panel, column) + CELL / 2, HEAD, client, look_of(client))
    y, group = HEAD - ROW / 2, ""
    for incident in incidents:
        if groups[incident] != group:
            y, group = y + ROW, groups[incident]
            page.text(MARGIN, y, group, "ink head")
            page.path([(MARGIN + LABELS, y), (width - MARGIN, y)], "rule")
        y += ROW
        page.text(MARGIN + 8, y, INCIDENTS[incident].title)
        for panel in range(len(PANELS)):
            for column, client in enumerate(clients):
                draw_cell(page, left_of(panel, column), y, results, (incident, client), panel)
    page.frame(MARGIN + 1, y + 20, CELL - 2, ROW - 2, "series2")
    legend = ["A peer is ahead of valkeyxx with its defaults. Less is better. "
              f"Each figure is the mean of {rounds} round{'s' * (rounds > 1)}.",
              "store: valkeyxx with confirmed exactly-once writes. A dash: the client has no support for Sentinel.",
              "Bold: in some round, the client had not recovered 15 s after the servers accepted writes again."]
    for line, words in enumerate(legend):
        page.text(MARGIN + CELL + 6, y + 27.5 + line * ROW, words, "faint")
    if pools:
        draw_shares(page, height + ROW / 2, width, results)
    return str(page)
