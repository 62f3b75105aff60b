#!/usr/bin/env python3
"""Runs the tour and a rolling restart through each network, each in namespaces of its own; see README.md."""
from __future__ import annotations

import argparse
import os
import pathlib
import shutil
import signal
import subprocess
import sys
import time

import among_pods
import behind_haproxy
import behind_twemproxy
from client_program import ClientProgram
from processes import Failure, run

NETWORKS = {
    "haproxy": behind_haproxy.check,
    "twemproxy": behind_twemproxy.check,
    "pods-single": among_pods.check_single,
    "pods-cluster": among_pods.check_cluster,
    "pods-sentinel": among_pods.check_sentinel,
}
NOTHING_RAN = 77  # as scripts/release/release_check.py expects
# When the first process of a PID namespace ends, the kernel ends all others in it. That process ends with unshare,
# and unshare with this program.
UNSHARE = ["setpriv", "--pdeathsig=KILL", "unshare", *([] if os.geteuid() == 0 else ["--map-root-user"]),
           "--net", "--mount", "--pid", "--kill-child"]


def environment(packages: pathlib.Path) -> dict[str, str]:
    """Without the caller's other variables, such as those for proxies or the resolver."""
    programs = [str(packages / folder) for folder in ("usr/sbin", "bin")]
    libraries = [str(folder) for pattern in ("usr/lib/*-linux-*", "lib/*-linux-*") for folder in packages.glob(pattern)]
    return {"PATH": ":".join(filter(None, [*programs, os.getenv("VALKEY_BIN_DIR"), os.environ["PATH"]])),
            "LD_LIBRARY_PATH": ":".join(filter(None, [*libraries, os.getenv("LD_LIBRARY_PATH")])), "LANG": "C.UTF-8"}


def check_inside(name: str, program: pathlib.Path) -> int:
    if os.getpid() != 1:
        sys.exit("--inside is only for this program's own use")
    client = ClientProgram(str(program))
    try:
        run("ip", "link", "set", "lo", "up")
        NETWORKS[name](client)
    except (Failure, OSError, subprocess.SubprocessError) as failure:
        client.judge("stopped", False, str(failure))
    return 1 if client.failures else 0


def check_in_namespaces(name: str, arguments: argparse.Namespace) -> bool:
    folder = arguments.logs / name
    shutil.rmtree(folder, ignore_errors=True)
    folder.mkdir(parents=True)
    print(name, flush=True)
    began = time.monotonic()
    command = [*UNSHARE, sys.executable, "-B", os.path.abspath(__file__), "--inside", str(arguments.program), name]
    passed = subprocess.run(command, cwd=folder, env=environment(arguments.packages)).returncode == 0
    print(f"{name} {'passed' if passed else 'FAILED'} in {time.monotonic() - began:.0f} s"
          f"{'' if passed else f'; its logs are in {folder}'}\n", flush=True)
    return passed


def main() -> int:
    def path(text: str) -> pathlib.Path:
        return pathlib.Path(text).resolve()

    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("program", type=path, help="valkeyxx_networks")
    parser.add_argument("names", nargs="*", metavar="NAME", help=f"only those that begin so: {', '.join(NETWORKS)}")
    parser.add_argument("--packages", type=path, default="build/networks/packages", help="where they are unpacked")
    parser.add_argument("--logs", type=path, default="build/logs/networks", help="gets a folder for each network")
    parser.add_argument("--inside", action="store_true", help=argparse.SUPPRESS)
    arguments = parser.parse_args()
    if arguments.inside:
        return check_inside(arguments.names[0], arguments.program)
    for beginning in arguments.names:
        if not any(name.startswith(beginning) for name in NETWORKS):
            parser.error(f"there is no network '{beginning}'; choose from {', '.join(NETWORKS)}")

    probe = subprocess.run([*UNSHARE, "true"], capture_output=True, text=True)
    if probe.returncode != 0:
        print("SKIPPED: all networks (this machine does not permit new network, mount and PID namespaces; that takes "
              f"root with CAP_SYS_ADMIN, or user namespaces: {probe.stderr.strip()})")
        return NOTHING_RAN
    chosen = [name for name in NETWORKS if name.startswith(tuple(arguments.names or [""]))]
    failed = [name for name in chosen if not check_in_namespaces(name, arguments)]
    print(f"FAILED: {', '.join(failed)}" if failed else f"passed: {', '.join(chosen)}")
    return 1 if failed else 0


if __name__ == "__main__":
    signal.signal(signal.SIGINT, signal.SIG_DFL)
    sys.exit(main())
