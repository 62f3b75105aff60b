#!/usr/bin/env python3
"""Generates packaging/grafana/valkeyxx.json, the Grafana dashboard for the metrics of the library.

    scripts/generate/gen_dashboard.py           writes the file
    scripts/generate/gen_dashboard.py --check   writes nothing; fails if the file is not up to date

scripts/check/check_dashboard.py compares the metrics that it names with those that the library has.
"""
import argparse
import dataclasses
import json
import pathlib
import re
import sys
from typing import Any

FILE = pathlib.Path(__file__).resolve().parents[2] / "packaging/grafana/valkeyxx.json"
SOURCE = {"type": "prometheus", "uid": "${datasource}"}
WIDTH, HEIGHT = 8, 8  # of a panel; a row of the dashboard is 24 wide


@dataclasses.dataclass
class Panel:
    title: str
    description: str
    unit: str  # as Grafana names it
    # Legend and query. The legend may contain labels: "{{node}}". The selector of the job is added to each metric.
    queries: dict[str, str]


def rate(metric: str, by: str = "", function: str = "rate") -> str:
    return f"sum{f' by ({by})' if by else ''} ({function}({metric}[$__rate_interval]))"


def count(metric: str, by: str = "") -> str:
    return rate(metric, by, "increase")


def quantile(share: str, classes: str, by: str = "") -> str:
    durations = f'valkeyxx_command_duration_seconds_bucket{{class=~"{classes}",node!~"several|gone"}}'
    return f"histogram_quantile({share}, {rate(durations, by + ', le' if by else 'le')})"


DATA = "read|write|script|transaction|other"  # all classes but `blocking`, whose commands wait for other clients

CONFIRMED = rate('valkeyxx_confirmed_writes_total{node!="gone"}', "node")
GROUPS = rate('valkeyxx_confirmation_duration_seconds_count{node!="gone"}', "node")
GROUP_TIMES = rate('valkeyxx_confirmation_duration_seconds_bucket{node!="gone"}', "node, le")

ROWS = {
    "Traffic": [
        Panel("Commands by class", "Completed commands per second. A command for several nodes counts once for each "
              "node.", "ops", {"{{class}}": rate('valkeyxx_commands_total{node!~"several|gone"}', "class")}),
        Panel("Commands by node", "Completed commands per second of each node. A node with much more than the others "
              "has keys that are used very often. \"none\" stands for commands that were not sent.", "ops",
              {"{{node}}": rate('valkeyxx_commands_total{node!~"several|gone"}', "node")}),
        Panel("Unfinished commands", "Commands that have no result yet, and commands that wait because a limit such as "
              "max_in_flight is reached. If they grow, a node is too slow for the load.", "short",
              {"in progress": "sum(valkeyxx_commands_under_way)",
               "waiting for room": "sum(valkeyxx_commands_waiting_for_room)"}),
    ],
    "Latency": [
        Panel("Latency", "Time from the call to the result, including waits, redirects and retries. 50 %, 99 % and "
              "99.9 % of the commands took at most this long. Without commands that block, such as BLPOP.", "s",
              {"50 %": quantile("0.5", DATA), "99 %": quantile("0.99", DATA), "99.9 %": quantile("0.999", DATA)}),
        Panel("99th percentile by class", "99 % of the commands of each class took at most this long.", "s",
              {"{{class}}": quantile("0.99", DATA, "class")}),
        Panel("99th percentile by node", "99 % of the commands of each node took at most this long. One slow node "
              "points to its machine or network; if all are slow, check the program itself.", "s",
              {"{{node}}": quantile("0.99", DATA, "node")}),
    ],
    "Errors": [
        Panel("Failed commands", "Commands that failed, per second, by the error that the caller got.", "ops",
              {"{{kind}}": rate('valkeyxx_errors_total{node!="gone"}', "kind")}),
        Panel("Failed commands that may have run", "The connection was lost or the deadline passed after the command "
              "was sent. The caller has to find out whether a write took effect.", "short",
              {"may have run": count("valkeyxx_errors_may_have_run_total")}),
        Panel("Retries and redirects", "Commands that the client sent again, by the reason, and redirects that it "
              "followed. Callers notice only the delay.", "ops",
              {"retry: {{kind}}": rate("valkeyxx_retries_total", "kind"),
               "redirect: {{kind}}": rate("valkeyxx_redirects_total", "kind")}),
    ],
    "State of nodes": [
        Panel("Nodes that are not healthy", "How many programs see a node as slow, refusing or unreachable. If only a "
              "few do, check their machines and their network.", "short",
              {"{{node}}: {{kind}}": 'sum by (node, kind) (valkeyxx_node_state{kind!="healthy"}) > 0'}),
        Panel("Changes of state", "How often clients found a node slow, refusing, unreachable or healthy again. This "
              "also shows states that were too short to be sampled.", "short",
              {"{{kind}}": count('valkeyxx_events_total{kind=~"node_.*",node!="gone"}', "kind")}),
        Panel("Latency of nodes", "The recent time from sending a command to its reply, without waits in the client. "
              "The highest value of all programs.", "s", {"{{node}}": "max by (node) (valkeyxx_node_latency_seconds)"}),
        Panel("Limits on commands in flight", "How many commands the clients together allow in flight to a node that "
              "is slow or has just come back. The others wait in the clients. A healthy node has no limit.", "short",
              {"{{node}}": "sum by (node) (valkeyxx_in_flight_limit) > 0"}),
    ],
    "Reads from replicas": [
        Panel("Who answers, and why", "Reads per second that replicas were allowed to answer, by the role of the node "
              "that answered and the reason.", "ops",
              {"{{role}}: {{kind}}": rate("valkeyxx_reads_total", "role, kind")}),
        Panel("Lag of replicas", "For how long, at least, a replica had lacked a write of its primary when it was last "
              "asked. The highest value of all programs.", "s",
              {"{{node}}": "max by (node) (valkeyxx_replica_lag_seconds)"}),
        Panel("Share of reads", "The part of its turns that a node gets. It is 0 while the node is left out, and grows "
              "after it has recovered. The lowest value of all programs.", "percentunit",
              {"{{node}}": "min by (node) (valkeyxx_node_read_share)"}),
    ],
    "Confirmed writes": [
        Panel("Confirmed writes", "Writes per second that enough replicas have confirmed, by primary.", "ops",
              {"{{node}}": CONFIRMED}),
        Panel("Time to confirmation", "Time from sending the first write of a group until replicas have confirmed the "
              "group. 50 % and 99 % of the groups took at most this long. If it grows while the latency of the primary "
              "does not, check its replicas.", "s",
              {"{{node}}: 50 %": f"histogram_quantile(0.5, {GROUP_TIMES})",
               "{{node}}: 99 %": f"histogram_quantile(0.99, {GROUP_TIMES})"}),
        Panel("Size of groups", "How many writes share one WAIT, on average. The more do, the less each of them costs.",
              "short", {"{{node}}": f"{CONFIRMED} / {GROUPS}"}),
    ],
    "Connections": [
        Panel("Open connections", "Connections that are ready, including those of sessions and subscriptions.", "short",
              {"{{node}}": "sum by (node) (valkeyxx_connections)"}),
        Panel("Lost connections", "Connections that were lost or could not be established, by node.", "short",
              {"{{node}}": count('valkeyxx_disconnects_total{node!="gone"}', "node")}),
        Panel("Nodes that do not answer", "1 while a node leaves commands unanswered for longer than suspect_after.",
              "short", {"{{node}}": "max by (node) (valkeyxx_suspected)"}),
        Panel("Waiting for a node", "Commands that were sent and are unanswered, and commands that wait for a "
              "connection or a retry.", "short",
              {"{{node}}: sent": "sum by (node) (valkeyxx_in_flight)",
               "{{node}}: queued": "sum by (node) (valkeyxx_queued)"}),
        Panel("Unsent data", "Bytes that the network has not accepted yet. If they grow, the network to the node is "
              "too slow for the data.", "bytes", {"{{node}}": "sum by (node) (valkeyxx_queued_bytes)"}),
        Panel("Security", "Refused credentials, connections to a node without a verified certificate since the program "
              "started, and changed certificate files that cannot be used. All of them should be 0.", "short",
              {"refused credentials": count('valkeyxx_authentication_failures_total{node!="gone"}'),
               "unverified connections": "max(valkeyxx_unverified_connects_total)",
               "unusable certificate files": count("valkeyxx_certificate_renewal_failures_total")}),
    ],
    "Topology": [
        Panel("Changes", "Replicas that became primaries, and slots that moved without a failover, as each client has "
              "seen them.", "short", {"failovers": count("valkeyxx_failovers_total"),
                                      "moved slots": count("valkeyxx_slots_moved_total")}),
        Panel("Refreshes", "How often clients asked for the topology, found a change, or got no answer from a node.",
              "short", {"started": count("valkeyxx_topology_refreshes_total"),
                        "with a change": count("valkeyxx_topology_changes_total"),
                        "without an answer": count("valkeyxx_topology_refresh_failures_total")}),
        Panel("Nodes", "The nodes that clients use, by role.", "short",
              {"{{role}}": "count by (role) (max by (node, role) (valkeyxx_node_role))"}),
    ],
    "Client-side cache": [
        Panel("Hit ratio", "The share of cached commands that were answered without a request to the server.",
              "percentunit",
              {"hits": f"{rate('valkeyxx_cache_hits_total')} / "
                       f"({rate('valkeyxx_cache_hits_total')} + {rate('valkeyxx_cache_misses_total')})"}),
        Panel("Size", "Approximate memory of the cached replies.", "bytes", {"size": "sum(valkeyxx_cache_bytes)"}),
        Panel("Entries", "Cached replies, and connections on which nothing is cached because the node does not track "
              "keys.", "short", {"replies": "sum(valkeyxx_cache_entries)",
                                 "connections without caching": count('valkeyxx_not_tracked_total{node!="gone"}')}),
    ],
    "Pub/Sub": [
        Panel("Interrupted subscriptions", "Subscriptions that were lost, and those that are back. Messages may be "
              "missing in between.", "short", {"lost": count("valkeyxx_subscription_gaps_total"),
                                               "back": count("valkeyxx_subscription_gaps_ended_total")}),
        Panel("Refused subscriptions", "The user lacks the permission for a channel.", "short",
              {"refused": count("valkeyxx_subscription_refusals_total")}),
        Panel("Full queues", "How often the queue of a subscriber became full, so that messages were dropped: the "
              "subscriber is slower than its messages arrive.", "short",
              {"{{node}}": count('valkeyxx_events_total{kind="messages_dropped",node!="gone"}', "node")}),
    ],
    "Sentinel and clients": [
        Panel("Changes of the primary", "How often sentinels reported another primary.", "short",
              {"changes": count("valkeyxx_sentinel_switches_total")}),
        Panel("Clients", "Client objects that report to these metrics.", "short", {"clients": "sum(valkeyxx_clients)"}),
        Panel("Versions", "Programs by the version of valkeyxx that they use.", "short",
              {"{{version}}": "count by (version) (valkeyxx_build_info)"}),
    ],
}


def for_job(query: str) -> str:
    """The query for the chosen jobs only."""
    chosen = 'job=~"$job"'
    return re.sub(r"(valkeyxx_\w+)(?:\{(.*?)\})?",
                  lambda m: f"{m[1]}{{{chosen}{',' + m[2] if m[2] else ''}}}", query)


def panel_json(panel: Panel, number: int, x: int, y: int) -> dict[str, Any]:
    return {
        "id": number, "type": "timeseries", "title": panel.title, "description": panel.description,
        "datasource": SOURCE, "gridPos": {"h": HEIGHT, "w": WIDTH, "x": x, "y": y},
        "fieldConfig": {"defaults": {"unit": panel.unit, "min": 0, "custom": {"fillOpacity": 10}}, "overrides": []},
        "options": {"legend": {"displayMode": "list", "placement": "bottom"}, "tooltip": {"mode": "multi"}},
        "targets": [{"refId": chr(ord("A") + i), "datasource": SOURCE, "expr": for_job(query), "legendFormat": legend}
                    for i, (legend, query) in enumerate(panel.queries.items())],
    }


def dashboard() -> dict[str, Any]:
    panels: list[dict[str, Any]] = []
    y = 0
    for title, row in ROWS.items():
        panels.append({"id": len(panels) + 1, "type": "row", "title": title, "collapsed": False, "panels": [],
                       "gridPos": {"h": 1, "w": 24, "x": 0, "y": y}})
        y += 1
        for i, panel in enumerate(row):
            panels.append(panel_json(panel, len(panels) + 1, i * WIDTH % 24, y + i * WIDTH // 24 * HEIGHT))
        y += -(-len(row) * WIDTH // 24) * HEIGHT
    variables = [
        {"name": "datasource", "label": "Data source", "type": "datasource", "query": "prometheus"},
        {"name": "job", "label": "Job", "type": "query", "datasource": SOURCE, "refresh": 2, "multi": True,
         "query": "label_values(valkeyxx_build_info, job)", "includeAll": True, "allValue": ".*",
         "current": {"text": "All", "value": "$__all"}},
    ]
    return {"title": "valkeyxx", "uid": "valkeyxx", "description": "Clients of Valkey that use valkeyxx",
            "tags": ["valkey"], "schemaVersion": 39, "editable": True, "graphTooltip": 1, "refresh": "30s",
            "time": {"from": "now-1h", "to": "now"}, "templating": {"list": variables}, "panels": panels}


def main() -> int:
    parser = argparse.ArgumentParser(description="Generate the Grafana dashboard.")
    parser.add_argument("--check", action="store_true", help="write nothing, fail if the file would change")
    text = json.dumps(dashboard(), indent=2) + "\n"
    if not parser.parse_args().check:
        FILE.write_text(text)
    elif FILE.read_text() != text:
        print(f"{FILE.name} is not up to date; run scripts/generate/gen_dashboard.py", file=sys.stderr)
        return 1
    return 0


if __name__ == "__main__":
    sys.exit(main())
