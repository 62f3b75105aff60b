#!/usr/bin/env python3
"""Runs scripts/servers/playground.sh as a new user does, and the first program of the documents on its cluster.

    playground_test.py PROGRAM      PROGRAM: the built examples/00_first.cpp
"""
from __future__ import annotations

import os
import pathlib
import random
import signal
import socket
import subprocess
import sys
import tempfile
import unittest

SCRIPT = pathlib.Path(__file__).resolve().parents[2] / "scripts/servers/playground.sh"
PROGRAM = ""


def is_free(port: int) -> bool:
    with socket.socket() as probe:
        probe.setsockopt(socket.SOL_SOCKET, socket.SO_REUSEADDR, 1)
        try:
            probe.bind(("127.0.0.1", port))
        except OSError:
            return False
    return True


def three_free_ports() -> int:
    """The first one. Each server also needs the port 10000 above its own. Other tests use ports from 22000 up."""
    starts = list(range(20000, 21990, 3))
    random.shuffle(starts)
    return next(p for p in starts if all(is_free(p + i + bus) for i in range(3) for bus in (0, 10000)))


class Playground(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory()
        self.addCleanup(folder.cleanup)
        self.left = pathlib.Path(folder.name)
        self.port = three_free_ports()

    def start(self, port: str) -> subprocess.Popen[str]:
        return subprocess.Popen([SCRIPT, port], env=dict(os.environ, TMPDIR=str(self.left)), text=True,
                                stdout=subprocess.PIPE, stderr=subprocess.PIPE)

    def refusal(self, port: str) -> tuple[int, str]:
        playground = self.start(port)
        _, said = playground.communicate(timeout=60)
        return playground.returncode, said

    def test_a_program_uses_the_cluster_until_ctrl_c(self) -> None:
        playground = self.start(str(self.port))
        self.addCleanup(playground.communicate)
        self.addCleanup(playground.terminate)
        assert playground.stdout
        word, url = playground.stdout.readline().split()
        self.assertEqual((word, url), ("URL", f"valkey://127.0.0.1:{self.port}"))
        said = subprocess.run([PROGRAM, url], check=True, stdout=subprocess.PIPE, text=True, timeout=60).stdout
        self.assertEqual(said, "user:1 is ada\n42 visits by 1 user\nnews: hello\n")

        playground.send_signal(signal.SIGINT)
        self.assertEqual(playground.wait(timeout=60), 0)
        self.assertTrue(all(is_free(self.port + i) for i in range(3)), "a server still runs")
        self.assertEqual(list(self.left.iterdir()), [])

    def test_a_port_in_use_is_named(self) -> None:
        with socket.create_server(("127.0.0.1", self.port + 1)):
            code, said = self.refusal(str(self.port))
        self.assertEqual(code, 1)
        self.assertIn(f"port {self.port + 1}", said)
        self.assertIn("Address already in use", said)
        self.assertEqual(list(self.left.iterdir()), [])

    def test_a_port_without_room_for_the_others_is_refused(self) -> None:
        for port in ("0", "80", "55534", "22000x"):
            code, said = self.refusal(port)
            self.assertEqual(code, 2)
            self.assertIn(f"'{port}' is not a port between 1024 and 55533", said)


if __name__ == "__main__":
    PROGRAM = sys.argv.pop(1)
    unittest.main()
