"""Which tests a changed file concerns, for quick.py.

A file concerns the tests of every rule in CONCERNS that fits it, and those whose command names it or its test. A test
file also concerns itself, and a fixture the test files that include it.
"""
from __future__ import annotations

import dataclasses
import fnmatch
import functools
import os
import pathlib
import re

ROOT = pathlib.Path(__file__).resolve().parents[2]

EVERY_FACE = "integration.client_test integration.cluster_sync_test integration.cluster_async_test " \
    "integration.cluster_pipeline_test"
PUBLIC = "include/valkeyxx/"

# How a path begins, and its tests: names in CTest, in which * stands for anything, or programs, for all their tests.
CONCERNS = [
    # The library as a whole. All unit tests together take seconds.
    (r"(src|include)/", "unit.* structure.layers structure.mutations"),
    (r"src/(io|protocol|topology|routing|features|config|client)/|include/", EVERY_FACE),
    (r"src/(protocol|topology|routing|features|client)/",
     "simulation.* integration.cluster_redirect_test integration.transaction_test integration.session_test"),
    (r"include/", "structure.headers structure.libcxx structure.messages structure.view_of_reply "
                  "structure.unreadable_types structure.reference structure.configuration"),

    # Its subjects.
    (rf"src/(base|resp|command_core|commands)/|{PUBLIC}commands/",
     "integration.commands integration.commands_cluster_admin_test structure.commands"),
    (r"src/command_core/", "integration.command_*_test integration_servers structure.command_table"),
    (rf"src/commands/modules/|src/command_core/module_|{PUBLIC}modules/", "integration.modules integration_servers"),
    (rf"src/types/|{PUBLIC}(codec|structures|aggregates|convert)", "integration_types"),
    (r"src/io/", "integration.tls_test integration.connection_hostile_test integration.sockets_test"),
    (rf"src/io/tls/|{PUBLIC}tls", "integration_tls"),
    (r"src/telemetry/", "integration.observability_test integration.observed_*"),
    (r"src/secrets/", "integration.aws_iam_test integration.file_credentials_test"),
    (r"src/protocol/(handshake|http_connect|proxy_|socks5)", "integration.greeting_test integration.proxy_test"),
    (r"src/client/(connection|engine/nodes)/|src/routing/nodes/", "integration_connection"),
    (r"src/client/(connection/sending|engine/(threads|turns))/|src/io/tls/", "integration_writes"),
    (r"src/client/engine/fork", "integration.fork_*"),
    (r"src/client/engine/engine\.hpp", "structure.engine_without_asio"),
    (r"src/client/(engine/(requests|order)|pipeline|fanout|assembly)/|src/routing/(router|retry/|fanout/)",
     "integration_cluster"),
    (r"src/client/engine/requests/|src/routing/retry/", "chaos.portion"),
    (r"src/client/(api/[^/]+$|api/calls/|engine/(threads|turns|exclusive)/)|src/routing/apart/", "integration_client"),
    (r"src/client/api/lanes/|src/routing/lanes/", "integration.lanes_test integration.sentinel_lanes_test"),
    (rf"src/client/(api/(cancel|calls/)|engine/cancel)|{PUBLIC}(cancel|asio/cancel)", "integration_calls"),
    (rf"src/(features|client/api)/scan/|{PUBLIC}(async_)?scan", "integration.scan_test integration.cluster_scatter_*"),
    (r"src/features/blocking/|src/client/engine/exclusive/", "integration.blocking_*"),
    (r"src/(features|client)/exactly_once/", "integration_exactly_once integration_together chaos.exactly_once"),
    (rf"src/features/caching/|src/(client|protocol)/.*cache|{PUBLIC}(shared_)?cache",
     "integration_cache integration.sentinel_cache_test"),
    (r"src/(routing|client/engine)/reads/|src/client/discovery/replica_",
     "integration_replicas integration.cluster_reads_* integration.sentinel_reads_test"),
    (r"src/(routing|client)/replication/",
     "integration.confirmed_writes_test integration.replica_confirmation_test integration.wait_test"),
    (rf"src/(features|client|client/api)/pubsub/|{PUBLIC}(async_)?(subscriber|command_monitor)", "integration_pubsub"),
    (r"src/(topology|client/engine/topology)/|src/client/discovery/(cluster|topology)_", "integration_topology"),
    (rf"(src/(topology|client/api|client/discovery)/(shared_)?|{PUBLIC})sentinel", "integration_sentinel"),
    (rf"{PUBLIC}(asio|detail/(handler_|listener))", "integration_asio"),
    (rf"src/patterns/common/|{PUBLIC}patterns/(asio|detail/)", "integration_patterns"),
    (rf"src/patterns/lock/|{PUBLIC}(asio/)?lock", "integration.lock_* chaos.lock"),
    (rf"src/patterns/limiter/|{PUBLIC}patterns/rate_limiter", "integration.rate_limiter_test chaos.limiter"),
    (rf"src/patterns/consumer/|{PUBLIC}patterns/group_consumer",
     "integration.consumer_* integration.user_functions_test chaos.consumer"),
    (rf"src/patterns/cache_aside/|{PUBLIC}patterns/cache_aside",
     "integration.cache_aside_test integration.user_functions_test chaos.cache"),

    # What is built with it.
    (r"cli/", "unit.cli unit.fuzz integration_cli structure.mutations"),
    (r"demo/", "integration.demo"),
    (r"components/testing/", "unit.testing integration_testing"),
    (r"components/opentelemetry/|examples/opentelemetry/", "integration.opentelemetry_test"),
    (r"examples/", "structure.docs"),
    (r"examples/([^/]+$|codecs/)", "integration.examples_test"),
    (r"examples/recipes/", "integration.recipes_test"),
    (r"examples/(modules|similar_documents)", "integration.modules"),
    (r"examples/commands", "structure.reference"),
    (r"examples/testing/", "packaging.consumer"),
    (r"examples/(cxx17|libuv)/|tests/hosts/|cmake/\w+_boost", "packaging.hosts"),
    (r"bench/", "bench.*"),

    # Programs that test it.
    (r"tests/chaos/", "unit.chaos chaos.portion chaos.exactly_once"),
    (r"tests/patterns_faults/", "valkeyxx_patterns_faults"),
    (r"tests/simulation/", "simulation.*"),
    (r"tests/dialogues/", "simulation.dialogues integration.dialogues_test"),
    (r"tests/hand_over/", "unit.hand_over"),
    (r"tests/fuzz/", "unit.fuzz"),
    (r"tests/mutations/", "structure.mutations"),
    (r"tests/programs/(static_storage|short_of_memory|slow_clock)",
     "integration.static_storage_test integration.short_of_memory_test integration.slow_clock_test"),
    (r"tests/programs/sample_module", "integration.module_commands_test integration.dialogues_test"),
    (r"tests/programs/system_probe|src/io/system/", "integration.system_probe_test"),
    (r"tests/support/(\w+_main|common_headers)", "unit.base integration.client_test"),
    (r"tests/compile/(consumer/|take_built)", "packaging.consumer"),
    (r"tests/compile/coming_from/", "structure.docs packaging.exports"),

    # Documents, build files and scripts.
    (r"docs/|[^/]+\.md$", "structure.docs structure.reference structure.configuration structure.commands"),
    (r"tests/integration/README\.md", "integration.support_features_test"),
    (r"docs/durable-writes\.md", "integration.three_uses_test integration.cli_two_stores_test"),
    (r"docs/security\.md", "integration.rights_table_test"),
    (r"docs/observing\.md", "unit.telemetry"),
    (r"docs/(reference/options|connecting)\.md", "unit.config"),
    (r"docs/installing\.md|packaging/(conan|vcpkg)/", "structure.package_recipes"),
    (r"packaging/grafana/|scripts/generate/gen_dashboard", "structure.dashboard*"),
    (r"(.*/)?CMakeLists\.txt$|cmake/", "structure.layers structure.docs"),
    (r"src/CMakeLists\.txt|cmake/modules", "structure.*_finds_*"),
    (r"CMakeLists\.txt|cmake/(install|exports|valkeyxx)", "packaging.consumer packaging.exports"),
    (r"scripts/check/commands_not_offered", "structure.commands"),
    (r"scripts/generate/(header_reader|command_headers|gen_cli_pages)",
     "structure.reference* structure.configuration*"),
    (r"README\.md|examples/(hello|17_failover)", "packaging.readme"),
    (r"scripts/(steps|test/testing|servers/(other_)?servers|release/check_compatibility)\.sh", "structure.steps_work"),
    (r"scripts/(setup/|test/demo)", "structure.setup_works"),
    (r"scripts/test/quick", "structure.quick_*"),
]
# Only `make opentelemetry` adds the first to the build. CI has the simulation in the build of `make test`.
OPTIONAL = {"integration.opentelemetry_test", "simulation.*", "simulation.dialogues"}
# The targets that tests need although they are not their programs.
NEEDS = {
    "packaging.consumer": "valkeyxx valkeyxx_shared valkeyxx_testing",
    "packaging.hosts": "valkeyxx valkeyxx_shared valkeyxx_testing",
    "packaging.exports": "valkeyxx_shared valkeyxx_examples valkeyxx_coming_from",
    "packaging.readme": "valkeyxx_cli example_17_failover",
    "bench.costs": "bench/all",
    "bench.ycsb_runs": "valkeyxx_bench",
}


@dataclasses.dataclass(frozen=True)
class Entry:
    """A test of CTest."""
    name: str
    command: tuple[str, ...]

    def fits(self, pattern: str) -> bool:
        return fnmatch.fnmatchcase(self.name, pattern) or os.path.basename(self.command[0]) == pattern


@functools.cache
def project_files() -> list[str]:
    """Without git, which an unpacked release lacks."""
    found = []
    for folder, inner, files in os.walk(ROOT):
        if folder == str(ROOT):
            inner[:] = [name for name in inner if name not in ("build", ".git", ".cache")]
        found += [os.path.relpath(os.path.join(folder, file), ROOT) for file in files]
    return found


@functools.cache
def includers() -> dict[str, list[str]]:
    """For each header in tests/, the files there that include it."""
    found: dict[str, list[str]] = {}
    for file in project_files():
        if not file.startswith("tests/") or not file.endswith((".cpp", ".hpp")):
            continue
        for name in re.findall(r'^#include "(.+)"', (ROOT / file).read_text(), re.MULTILINE):
            for folder in ("tests", os.path.dirname(file)):
                found.setdefault(os.path.normpath(os.path.join(folder, name)), []).append(file)
    return found


def users_of(file: str) -> set[str]:
    """The file, and all in tests/ that include it or its header, also through others."""
    users: set[str] = set()
    waiting = [file]
    while waiting:
        if (one := waiting.pop()) not in users:
            users.add(one)
            waiting += includers().get(re.sub(r"\.cpp$", ".hpp", one), [])
    return users


def patterns_of_test_code(file: str) -> set[str]:
    patterns = set()
    for user in users_of(file):
        if match := re.fullmatch(r"tests/(unit|integration)/(\w+)/(\w+)\.cpp", user):
            kind, folder, stem = match.groups()
            # The files of some folders are one test of CTest. A file without tests serves its whole program.
            patterns |= {f"{kind}.{stem}", f"{kind}.{folder}"} if stem.endswith("_test") else {f"{kind}_{folder}"}
        elif user.endswith(".cpp"):
            patterns |= patterns_of_rules(user)
    return patterns


def patterns_of_rules(file: str) -> set[str]:
    return {pattern for beginning, tests in CONCERNS if re.match(beginning, file) for pattern in tests.split()}


def selected(entries: list[Entry], patterns: set[str], files: list[str]) -> list[Entry]:
    named = {str(ROOT / name) for file in files for name in (file, re.sub(r"\.(py|sh)$", "_test.py", file))}
    return [entry for entry in entries if any(map(entry.fits, patterns)) or not named.isdisjoint(entry.command)]


def concerned_by(changed: list[str], entries: list[Entry]) -> list[Entry]:
    patterns = {pattern for file in changed for pattern in patterns_of_rules(file) | patterns_of_test_code(file)}
    return selected(entries, patterns, changed)


def targets_for(entries: list[Entry], build: pathlib.Path) -> list[str]:
    programs = {pathlib.Path(entry.command[0]) for entry in entries}
    targets = {str(program.relative_to(build)) for program in programs if program.is_relative_to(build)}
    return sorted(targets | {target for entry in entries for target in NEEDS.get(entry.name, "").split()})


def problems_with(entries: list[Entry], files: list[str]) -> list[str]:
    """Rules that fit nothing, and tests that only a change to themselves or to a fixture would select."""
    problems = [f"no path begins with {beginning}" for beginning, _ in CONCERNS
                if not any(re.match(beginning, file) for file in files)]
    patterns = {pattern for _, tests in CONCERNS for pattern in tests.split()} | set(NEEDS)
    problems += [f"no test or program is named {pattern}" for pattern in sorted(patterns - OPTIONAL)
                 if not any(entry.fits(pattern) for entry in entries)]
    subjects = [file for file in files if not re.search(r"_test\.(cpp|py)$", file)]
    reached = selected(entries, {pattern for file in subjects for pattern in patterns_of_rules(file)}, subjects)
    return problems + [f"no change to what it tests selects {entry.name}" for entry in entries if entry not in reached]
