"""Writes the page with the table of the headers and the index of all names."""
from __future__ import annotations

import itertools
import re
from collections.abc import Iterator

from .names import Names, Place
from .outline import last_name
from .prose import Prose, bullet

PAGE = "README.md"
INTRODUCTION = """\
The declarations and comments of the public headers. All names are in the namespace `valkeyxx`. The functions that
create the server's commands are also listed by group, under [Commands](../commands/README.md).

- [Headers](#headers)
- [Types and functions](#types-and-functions), from A to Z
- [Members](#members): member functions, fields and enumerators, from A to Z"""
KINDS = {"variable": "constant", "forward": "struct"}


def blocks(names: Names) -> Iterator[str]:
    yield INTRODUCTION
    yield "## Headers"
    rows = ["| header | contents |", "|---|---|"]
    for header in names.api.headers:
        first = re.split(r"(?<=\.)\s", header.introduction)[0]
        rows.append(f"| [{header.path}]({header.page}) | {Prose(names, PAGE).line(first)} |")
    yield "\n".join(rows)
    free: list[tuple[str, str]] = []
    members: dict[str, list[Place]] = {}
    for name, places in sorted(names.places.items()):
        if places[0].owner:
            members.setdefault(last_name(name), []).append(places[0])
        else:
            free.append((last_name(name), entry(name, places)))
    yield from by_letters("Types and functions", "Names", free)
    yield from by_letters("Members", "Members", [
        (name, f"`{name}`: " + ", ".join(place.link(place.owner.removeprefix("commands::"), PAGE) for place in places))
        for name, places in members.items()])


def entry(name: str, places: list[Place]) -> str:
    namespace, _, own = name.rpartition("::")
    kind = places[0].declaration.kind
    what = KINDS.get(kind, kind) + (f" in `{namespace}`" if namespace else "")
    if len(places) == 1:
        return f"{places[0].link(f'`{own}`', PAGE)}: {what}"
    headers = (place.link(place.page.removeprefix("../").removesuffix(".md") + ".hpp", PAGE) for place in places)
    return f"`{own}`: {what}; see {', '.join(headers)}"


def by_letters(title: str, short_title: str, entries: list[tuple[str, str]]) -> Iterator[str]:
    ordered = sorted(entries, key=lambda each: each[0].lower())
    letters = {letter: [text for _, text in group]
               for letter, group in itertools.groupby(ordered, lambda each: each[0][0].upper())}
    yield f"## {title}"
    yield "\n".join(f"[{letter}](#{short_title.lower()}-{letter.lower()})" for letter in letters)
    for letter, texts in letters.items():
        yield f"### {short_title}: {letter}"
        yield "\n".join(map(bullet, texts))
