#!/usr/bin/env -S python3 -B
"""Draws the plots of docs/performance.md from results that run.py has written.

    bench/plots.py build/bench.json docs/images

commands.svg    CPU time of an operation relative to raw, for each scenario and client
threads.svg     operations per second and CPU time relative to raw, over the number of threads
"""

import argparse
import json
import math
import re
import sys
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from svg import CHARACTER, SERIES, Drawing

WIDTH = 840  # pixels, as wide as a page on GitHub
MARGIN = 20
# Options, observers and other ways to get a result are compared with the plain client, not with raw.
VARIANTS = {"valkeyxx+metrics", "valkeyxx+log", "valkeyxx+visit", "valkeyxx+take", "valkeyxx+coroutine",
            "valkeyxx+awaitable", "valkeyxx+nodelay", "valkeyxx+interval", "valkeyxx+cache", "valkeyxx+once",
            "valkeyxx+tracing", "valkeyxx+replicas", "valkeyxx+pipeline", "asio-post",
            "hiredis+wait", "raw+script+wait", "valkeyxx+confirmed", "valkeyxx+once+confirmed"}

Summary = dict[str, Any]  # as summarize() in report.py returns it


@dataclass(frozen=True)
class Series:
    """How the results of a client look."""
    look: str
    variant: bool  # of a client with the same look, as valkeyxx+async is one of valkeyxx


def series_of(clients: Iterable[str]) -> dict[str, Series]:
    """The looks, in the order of a legend: variants follow their client."""
    found: dict[str, Series] = {}
    looks = 0
    for client in sorted(set(clients), key=lambda c: (not c.startswith("valkeyxx"), c)):
        base = next((known for known in found if re.match(re.escape(known) + r"[+-]\w", client)), None)
        if base is None:
            found[client] = Series(f"series{min(looks, SERIES - 1)}", False)
            looks += 1
        else:
            found[client] = Series(found[base].look, True)
    return found


def ticks(highest: float) -> list[float]:
    """Round numbers from 0 to at least `highest`, at most 8 steps."""
    exponent = math.floor(math.log10(highest)) - 1
    steps = (factor * 10.0 ** e for e in range(exponent, exponent + 3) for factor in (1, 2, 2.5, 5))
    step = next(s for s in steps if s * 8 >= highest)
    return [round(i * step, 6) for i in range(math.ceil(highest / step - 1e-9) + 1)]


def legend(drawing: Drawing, y: float, series: dict[str, Series], *, lines: bool) -> None:
    sign = 24 if lines else 12
    x = float(MARGIN)
    for client, s in series.items():
        if lines:
            drawing.path([(x, y), (x + sign, y)], s.look, thickness=2, dashed=s.variant)
            drawing.dot(x + sign / 2, y, s.look, hollow=s.variant)
        else:
            drawing.bar(x, y - 6, sign, 12, s.look, opacity=0.5 if s.variant else 1)
        drawing.text(x + sign + 6, y, client)
        x += sign + 6 + len(client) * CHARACTER + 20
    drawing.path([(x, y), (x + 24, y)], "ink", dashed=True)
    drawing.text(x + 30, y, "raw")


def sources(results: dict[str, Any], series: dict[str, Series]) -> str:
    """The versions of what was measured."""
    server = re.search(r"\bv=(\S+)", results["machine"]["server"])
    versions = [f"{client} {version}" for client, version in results["versions"].items() if client in series]
    return ", ".join([f"Valkey {server[1]}" if server else results["machine"]["server"], *versions])


def described(groups: dict[str, list[tuple[str, float]]]) -> str:
    return ". ".join(f"{title}: " + ", ".join(f"{client} {ratio:.2f}" for client, ratio in values)
                     for title, values in groups.items()) + "."


def commands_plot(results: dict[str, Any], summaries: list[Summary]) -> Drawing:
    """Groups of bars, one for each scenario."""
    series = series_of(s["client"] for s in summaries)
    order = list(series)
    groups: dict[str, list[tuple[str, float]]] = {}
    for s in summaries:
        groups.setdefault(s["title"], []).append((s["client"], s["cpu_ratio"]))
    for values in groups.values():
        values.sort(key=lambda v: order.index(v[0]))

    bar, gap, left, top = 13, 10, 310, 78
    marks = ticks(max(s["cpu_ratio"] for s in summaries))
    scale = (WIDTH - MARGIN - 36 - left) / marks[-1]  # 36: the figure behind the longest bar
    bottom = top + sum(len(values) * bar + gap for values in groups.values())
    title = "CPU time of an operation, relative to a raw socket loop"
    drawing = Drawing(WIDTH, bottom + 66, title, "Less is better. " + described(groups))
    drawing.text(MARGIN, 22, title, "ink head")
    legend(drawing, 46, series, lines=False)
    for mark in marks:
        x = left + mark * scale
        drawing.path([(x, top - 6), (x, bottom)], "rule")
        drawing.text(x, bottom + 12, f"{mark:g}", "faint", "middle")
    drawing.text((left + WIDTH - MARGIN) / 2, bottom + 30, "CPU time / raw (less is better)", "faint", "middle")

    y = float(top)
    for name, values in groups.items():
        drawing.text(left - 10, y + len(values) * bar / 2, name, "ink", "end")
        for client, ratio in values:
            shown = series[client]
            drawing.bar(left, y + 1, ratio * scale, bar - 2, shown.look, opacity=0.5 if shown.variant else 1)
            drawing.text(left + ratio * scale + 5, y + bar / 2, f"{ratio:.2f}", "faint")
            y += bar
        y += gap
    drawing.path([(left + scale, top - 6), (left + scale, bottom)], "ink", dashed=True)
    drawing.text(MARGIN, bottom + 52, sources(results, series), "faint")
    return drawing


def panel(drawing: Drawing, left: float, summaries: list[Summary], series: dict[str, Series], key: str,
          axis: str) -> None:
    """One figure of the summaries over the number of threads. The steps of that axis are powers of two."""
    top, bottom, right = 96, 336, left + 355
    threads = sorted({s["width"] for s in summaries})
    first, last = math.log2(threads[0]), math.log2(threads[-1])
    marks = ticks(max(1.0, *(s[key] for s in summaries)))

    def x_of(width: int) -> float:
        return left + 15 + (right - left - 30) * ((math.log2(width) - first) / (last - first) if last > first else 0.5)

    def y_of(ratio: float) -> float:
        return bottom - (bottom - top) * ratio / marks[-1]

    drawing.text(left, top - 22, axis)
    for mark in marks:
        drawing.path([(left, y_of(mark)), (right, y_of(mark))], "rule")
        drawing.text(left - 6, y_of(mark), f"{mark:g}", "faint", "end")
    drawing.path([(left, y_of(1)), (right, y_of(1))], "ink", dashed=True)
    for width in threads:
        drawing.text(x_of(width), bottom + 14, str(width), "faint", "middle")
    drawing.text((left + right) / 2, bottom + 32, "threads", "faint", "middle")
    for client, look in reversed(series.items()):  # the first one in front
        points = sorted((x_of(s["width"]), y_of(s[key])) for s in summaries if s["client"] == client)
        drawing.path(points, look.look, thickness=2, dashed=look.variant)
        for x, y in points:
            drawing.dot(x, y, look.look, hollow=look.variant)


def threads_plot(results: dict[str, Any], summaries: list[Summary]) -> Drawing:
    series = series_of(s["client"] for s in summaries)
    axes = (("ops_ratio", "operations per second / raw (more is better)"),
            ("cpu_ratio", "CPU time of an operation / raw (less is better)"))
    groups = {f"{s['title']}, {axis}": [(o["client"], o[key]) for o in summaries if o["title"] == s["title"]]
              for key, axis in axes for s in summaries}
    title = "Threads that each send one command at a time, relative to raw sockets"
    drawing = Drawing(WIDTH, 408, title, described(groups))
    drawing.text(MARGIN, 22, title, "ink head")
    legend(drawing, 46, series, lines=True)
    for left, (key, axis) in zip((50, 465), axes):
        panel(drawing, left, summaries, series, key, axis)
    drawing.text(MARGIN, 392, sources(results, series), "faint")
    return drawing


def write_plots(results: dict[str, Any], folder: Path) -> list[Path]:
    """Writes each plot that the results have figures for, and returns the files."""
    compared = [s for s in results["results"]
                if s["client"] != "raw" and s["client"] not in VARIANTS and "cpu_ratio" in s
                and not s.get("scenario", "").startswith(("everyday", "random"))  # their ratios are to hiredis
                and not s.get("scenario", "").endswith("_1node")]  # a line has one point for each number of threads
    files = []
    for name, plot, shapes in (("commands.svg", commands_plot, {"sync", "pipeline", "async"}),
                               ("threads.svg", threads_plot, {"threads"})):
        shown = [s for s in compared if s["shape"] in shapes]
        if shown:
            folder.mkdir(parents=True, exist_ok=True)
            (folder / name).write_text(str(plot(results, shown)), encoding="utf-8")
            files.append(folder / name)
    return files


def main() -> None:
    parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
    parser.add_argument("results", type=Path, help="the file that run.py --json names")
    parser.add_argument("folder", type=Path, help="where the plots go")
    asked = parser.parse_args()
    try:
        files = write_plots(json.loads(asked.results.read_text()), asked.folder)
    except (OSError, ValueError, KeyError) as error:
        sys.exit(f"bench/plots.py: {asked.results} cannot be drawn: {error!r}")
    print("\n".join(map(str, files)) or f"{asked.results} has no results relative to raw: nothing was drawn")


if __name__ == "__main__":
    main()
