"""Divides the declarations of a header into sections, each with a heading that its page has only once."""
from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

from header_reader import TYPES, Declaration

from .public import Header

MOST_LISTED_FIELDS = 24  # a structure with more gets a heading for each
SPECIAL = "constructors"  # also the destructor and the assignments
OWN_TYPES = {"result<void>": "result of void"}  # specializations whose members users call
# How a comment begins that is meant for several functions, whatever their names are.
PLURAL = re.compile(r"(?:As|Both|These|The same|The functions|Ask|End|Remove)\b")


@dataclass(eq=False)
class Section:
    """A type, or functions that stand together."""
    owner: str  # the class; empty in a namespace
    paragraphs: list[list[Declaration]]  # the first of each has the comment
    title: str = ""
    listed: list[Declaration] = field(default_factory=list)  # fields, aliases and enumerators without a section
    sections: list[Section] = field(default_factory=list)

    @property
    def declarations(self) -> list[Declaration]:
        return [each for paragraph in self.paragraphs for each in paragraph]

    @property
    def labels(self) -> list[str]:
        return list(dict.fromkeys(label(each, self.owner) for each in self.declarations))

    @property
    def anchor(self) -> str:
        return anchor_of(self.title)


def anchor_of(title: str) -> str:
    """As GitHub and the site make it. scripts/check/check_docs.py tests the links by the same rule."""
    return re.sub(r"[^\w\- ]", "", title.lower()).replace(" ", "-")


def last_name(name: str) -> str:
    return name.rpartition("::")[2]


def qualified(owner: str, name: str) -> str:
    return f"{owner}::{name}" if owner else name


def label(declaration: Declaration, owner: str) -> str:
    """What a heading calls it. Signs would get lost in the anchor."""
    if declaration.arguments:
        return OWN_TYPES.get(declaration.name + declaration.arguments, f"Specializations of {declaration.name}")
    own = last_name(owner).split(" ")[0]
    if owner and (declaration.kind == "using" or declaration.name in (own, f"~{own}", "operator=")):
        return SPECIAL
    return "operators" if re.match(r"operator\b", last_name(declaration.name)) else declaration.name


def is_type(declaration: Declaration) -> bool:
    return declaration.kind in TYPES and not label(declaration, "").startswith("Specializations")


def is_routine(special: Declaration, owner: str) -> bool:
    """Whether it copies, moves or destroys."""
    copies = re.fullmatch(rf"(?:const )?{last_name(owner)}&&? ?\w*", special.parameters)
    return copies is not None or special.name.startswith("~")


def shares_comment(before: Declaration, declaration: Declaration, owner: str) -> bool:
    if declaration.comment or is_type(before) or is_type(declaration):
        return False
    labels = {label(before, owner), label(declaration, owner)}
    if labels == {SPECIAL} and is_routine(before, owner) != is_routine(declaration, owner):
        return False
    if len(labels) == 1:
        return declaration.follows or not before.comment
    if not declaration.follows or SPECIAL in labels or {before.kind, declaration.kind} != {"function"}:
        return False
    return not before.comment or is_also_about(before, last_name(declaration.name))


def is_also_about(commented: Declaration, name: str) -> bool:
    """A function below a commented one is either a variant of it, or one that needs no comment."""
    first, second = (each.removeprefix("try_") for each in (last_name(commented.name), name))
    return (first in second or second in first or first.startswith("operator") or f"{name}(" in commented.comment or
            PLURAL.match(commented.comment) is not None)


def paragraphs_of(declarations: list[Declaration], owner: str) -> list[list[Declaration]]:
    paragraphs: list[list[Declaration]] = []
    for declaration in declarations:
        if paragraphs and shares_comment(paragraphs[-1][0], declaration, owner):
            paragraphs[-1].append(declaration)
        else:
            paragraphs.append([declaration])
    return paragraphs


def sections_of(declarations: list[Declaration], owner: str) -> list[Section]:
    """In the order of the header, since comments refer to the one before."""
    sections: list[Section] = []
    for paragraph in paragraphs_of(declarations, owner):
        new = Section(owner, [paragraph])
        is_collected = new.labels[0].startswith("Specializations") or new.labels in ([SPECIAL], ["operators"])
        candidates = sections[-1:] + [each for each in sections if is_collected and each.labels == new.labels]
        if home := next((each for each in candidates if set(new.labels) <= set(each.labels)), None):
            if not is_type(home.paragraphs[0][0]):
                home.paragraphs.append(paragraph)
                continue
        sections.append(new)
        if is_type(paragraph[0]):
            add_members(new, paragraph[0])
    return sections


def add_members(section: Section, kind: Declaration) -> None:
    fields = [each for each in kind.members if each.kind == "variable"]
    listed = ("enumerator", "alias") if len(fields) > MOST_LISTED_FIELDS else ("enumerator", "alias", "variable")
    section.listed = [each for each in kind.members if each.kind in listed]
    section.sections = sections_of([each for each in kind.members if each.kind not in listed],
                                   qualified(section.owner, section.labels[0]))


def walk(sections: list[Section]) -> Iterator[Section]:
    for section in sections:
        yield section
        yield from walk(section.sections)


def titles_for(section: Section, namespace: str) -> Iterator[str]:
    """The best one first."""
    first, *others = section.labels
    first, owner = (each.removeprefix(f"{namespace}::") for each in (first, section.owner))
    if first in (SPECIAL, "operators"):
        title = f"{owner} {first}" if owner else first.capitalize()
    else:
        title = f"{owner}: {first}" if " " in owner else qualified(owner, first)
    title = ", ".join([title, *map(last_name, others)])
    yield title
    parameters = re.sub(r"<[^<>]*(?:<[^<>]*>[^<>]*)*>", "", section.paragraphs[0][0].parameters).split(",")
    for parameter in parameters:
        if own_type := re.match(r"\s*(?:const )?(?!command\b|const\b)([a-z_]+)[& ]", parameter):
            yield f"{title} ({own_type[1]})"
    yield from (f"{title} ({number})" for number in range(2, 100))


def outline(header: Header) -> list[Section]:
    sections = sections_of(header.declarations, "")
    taken = {anchor_of(header.path)}
    for section in walk(sections):
        section.title = next(title for title in titles_for(section, header.namespace) if anchor_of(title) not in taken)
        taken.add(section.anchor)
    return sections
