"""Takes clients through one incident together. It runs in namespaces of its own, and writes to the current folder."""
from __future__ import annotations

import contextlib
import itertools
import os
import socket
import subprocess
import threading
import time
from collections.abc import Sequence
from pathlib import Path

from incidents.catalogue import Incident, pause
from incidents.deployments import Deployment
from incidents.figures import LAST_SECONDS, Course, Figures, measure, served_share
from incidents.programs import TAGS, Program
from processes import Failure, run, wait_until

WATCH = 15  # seconds after the servers accept writes again
DELIVERY = 0.7  # seconds for the last message to arrive


class Publisher(threading.Thread):
    """Sends ten messages a second to each channel, straight to the present primary."""

    def __init__(self, site: Deployment) -> None:
        super().__init__(daemon=True)
        self._site = site
        self.commands = {"news": "PUBLISH"} | ({"{b}news": "SPUBLISH"} if site.mode == "cluster" else {})
        self.acknowledged: list[tuple[str, int, float]] = []
        self.is_over = threading.Event()

    def run(self) -> None:
        for number in itertools.count():
            for channel, command in self.commands.items():
                at = self._site.primary
                # A message without acknowledgement does not count, and there are many while the primary is down.
                with contextlib.suppress(OSError), socket.create_connection((at.address, at.port), 0.5,
                                                                            (at.address, 0)) as connection:
                    connection.sendall(f"{command} {channel} {number}\r\n".encode())
                    if connection.recv(1) == b":":
                        self.acknowledged.append((channel, number, time.monotonic()))
            if self.is_over.wait(0.1):
                return


def start_load(program: Program, site: Deployment, has_pool: bool) -> subprocess.Popen[bytes]:
    words = [program.name, site.mode, ",".join(site.seeds), *(["pool"] if has_pool else [])]
    with open(f"{program.name}.out", "w") as output, open(f"{program.name}.log", "w") as errors:
        return subprocess.Popen([*program.command, *words], stdin=subprocess.DEVNULL, stdout=output, stderr=errors)


def output_of(name: str) -> str:
    return Path(f"{name}.out").read_text(errors="replace")


def check_staging(site: Deployment, publisher: Publisher, course: Course,
                  loads: dict[str, subprocess.Popen[bytes]]) -> None:
    """In these cases the figures would not mean what they say."""
    for name, load in loads.items():
        if load.poll() is not None:
            raise Failure(f"the program for {name} has ended with the code {load.returncode}")
    if {on for on, _, at in course.published if at >= course.ended - LAST_SECONDS} != set(publisher.commands):
        raise Failure("the servers accept no messages at the end")
    for server in site.frozen:
        if not os.waitid(os.P_PID, server.process.pid, os.WSTOPPED | os.WNOHANG | os.WNOWAIT):
            raise Failure(f"another program has continued the frozen {server.name}")


def take_through(incident: Incident, programs: Sequence[Program]) -> dict[str, Figures]:
    run("ip", "link", "set", "lo", "up")
    site = incident.deployment()
    publisher = Publisher(site)
    publisher.start()
    loads = {p.name: start_load(p, site, incident.has_pool)
             for p in programs if p.has_sentinel or site.mode != "sentinel"}
    signs = [f"set {len(TAGS) - 1} ", *(f"message {channel}" for channel in publisher.commands)]
    for name, sign in itertools.product(loads, signs):
        wait_until(f"{name} prints '{sign}'", lambda: sign in output_of(name))
    pause(3)

    began = time.monotonic()
    incident.happen(site)
    repaired = time.monotonic()
    time.sleep(WATCH)
    publisher.is_over.set()
    publisher.join()
    time.sleep(DELIVERY)
    course = Course(began, time.monotonic(), publisher.acknowledged)
    check_staging(site, publisher, course, loads)

    for load in loads.values():
        load.kill()
    for load in loads.values():
        load.wait()
    figures = {name: measure(course, output_of(name), [site.elements_of(f"{tag}{name}:list") for tag in TAGS])
               for name in loads}
    if incident.has_pool:
        for name, each in figures.items():
            each["served"] = served_share(output_of(name), began, repaired)
    return figures
