#!/usr/bin/env python3
"""Tests of interface.py: what it reads in help texts and JSON, and what it takes for a break."""
import copy
import json
import tempfile
import unittest
from pathlib import Path

import interface

RELEASED = json.loads((Path(__file__).resolve().parent / "released.json").read_text())
HELP = """Do things
Usage: it [OPTIONS]

Options:
  -h,--help                   Print this
  --deadline TIME             How long, such as 250ms (default: 5s)
  --mode sync|async=sync Excludes: --raw
                              What to do
  -2 Excludes: -3             Speak RESP2

Subcommands:
  primary                     Say where
"""


class Broken(unittest.TestCase):
    def setUp(self):
        self.today = copy.deepcopy(RELEASED)

    def complaints(self):
        return interface.broken(RELEASED, self.today)

    def test_same_facts_and_new_ones_break_nothing(self):
        self.today["options"]["exec"]["--within"] = "5s"
        self.today["answers"]["topology --json"]["fields"]["nodes"][0]["version"] = "str"
        self.today["metrics"]["valkeyxx_new_total"] = []
        self.assertEqual(self.complaints(), [])

    def test_renamed_json_field(self):
        node = self.today["answers"]["topology --json"]["fields"]["nodes"][0]
        node["host"] = node.pop("address")
        self.assertEqual(self.complaints(), ["/answers/topology --json/fields/nodes[]/address: is gone"])

    def test_list_that_has_become_empty(self):
        self.today["answers"]["topology --json"]["fields"]["nodes"] = []
        self.assertEqual(self.complaints(), ["/answers/topology --json/fields/nodes: is empty"])

    def test_changed_default(self):
        self.today["defaults"]["command_timeout"] = "10 s"
        self.today["options"]["exec"]["--deadline"] = "1s"
        self.assertEqual(self.complaints(), ['/options/exec/--deadline: was "5s", is "1s"',
                                             '/defaults/command_timeout: was "5 s", is "10 s"'])

    def test_exit_code_and_label_and_option(self):
        self.today["answers"]["exec PING"]["exit_code"] = 3
        self.today["metrics"]["valkeyxx_commands_total"].remove("class")
        del self.today["options"]["pipe"]["--chunk"]
        self.assertEqual(self.complaints(), ["/options/pipe/--chunk: is gone",
                                             "/answers/exec PING/exit_code: was 0, is 3",
                                             "/metrics/valkeyxx_commands_total/class: is gone"])

    def test_exit_code_and_finding_of_doctor(self):
        diagnosis = self.today["faults"]["fill-memory fact"]["doctor"]
        diagnosis["exit_code"] = 2
        del diagnosis["memory_full"]
        self.assertEqual(self.complaints(), ["/faults/fill-memory fact/doctor/exit_code: was 3, is 2",
                                             "/faults/fill-memory fact/doctor/memory_full: is gone"])

    def test_field_that_was_null_may_have_a_value_but_must_stay(self):
        node = self.today["answers"]["top --json"]["fields"]["nodes"][0]
        node["reason"] = "str"
        del node["lag_bytes"]
        self.assertEqual(self.complaints(), ["/answers/top --json/fields/nodes[]/lag_bytes: is gone"])


class Reading(unittest.TestCase):
    def test_options_and_their_defaults(self):
        self.assertEqual(interface.options_in(HELP),
                         {"-h": "", "--help": "", "--deadline": "5s", "--mode": "sync", "-2": ""})

    def test_page_of_options_has_defaults(self):
        page = Path(__file__).resolve().parents[3] / "docs/reference/options.md"
        self.assertEqual(interface.defaults_in(page)["command_timeout"], "5 s")

    def test_options_of_two_groups_with_one_name_both_count(self):
        with tempfile.NamedTemporaryFile("w") as page:
            print("| `tls.enabled` | | yes | |\n| `cache.enabled` | | no | |", file=page, flush=True)
            self.assertEqual(interface.defaults_in(Path(page.name)), {"enabled": "no and yes"})

    def test_recording_is_json(self):
        self.assertEqual(json.loads(interface.as_text(RELEASED)), RELEASED)

    def test_shape_names_fields_and_types(self):
        self.assertEqual(interface.shape_of({"a": [{"b": 1}, {"b": 2}], "c": True, "d": None}),
                         {"a": [{"b": "number"}], "c": "bool", "d": "NoneType"})
        self.assertEqual(interface.shape_of({"127.0.0.1:7000": "PONG"}), {"ADDRESS": "str"})


if __name__ == "__main__":
    unittest.main()
