"""Decides which headers and declarations are for users."""
from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path

from header_reader import Declaration, Unreadable, introduction, read

INCLUDES = ("include/valkeyxx", "components/*/include/valkeyxx")
INTERNAL_NAMESPACES = {"detail", "clients", "resp"}
# What C++ lets users reach although it is not for them. A function that takes or returns one of these is left out too.
INTERNAL_NAMES = {"command_facts", "command_id", "encoded_command", "free_memory", "handling", "key_route",
                  "listed_command", "request_memory", "PrintTo", "argument::is_number", "argument::owns_text",
                  "handle::origin", "rate_decision::has_own_truth", "reply_view::bytes"}
INTERNAL_HEADERS = {"command_id.hpp", "request_memory.hpp"}
# These declare, with macros, only what must not be called.
REFUSALS = {"detail/no_codec.hpp", "detail/wrong_handler.hpp"}
# Public names that a header of detail/ declares, and the header that users include for them.
ADOPTED = {"codec": "codec.hpp"}
INTERNAL_TYPE = re.compile(rf"\b(?:(?:{'|'.join(INTERNAL_NAMESPACES)})::|(?:{'|'.join(INTERNAL_NAMES)})\b(?!\())")
# Without a comment, these say nothing that the base class or the type does not say.
ADDS_NOTHING = re.compile(r" override$|\breply_to<.*(?:commands|search)::|\bstruct std::tuple_")


@dataclass
class Header:
    path: str  # below valkeyxx/
    introduction: str
    includes: list[str]
    declarations: list[Declaration] = field(default_factory=list)  # names have their namespaces below valkeyxx

    @property
    def page(self) -> str:
        return self.path.removesuffix(".hpp") + ".md"

    @property
    def namespace(self) -> str:
        """The one below valkeyxx that has all of its names, if there is one."""
        namespaces = {each.name.rpartition("::")[0] for each in self.declarations if not each.arguments}
        return namespaces.pop() if len(namespaces) == 1 else ""


@dataclass
class Api:
    headers: list[Header] = field(default_factory=list)
    commands: list[Header] = field(default_factory=list)  # of commands/, whose pages gen_reference.py writes
    bases: dict[str, list[str]] = field(default_factory=dict)  # of each class, also of internal ones


def is_for_users(declaration: Declaration, scope: str) -> bool:
    if not declaration.is_public or f"{scope}::{declaration.name}".removeprefix("::") in INTERNAL_NAMES:
        return False
    if declaration.kind == "forward":  # with a comment, it is a template for users to specialize
        return bool(declaration.comment) and declaration.code.startswith("template")
    if declaration.kind == "using" and "::calls_without_handler::" in declaration.code:  # these do not compile
        return False
    if declaration.name == scope and "`encoded_command`" in declaration.comment:  # a constructor that forwards to it
        return False
    if not declaration.comment and ADDS_NOTHING.search(declaration.code):
        return False
    return bool(declaration.name) and not INTERNAL_TYPE.search(declaration.signature)


def for_users(declarations: list[Declaration], scope: str) -> list[Declaration]:
    kept: list[Declaration] = []
    is_cut_off = False  # from the comment that it follows
    for declaration in declarations:
        if not is_for_users(declaration, scope):
            is_cut_off = is_cut_off or bool(declaration.comment) or not declaration.follows
            continue
        declaration.follows = declaration.follows and not is_cut_off
        declaration.members = for_users(declaration.members, declaration.name)
        kept.append(declaration)
        is_cut_off = False
    return kept


def flattened(declarations: list[Declaration], namespace: str = "") -> Iterator[Declaration]:
    """Puts the namespaces into the names."""
    for declaration in declarations:
        declaration.name = namespace + declaration.name
        if declaration.kind == "namespace":
            yield from flattened(declaration.members, f"{declaration.name}::")
        elif declaration.name.startswith(("valkeyxx::", "std::")):
            declaration.name = declaration.name.removeprefix("valkeyxx::")
            yield declaration


def read_header(file: Path, path: str) -> Header:
    text = file.read_text()
    try:
        declarations = list(flattened(read(text)))
    except Unreadable as problem:
        raise Unreadable(f"{path}: {problem}") from None
    return Header(path, introduction(text), re.findall(r"#include <valkeyxx/(\S+)>", text), declarations)


def include_folders(root: Path) -> list[Path]:
    return [folder for pattern in INCLUDES for folder in root.glob(pattern)]


def read_api(root: Path) -> Api:
    api, adopted = Api(), list[Declaration]()
    files = {file.relative_to(folder).as_posix(): file
             for folder in include_folders(root) for file in folder.rglob("*.hpp")}
    for path, file in sorted(files.items()):
        if path in REFUSALS:
            continue
        header = read_header(file, path)
        api.bases.update({each.name: each.bases for each in header.declarations if each.bases and not each.arguments})
        header.declarations = for_users([each for each in header.declarations
                                         if not INTERNAL_NAMESPACES.intersection(each.name.split("::"))], "")
        if "detail" in path.split("/"):
            if strays := [each.name for each in header.declarations if each.name not in ADOPTED]:
                raise Unreadable(f"{path}: {strays[0]} is public; name it in ADOPTED or in INTERNAL_NAMES")
            adopted += header.declarations
        elif path.startswith("commands/"):
            api.commands.append(header)
        elif path not in INTERNAL_HEADERS and (header.declarations or "; part of <" not in header.introduction):
            api.headers.append(header)
    for header in api.headers:
        header.declarations[:0] = [each for each in adopted if ADOPTED[each.name] == header.path]
    return api
