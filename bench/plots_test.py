#!/usr/bin/env -S python3 -B
"""Tests of plots.py and svg.py."""

import tempfile
import unittest
from pathlib import Path
from xml.etree import ElementTree

from plots import Series, series_of, ticks, write_plots
from svg import Drawing

SVG = "{http://www.w3.org/2000/svg}"


def summary(client, *, shape="sync", width=1, title="GET, one at a time", cpu=1.5, **more):
    return {"client": client, "shape": shape, "width": width, "title": title, "cpu_ratio": cpu, **more}


def drawn(*summaries):
    """The plots of these results by name, parsed."""
    results = {"machine": {"server": "Server v=8.0.1 sha=0"}, "versions": {"hiredis": "1.4.1", "redis++": "1.3"},
               "results": list(summaries)}
    with tempfile.TemporaryDirectory() as folder:
        return {path.name: ElementTree.parse(path).getroot() for path in write_plots(results, Path(folder) / "new")}


def texts(plot):
    return [t.text for t in plot.iter(SVG + "text")]


class SeriesTest(unittest.TestCase):
    def test_own_client_is_first_and_variants_share_the_look_of_their_client(self):
        found = series_of(["redis++-pool8", "hiredis", "redis++", "valkeyxx+async", "valkeyxx", "hiredis"])
        self.assertEqual(list(found.items()), [
            ("valkeyxx", Series("series0", False)), ("valkeyxx+async", Series("series0", True)),
            ("hiredis", Series("series1", False)),
            ("redis++", Series("series2", False)), ("redis++-pool8", Series("series2", True))])

    def test_more_clients_than_looks_share_the_last_one(self):
        self.assertEqual(series_of("abcdefgh")["h"], Series("series4", False))


class TicksTest(unittest.TestCase):
    def test_marks_are_round_and_cover_the_highest_value(self):
        self.assertEqual(ticks(1.06), [0, 0.2, 0.4, 0.6, 0.8, 1.0, 1.2])
        self.assertEqual(ticks(2), [0, 0.25, 0.5, 0.75, 1, 1.25, 1.5, 1.75, 2])
        self.assertEqual(ticks(5.65), [0, 1, 2, 3, 4, 5, 6])
        self.assertEqual(ticks(31), [0, 5, 10, 15, 20, 25, 30, 35])


class DrawingTest(unittest.TestCase):
    def test_title_and_description_name_the_image_and_text_is_escaped(self):
        drawing = Drawing(100, 50, "a < b", "c & d")
        drawing.text(1, 2, "<e>")
        root = ElementTree.fromstring(str(drawing))
        self.assertEqual(root.get("role"), "img")
        named = {e.get("id"): e.text for e in root if e.get("id")}
        self.assertEqual([named[i] for i in root.get("aria-labelledby").split()], ["a < b", "c & d"])
        self.assertEqual(texts(root), ["<e>"])


class PlotsTest(unittest.TestCase):
    def test_bars_are_as_long_as_their_ratios(self):
        plot = drawn(summary("valkeyxx", cpu=1.25), summary("hiredis", cpu=2.5))["commands.svg"]
        lengths = {r.get("class"): float(r.get("width")) for r in plot.iter(SVG + "rect")}
        self.assertAlmostEqual(lengths["series1"] / lengths["series0"], 2, places=2)
        self.assertIn("1.25", texts(plot))
        self.assertIn("Valkey 8.0.1, hiredis 1.4.1", texts(plot))

    def test_lines_connect_the_numbers_of_threads_in_order(self):
        plot = drawn(*(summary("valkeyxx", shape="threads", width=width, title=f"{width} threads", ops_ratio=width / 8)
                       for width in (32, 8, 128)))["threads.svg"]
        dots = [(float(c.get("cx")), float(c.get("cy"))) for c in plot.iter(SVG + "circle")][1:4]  # [0]: the legend
        self.assertEqual(dots, sorted(dots))
        self.assertEqual([y for _, y in dots], sorted((y for _, y in dots), reverse=True))

    def test_description_has_the_figures(self):
        plot = drawn(summary("valkeyxx", cpu=1.25), summary("hiredis", cpu=2.5))["commands.svg"]
        self.assertIn("GET, one at a time: valkeyxx 1.25, hiredis 2.50.", plot.find(SVG + "desc").text)

    def test_raw_observers_and_results_without_a_ratio_are_left_out(self):
        without = summary("valkeyxx", shape="async")
        del without["cpu_ratio"]
        self.assertEqual(drawn(summary("raw"), summary("valkeyxx+metrics"), without), {})


if __name__ == "__main__":
    unittest.main()
