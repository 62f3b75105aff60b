#!/usr/bin/env -S python3 -B
"""Tests of ycsb_report.py."""

import json
import unittest
from pathlib import Path
from xml.etree import ElementTree

from programs import Case, Scenario
from ycsb_report import as_text, offered_rates, plot, summary_of

SVG = "{http://www.w3.org/2000/svg}"
A8 = Scenario("ycsb_a8", "threads", 8, "cluster", "")
B32 = Scenario("ycsb_b32", "threads", 32, "cluster", "")


def case(scenario, client):
    return Case(scenario, client, Path())


def run(rate=1, cpu=1, p50=1, p99=1):
    return {"ops_per_second": rate, "cpu_us": cpu, "p50_us": p50, "p99_us": p99, "steal_percent": 0}


def summary(scenario, client, rate, cpu, p99):
    return summary_of(case(scenario, client), "b", [run(rate, cpu)], 15000, [run(p99=p99)])


def results(*summaries):
    """As they are read from their file."""
    return json.loads(json.dumps({
        "machine": {"server": "Server v=8.0.1 sha=0", "cpus": 2}, "versions": {"hiredis": "1.4.1"}, "rounds": 1,
        "seconds": 1, "peers_not_found": ["hiredis_ssl", "libvalkey"], "results": summaries}))


def drawn(*summaries):
    return ElementTree.fromstring(str(plot(results(*summaries))))


class FiguresTest(unittest.TestCase):
    def test_a_scenario_is_offered_half_the_median_rate_of_its_slowest_client(self):
        full = {case(A8, "fast"): [run(10), run(900), run(1000)], case(A8, "slow"): [run(700), run(400), run(300)],
                case(B32, "fast"): [run(60)], case(B32, "slow"): [run(80)]}
        self.assertEqual(offered_rates(full), {A8: 200, B32: 30})

    def test_rate_and_cpu_time_are_from_full_load_and_latencies_from_the_offered_rate(self):
        s = summary_of(case(A8, "c"), "b", [run(n, n + 1, n + 2, n + 3) for n in (90, 10, 20)], 7,
                       [run(n, n + 1, n + 2, n + 3) for n in (200, 900, 100)])
        self.assertEqual([s[key] for key in ("ops_per_second", "cpu_us", "p50_us", "p99_us")], [20, 21, 202, 203])

    def test_the_table_has_the_figures_and_names_the_missing_peers(self):
        lines = as_text(results(summary(A8, "valkeyxx", 60000, 7.5, 120))).splitlines()
        self.assertEqual(lines[2].replace(" ", ""), "|ycsb_a8|valkeyxx|b|60,000|0|7.5|0|15,000|1|0|120|0|")
        self.assertTrue(lines[-1].endswith(": libvalkey."))


class PlotTest(unittest.TestCase):
    def test_bars_of_a_panel_have_one_scale_in_all_scenarios(self):
        root = drawn(summary(A8, "valkeyxx", 60000, 5, 400), summary(B32, "hiredis", 30000, 15, 100))
        ours, theirs = ([float(r.get("width")) for r in root.iter(SVG + "rect") if r.get("class") == look]
                        for look in ("series0", "series1"))
        self.assertEqual([round(a / b, 2) for a, b in zip(ours, theirs)], [2, 0.33, 4])

    def test_a_row_has_its_client_and_its_figures_below_its_scenario(self):
        root = drawn(summary(A8, "valkeyxx", 60000, 5, 400), summary(B32, "valkeyxx", 30000, 15, 100))
        rows = {}
        for text in root.iter(SVG + "text"):
            rows.setdefault(float(text.get("y")), []).append(text.text)
        self.assertEqual([rows[y] for y in sorted(rows)][3:7], [
            ["Workload A: 50 % updates, 8 threads", "at 15,000 a second"], ["valkeyxx", "60,000", "5.0 µs", "400 µs"],
            ["Workload B: 5 % updates, 32 threads", "at 15,000 a second"], ["valkeyxx", "30,000", "15.0 µs", "100 µs"]])
        self.assertLess(max(rows), float(root.get("height")))
        self.assertIn("8 threads, valkeyxx: Operations a second 60,000;", root.find(SVG + "desc").text)


if __name__ == "__main__":
    unittest.main()
