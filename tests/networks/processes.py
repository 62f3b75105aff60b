"""Starts programs, and waits for conditions. What is still running ends with the PID namespace."""
from __future__ import annotations

import subprocess
import time
from collections.abc import Callable

PATIENCE = 45  # seconds; a run that passes never waits so long


class Failure(Exception):
    """Ends the checks of one network."""


def run(*command: str) -> str:
    done = subprocess.run(command, stdin=subprocess.DEVNULL, capture_output=True, text=True, timeout=PATIENCE)
    if done.returncode != 0:
        raise Failure(f"{' '.join(command)} has failed: {done.stdout}{done.stderr}".strip())
    return done.stdout


def start(name: str, *command: str) -> subprocess.Popen[bytes]:
    """Appends the output to NAME.log."""
    with open(f"{name}.log", "ab") as log:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=log, stderr=log)


def wait_until(what: str, holds: Callable[[], object]) -> None:
    deadline = time.monotonic() + PATIENCE
    while not holds():
        if time.monotonic() > deadline:
            raise Failure(f"waited {PATIENCE} s in vain until {what}")
        time.sleep(0.05)
