"""Writes the page of a header."""
from __future__ import annotations

import re
from collections.abc import Iterator

from header_reader import Declaration

from .names import Names, relative
from .outline import Section, is_type, label, last_name, qualified, walk
from .prose import Prose, bullet, code_block, wrapped
from .public import Header

WIDTH = 110  # of a signature
NOISE = re.compile(r"\[\[(?:nodiscard|maybe_unused|VALKEYXX_\w+)[^\]]*\]\] *|\b(?:inline|friend) "
                   r"| : (?:public )?detail::.*")


def tidied(code: str) -> str:
    code = re.sub(r"\[\[deprecated\(.*?\)\]\]", "[[deprecated]]", NOISE.sub("", code))
    return re.sub(r" +(?=[,)])", "", re.sub(r" +", " ", code))


def lines_of(declaration: Declaration) -> Iterator[str]:
    for line in f"{tidied(declaration.code)};".splitlines():
        line = f"    {line}" if line.startswith("requires") else line
        while len(line) > WIDTH and (ends := break_points(line)):
            yield line[:ends[-1]]
            line = "    " + line[ends[-1]:].lstrip()
        yield line


def code_of(declaration: Declaration) -> str:
    return "  ".join(filter(None, ("\n".join(lines_of(declaration)), declaration.advice)))


def break_points(line: str) -> list[int]:
    """Those outside of template arguments, if there are any."""
    ends = [found.end() for found in re.finditer(r"(?:,| &&| \|\|)(?= )", line[:WIDTH])]
    return [end for end in ends if line.count("<", 0, end) == line.count(">", 0, end)] or ends


class HeaderPage:
    def __init__(self, header: Header, sections: list[Section], names: Names) -> None:
        self.header = header
        self.sections = sections
        self.names = names

    def blocks(self) -> Iterator[str]:
        prose = Prose(self.names, self.header.page)
        namespace = f", namespace `valkeyxx::{self.header.namespace}`" if self.header.namespace else ""
        yield f"`#include <valkeyxx/{self.header.path}>`{namespace}"
        yield from prose.blocks(self.header.introduction)
        if len(self.sections) > 2:
            yield wrapped("On this page: " + ", ".join(f"[{each.title}](#{each.anchor})" for each in self.sections))
        included = [path for path in self.header.includes if path in self.names.pages]
        if not self.sections and included:
            yield wrapped("It includes " + ", ".join(
                f"[{path}]({relative(self.names.pages[path], self.header.page)})" for path in included) + ".")
        for section in self.sections:
            yield from self.section(section, "##")

    def prose(self, section: Section, about: list[Declaration]) -> Prose:
        first = section.declarations[0]
        scope = qualified(section.owner, first.name)
        parameters = {name for each in about for name in re.findall(r"[\w>&*.] (\w+)(?=,| =|$)", each.parameters)}
        return Prose(self.names, self.header.page, scope if is_type(first) else scope.rpartition("::")[0],
                     frozenset(parameters), section.anchor)

    def section(self, section: Section, level: str) -> Iterator[str]:
        yield f"{level} {section.title}"
        for paragraph in section.paragraphs:
            yield code_block("\n".join(map(code_of, paragraph)))
            yield from self.prose(section, paragraph).blocks(sentence(paragraph[0].comment))
        yield self.other_overloads(section)
        yield self.listed(section)
        if is_type(section.declarations[0]):
            yield from self.inherited(section)
        for member in section.sections:
            yield from self.section(member, level + "#")

    def other_overloads(self, section: Section) -> str:
        def functions(of: Section) -> set[str]:
            return {each.name for each in of.declarations if each.name == label(each, of.owner)}
        others = [each for each in walk(self.sections)
                  if each is not section and each.owner == section.owner and functions(each) & functions(section)]
        links = "; ".join(f"[{each.title}](#{each.anchor})" for each in others)
        return wrapped(f"Other overloads: {links}.") if others else ""

    def listed(self, section: Section) -> str:
        prose = self.prose(section, [])
        if all(each.kind == "enumerator" and not each.comment for each in section.listed):
            return wrapped(", ".join(f"`{each.name}`" for each in section.listed))
        return "\n".join(bullet(f"`{' '.join(tidied(each.code).split())}`" +
                                (f": {prose.line(each.comment)}" if each.comment else "")) for each in section.listed)

    def inherited(self, section: Section) -> Iterator[str]:
        kind = section.declarations[0]
        seen = {each.name for each in kind.members}
        for base in self.names.ancestors(qualified(section.owner, kind.name)):
            members = {last_name(name): places[0] for name, places in self.names.places.items()
                       if places[0].owner == base and last_name(name) not in seen}
            seen.update(members)
            if members:
                links = ", ".join(place.link(f"`{name}`", self.header.page) for name, place in members.items())
                yield wrapped(f"Inherited from {self.names.places[base][0].link(f'`{base}`', self.header.page)}: "
                              f"{links}.")


def sentence(comment: str) -> str:
    """A comment behind a declaration begins in lower case, and has no full stop."""
    if not re.match(r"[a-z]+[ ,]", comment):
        return comment
    return comment[0].upper() + comment[1:] + ("" if comment.endswith(".") else ".")
