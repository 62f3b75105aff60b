"""Turns comments into Markdown. They are plain text with `code`, lists, links and indented examples."""
from __future__ import annotations

import re
import textwrap
from collections.abc import Iterator
from dataclasses import dataclass

from .names import Names, relative

WIDTH = 120
PART = re.compile(r"""
    (?P<code>`[^`]+`)
  | (?P<string>"[^"`|\s]+")
  | \[(?P<text>[^\]]+)\]\((?P<target>[^)\s]+)\)
  | (?P<url>https?://[^\s)]*[^\s).,;:])
  | \bdocs/(?P<document>[\w/-]+\.md(?:\#[\w-]+)?)
  | (?P<header><valkeyxx/[\w/]+\.hpp>|\b[\w/]+\.hpp\b)
  | (?P<name>\b(?:\w+(?:::|\.(?=\w+\(\))))*\w+\(\)|\b\w+(?:::\w+)+(?:<[\w:]+>)?|\b[a-z]+(?:_[a-z0-9]+)+\b(?![(*]))
  | (?P<sign>[\\*\[\]<|~$]|&(?=\#?\w+;)|(?<![^\W_])_|_(?![^\W_]))
""", re.VERBOSE)
ENTITIES = {"<": "&lt;", "&": "&amp;", "|": "&#124;", "~": "&#126;", "$": "&#36;"}
WORD = re.compile(r"(?:\[[^\]]*\]\([^)\s]*\)|`[^`]*`|\S)+")
STARTS_BLOCK = re.compile(r"[-+=]+$|[>#]|\d+[.)]$")


def wrapped(text: str, first: str = "", indent: str = "") -> str:
    lines: list[str] = []
    for word in WORD.findall(text):
        if not lines:
            lines.append(first + word)
        elif len(lines[-1]) + 1 + len(word) > WIDTH and not STARTS_BLOCK.match(word):
            lines.append(indent + word)
        else:
            lines[-1] += f" {word}"
    return "\n".join(lines)


def bullet(text: str) -> str:
    return wrapped(text, "- ", "  ")


def code_block(code: str) -> str:
    """The language is not `cpp`, since check_docs.py looks up such blocks in the file that they quote."""
    return f"```c++\n{code}\n```"


@dataclass
class Prose:
    """Writes the comments of one place."""
    names: Names
    page: str
    scope: str = ""
    unlinked: frozenset[str] = frozenset()  # parameters, and what the comment is about
    anchor: str = ""

    def blocks(self, comment: str) -> Iterator[str]:
        item = r"(?:- |@t?param ).*\n(?: +\S.*\n)*"
        for found in re.finditer(rf"^(?:(?P<list>(?:{item})+)|(?P<code>  .*\n(?:\n*  .*\n)*)|(?:(?!- |@)\S.*\n)+)",
                                 comment + "\n", re.MULTILINE):
            if found["list"]:
                items = (re.sub(r"^@t?param (\w+) +", r"`\1`: ", each.removeprefix("- "))
                         for each in re.findall(item, found[0]))
                yield "\n".join(bullet(self.line(each)) for each in items)
            elif found["code"]:
                yield code_block(textwrap.dedent(found[0]).rstrip())
            else:
                yield wrapped(self.line(found[0]))

    def line(self, text: str) -> str:
        return PART.sub(self.part, " ".join(text.split()))

    def part(self, found: re.Match[str]) -> str:
        if found["sign"]:
            return ENTITIES.get(found[0], f"\\{found[0]}")
        if found["string"]:
            return f"`{found[0]}`"
        if found["url"]:
            return f"<{found[0]}>"
        if found["document"]:
            path, sign, anchor = found["document"].partition("#")
            return f"[docs/{path}]({relative(f'../../{path}', self.page)}{sign}{anchor})"
        if found["target"]:  # as docs/reference/options.md needs it, which shows the same comments
            path, sign, anchor = found["target"].partition("#")
            target = path if "://" in path else relative(f"../{path or 'options.md'}", self.page)
            return f"[{found['text']}]({target}{sign}{anchor})"
        if found["header"]:
            return self.header(found[0])
        return self.code(found[0].strip("`"))

    def header(self, written: str) -> str:
        path = written.removeprefix("<valkeyxx/").removesuffix(">")
        beside = f"{self.page.rpartition('/')[0]}/{path}"
        pages = (self.names.pages.get(each) for each in (beside, path))
        page = next((page for page in pages if page and page != self.page), None)
        if page:
            return f"[`{written}`]({relative(page, self.page)})"
        return f"`{written}`" if path in self.names.pages else written.replace("<", "&lt;")

    def code(self, code: str) -> str:
        name = code.removesuffix("()")
        place = None if name in self.unlinked else self.names.find(name, self.scope, self.page)
        if not place and name not in self.unlinked and "_" in name:
            place = self.names.find(f"errc::{name}", "", self.page)
        if not place or (place.page, place.anchor) == (self.page, self.anchor):
            return f"`{code}`"
        # A word without parentheses is rarely meant as a function, and one with them never as a field.
        is_function = place.declaration.kind == "function"
        if is_function != (name != code) and not re.search(r"::|_", name):
            return f"`{code}`"
        return place.link(f"`{code}`", self.page)
