"""Knows the page and the anchor of each public name."""
from __future__ import annotations

import posixpath
import re
from dataclasses import dataclass

from header_reader import Declaration, Unreadable

from .outline import SPECIAL, Section, label, last_name, qualified, walk
from .public import Api


@dataclass
class Place:
    owner: str  # the type of a member; otherwise empty
    declaration: Declaration
    page: str  # from docs/reference/api
    anchor: str

    def link(self, text: str, page: str) -> str:
        """For a text on that page."""
        path = "" if page == self.page else relative(self.page, page)
        return f"[{text}]({path}#{self.anchor})"


def relative(target: str, page: str) -> str:
    """Both are given from docs/reference/api."""
    return posixpath.relpath(f"/docs/reference/api/{target}", posixpath.dirname(f"/docs/reference/api/{page}"))


class Names:
    def __init__(self, api: Api, outlines: dict[str, list[Section]], command_pages: dict[str, str]) -> None:
        self.api = api
        self.places: dict[str, list[Place]] = {}  # by the qualified name; the first place on each page
        self.pages = {header.path: header.page for header in api.headers}
        self.add_commands(command_pages)
        for page, sections in outlines.items():
            for section in walk(sections):
                for each in section.declarations:
                    self.add(Place(section.owner, each, page, section.anchor))
                for each in section.listed:
                    self.add(Place(qualified(section.owner, section.labels[0]), each, page, section.anchor))
        self.members = {places[0].declaration.name for places in self.places.values() if places[0].owner}

    def add(self, place: Place) -> None:
        if not place.declaration.arguments and label(place.declaration, place.owner) not in (SPECIAL, "operators"):
            places = self.places.setdefault(qualified(place.owner, place.declaration.name), [])
            if all(each.page != place.page for each in places):
                places.append(place)

    def add_commands(self, pages: dict[str, str]) -> None:
        headings = {name: set(re.findall(r"^##+ (\w+)$", text, re.MULTILINE)) for name, text in sorted(pages.items())}
        for header in self.api.commands:
            for each in header.declarations:
                if each.arguments or label(each, "") == "operators":
                    continue
                name, own = last_name(each.name), posixpath.basename(header.page)
                page = next((page for page in (own, *headings) if name in headings.get(page, ())), None)
                if not page:
                    raise Unreadable(f"{header.path}: docs/reference/commands lacks {name}; run gen_reference.py")
                self.add(Place("", each, f"../commands/{page}", name))
                for member in each.members:
                    self.add(Place(each.name, member, f"../commands/{page}", name))

    def ancestors(self, name: str) -> list[str]:
        """The public bases of a class, and theirs."""
        namespace = name.rpartition("::")[0]
        found = []
        for base in self.api.bases.get(name, []):
            beside = qualified(namespace, base)
            full = beside if beside in self.places or beside in self.api.bases else base
            found += [full, *self.ancestors(full)]
        return found

    def find(self, name: str, scope: str, page: str) -> Place | None:
        """What a name means in a comment within SCOPE."""
        scopes = [scope, *self.ancestors(scope)]
        while scope:
            scope = scope.rpartition("::")[0]
            scopes.append(scope)
        owner, _, member = name.rpartition("::")
        for full in (*(qualified(each, name) for each in scopes),
                     *(qualified(base, member) for base in self.ancestors(owner))):
            if places := self.places.get(full):
                return self.unambiguous(places, page)
        return None

    def unambiguous(self, places: list[Place], page: str) -> Place | None:
        if own := [each for each in places if each.page == page]:
            return own[0]
        found = places[0].declaration
        may_mean_member = found.kind == "function" and not places[0].owner and found.name in self.members
        return None if len(places) > 1 or may_mean_member else places[0]
