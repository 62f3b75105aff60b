#!/usr/bin/env python3
"""Draws docs/images/top.svg and bench-plot.svg: the real program, while a playground loses a primary.

    scripts/generate/draw_top.py PROGRAM PORT      PROGRAM: the built valkeyxx; PORT: the first of six free ones
"""
import contextlib
import html
import os
import re
import subprocess
import sys
import termios
from collections.abc import Iterator
from pathlib import Path
from typing import Any

IMAGES = Path(__file__).resolve().parents[2] / "docs/images"
COLUMNS, LINES = 121, 22
CELL_WIDTH, CELL_HEIGHT, MARGIN = 8, 20, 20
BARS = "▁▂▃▄▅▆▇"
# By the last parameter of the sequence that selects them.
COLOURS = {"0": "#c9d1d9", "1": "#f0f6fc", "2": "#8b949e", "31": "#ff7b72", "32": "#56d364", "33": "#e3b341",
           "34": "#58a6ff", "35": "#d2a8ff", "36": "#39c5cf"}
# By the number of the update after which they come.
FAULTS = {3: "half-move-slot cart:7", 5: "move-slot cart:7", 9: "kill-primary user:1"}
UPDATES = 14


@contextlib.contextmanager
def running(words: list[str], **options: Any) -> Iterator[subprocess.Popen[str]]:
    with subprocess.Popen(words, text=True, **options) as process:
        try:
            yield process
        finally:
            process.terminate()


def last_frame(program: str, port: str) -> str:
    url = f"valkey://127.0.0.1:{port}"
    ours, theirs = os.openpty()
    termios.tcsetwinsize(theirs, (LINES, COLUMNS))
    load = [program, "bench", "--url", url, "--mode", "async", "--rate", "3000", "--depth", "1000", "--seconds", "600",
            "--deadline", "250ms", "--size", "300", "--plot", str(IMAGES / "bench-plot.svg")]
    terminal = {"TERM": "xterm", "LANG": "C.UTF-8"}
    with running(load), running([program, "top", "--url", url], stdin=theirs, stdout=theirs, env=terminal):
        os.close(theirs)
        output = b""
        for update in range(1, UPDATES + 2):
            while output.count(b"\x1b[H") < update:
                output += os.read(ours, 65536)
            if update in FAULTS:
                subprocess.run([program, "playground", "--port", port, *FAULTS[update].split()], check=True)
    return output.split(b"\x1b[H")[UPDATES].decode().replace("\x1b[K", "")


def shapes_of(line: str, y: int) -> Iterator[str]:
    """Each word has its own position and bars are rectangles, so that the reader's font does not matter."""
    x, style = MARGIN, ["0"]
    for codes, word in re.findall(rf"\x1b\[([\d;]+)m|([ {BARS}]|[!-~]+)", line):
        fill = f'fill="{COLOURS[style[-1]]}"'
        if codes:
            style = codes.split(";")
        elif word in BARS:
            height = 2 * (BARS.index(word) + 1)
            yield f'<rect x="{x}" y="{y + 2 - height}" width="{CELL_WIDTH - 1}" height="{height}" {fill}/>'
        elif word != " ":
            weight = ' font-weight="bold"' if "1" in style else ""
            length = CELL_WIDTH * len(word)
            yield f'<text x="{x}" y="{y}" textLength="{length}" {fill}{weight}>{html.escape(word)}</text>'
        x += CELL_WIDTH * len(word)


def to_svg(frame: str) -> str:
    width, height = COLUMNS * CELL_WIDTH + 2 * MARGIN, LINES * CELL_HEIGHT + 2 * MARGIN
    lines = ["".join(shapes_of(line, MARGIN + 14 + i * CELL_HEIGHT)) for i, line in enumerate(frame.split("\n"))]
    return "\n".join([
        f'<svg xmlns="http://www.w3.org/2000/svg" width="{width}" height="{height}" viewBox="0 0 {width} {height}"',
        'role="img" font-family="Menlo,DejaVu Sans Mono,Consolas,monospace" font-size="13.3">',
        "<title>valkeyxx top: a primary is down, and its replica has replaced it</title>",
        '<rect width="100%" height="100%" rx="8" fill="#161b22"/>', *filter(None, lines), "</svg>\n"])


def main() -> None:
    if len(sys.argv) != 3:
        sys.exit(__doc__)
    program, port = sys.argv[1:]
    with running([program, "playground", "--port", port], stdout=subprocess.PIPE) as playground:
        if not playground.stdout or not playground.stdout.readline():
            sys.exit("the playground has not started")
        frame = last_frame(program, port)
    if "failover" not in frame:
        sys.exit("the failover came too late for the picture: run this again")
    (IMAGES / "top.svg").write_text(to_svg(frame))


if __name__ == "__main__":
    main()
