"""Makes a Markdown page of each public header, from what Doxygen finds in it.

The headers of detail/ are internal, and those of commands/ have their pages in docs/reference/commands.
"""
from __future__ import annotations

import os
import re
import subprocess
from collections.abc import Iterator
from dataclasses import dataclass, field
from pathlib import Path
from xml.etree import ElementTree
from xml.etree.ElementTree import Element

LEFT_OUT = ("detail", "commands")
WIDTH = 110  # of a signature
INDEX = """# Headers

The declarations and comments of the public headers. The functions that create commands are under
[Commands](../commands/README.md).

| header | contents |
|---|---|
"""


@dataclass
class Item:
    """A type, function, variable or alias."""
    name: str
    scope: str  # without the library's namespace
    header: str
    line: int
    code: str
    source: Element  # what Doxygen says of it
    members: list[Item] = field(default_factory=list)

    @property
    def anchor(self) -> str:
        return re.sub(r"\W+", "-", f"{self.scope} {self.name}".replace("~", "destroy ")).strip("-")


def for_doxygen(header: str) -> str:
    """Our comments are plain text with `code`. Keeps Doxygen from taking more of them for markup.

    Doxygen also wants to know the standard templates that headers specialize.
    """
    def escape(comment: re.Match[str]) -> str:
        special = r"`[^`]*`|///<?|@t?param\b|(--|[\\@<>#%&\"])"
        return re.sub(special, lambda found: f"\\{found[1]}" if found[1] else found[0], comment[0])
    declared = "namespace std { template <class> struct hash; template <class> struct is_error_code_enum; }\n"
    return re.sub(r"///.*(?:\n *///.*)*", escape, header) + declared


def escaped(text: str) -> str:
    return re.sub(r"([\\*\[\]])", r"\\\1", text).replace("&", "&amp;").replace("<", "&lt;")


def introduction(header: str) -> list[str]:
    """The paragraphs of the comment at the top of a header. Indented ones are code."""
    top = re.match(r"(?://.*\n)*", header)
    text = re.sub(r"^// ?", "", top[0] if top else "", flags=re.MULTILINE)
    paragraphs = []
    for block in re.findall(r"^  .*\n(?:\n*  .*\n)*|^(?:\S.*\n)+", text, re.MULTILINE):
        if block.startswith("  "):
            paragraphs.append("```cpp\n" + re.sub(r"^  ", "", block, flags=re.MULTILINE) + "```")
        else:
            parts = re.split(r"(`[^`]*`)", " ".join(block.split()))
            paragraphs.append("".join(part if i % 2 else escaped(part) for i, part in enumerate(parts)))
    return paragraphs


def text_of(element: Element | None) -> str:
    return "" if element is None else "".join(element.itertext()).strip()


def tidied(code: str) -> str:
    """Doxygen's spelling of C++ as ours."""
    code = re.sub(r"(?<=\w)< ", "<", code)
    code = re.sub(r"(?<![ ,]\d)(?<!-) >(?!=)", ">", code)
    code = re.sub(r" (&&?|\*)(\.\.\.)? ?(?=[\w,)>]|$)", r"\1\2 ", code)
    code = re.sub(r"(?<![ =!<>r])=(?!=)|(?<=\wr)(?<!operator)=(?!=)", " = ", code)
    code = re.sub(r" =(?=default|delete|0)", " = ", code)
    code = re.sub(r"(?<=\w) \{", "{", code).replace(")&", ") &")
    return re.sub(r" +(?=[,)>]|$)", "", re.sub(r"\s+", " ", code)).strip()


def wrapped(code: str) -> str:
    lines = [""]
    for part in re.split(r"(?<=,) ", code):
        if lines[-1] and len(lines[-1]) + len(part) > WIDTH:
            lines.append("   ")
        lines[-1] += f" {part}" if lines[-1] else part
    return "\n".join(lines)


def template_of(source: Element) -> str:
    parameters = [" ".join(filter(None, (text_of(each.find("type")), text_of(each.find("declname"))))) +
                  (f" = {default}" if (default := text_of(each.find("defval"))) else "")
                  for each in source.findall("templateparamlist/param")]
    return tidied(f"template <{', '.join(parameters)}>") + "\n" if parameters else ""


def code_of(member: Element) -> str:
    kind, name, result = member.get("kind"), text_of(member.find("name")), text_of(member.find("type"))
    if kind == "enum":
        return f"enum {'class ' if member.get('strong') == 'yes' else ''}{name}"
    if kind == "typedef":
        code = f"using {name} = {result}{text_of(member.find('argsstring'))}"
    else:
        words = [word for word in ("static", "explicit") if member.get(word) == "yes"]
        words += ["virtual"] if member.get("virt", "non-virtual") != "non-virtual" else []
        words += ["friend"] if kind == "friend" and "friend" not in result else []
        declarator = name + text_of(member.find("argsstring"))
        code = " ".join([*words, result, declarator, text_of(member.find("initializer"))])
    return template_of(member) + wrapped(tidied(code))


def item_of(source: Element, scope: str, name: str, code: str) -> Item:
    place = source.find("location")
    assert place is not None
    return Item(name, scope.removeprefix("valkeyxx").removeprefix("::"),
                place.attrib["file"].rpartition("valkeyxx/")[2], int(place.attrib["line"]), code, source)


def members_of(compound: Element) -> Iterator[Item]:
    for member in compound.findall("sectiondef/memberdef"):
        arguments = text_of(member.find("argsstring"))
        is_friend_class = member.get("kind") == "friend" and not arguments
        if member.get("prot") == "public" and not is_friend_class and "detail::" not in text_of(member.find("name")):
            yield item_of(member, text_of(compound.find("compoundname")), text_of(member.find("name")), code_of(member))


def read_items(folder: Path) -> list[Item]:
    """The types and the members of namespaces, from Doxygen's XML."""
    items: list[Item] = []
    hidden: list[str] = []
    compounds = [compound for file in sorted(folder.glob("*valkeyxx*.xml"))
                 for compound in ElementTree.parse(file).findall("compounddef")]
    for compound in sorted(compounds, key=lambda each: text_of(each.find("compoundname"))):
        kind, full_name = compound.get("kind"), text_of(compound.find("compoundname"))
        if "::detail::" in f"{full_name.partition('<')[0]}::" or not full_name.startswith("valkeyxx"):
            continue
        if compound.get("prot", "public") != "public" or full_name.startswith(tuple(hidden)):
            hidden.append(f"{full_name}::")
        elif kind == "namespace":
            items += members_of(compound)
        elif kind in ("class", "struct"):
            name = tidied(full_name.removeprefix("valkeyxx::"))
            bases = [tidied(text_of(base)).removeprefix("valkeyxx::") for base in compound.findall("basecompoundref")
                     if base.get("prot") == "public"]
            code = template_of(compound) + f"{kind} {name}" + (f" : public {', '.join(bases)}" if bases else "")
            items.append(item_of(compound, "", name, code))
            items[-1].members = sorted(members_of(compound), key=lambda member: member.line)
    return sorted(items, key=lambda item: item.line)


class Writer:
    """Writes the page of one header."""

    def __init__(self, header: str, by_id: dict[str, Item]) -> None:
        self.header = header
        self.by_id = by_id
        self.anchors: set[str] = set()

    def link(self, text: str, reference: Element | None) -> str:
        item = None if reference is None else self.by_id.get(reference.attrib["refid"])
        if not item:
            return text
        page = os.path.relpath(page_of(item.header), os.path.dirname(self.header) or ".")
        return f"[{text}]({page}#{item.anchor})"

    def markdown(self, element: Element) -> str:
        """A description, or a part of one."""
        if element.tag == "computeroutput":
            whole = element.find("ref") if text_of(element.find("ref")) == text_of(element) else None
            return self.link(f"`{text_of(element)}`", whole)
        if element.tag == "ref":  # Doxygen also takes words such as "client" and "error" for names
            is_name = re.search(r"::|\(\)|_", text_of(element))
            return self.link(f"`{text_of(element)}`", element) if is_name else text_of(element)
        if element.tag == "ulink":
            return f"<{element.attrib['url']}>"
        if element.tag == "parameteritem":
            said = " ".join(self.markdown(each) for each in element.findall("parameterdescription"))
            return f"- `{text_of(element.find('parameternamelist'))}`: {' '.join(said.split())}\n"
        inside = escaped(element.text or "")
        inside += "".join(self.markdown(each) + escaped(each.tail or "") for each in element)
        if element.tag == "listitem":
            return f"- {' '.join(inside.split())}\n"
        if element.tag in ("itemizedlist", "orderedlist", "parameterlist"):
            return "\n\n" + re.sub(r"\n\s+", "\n", inside.strip()) + "\n\n"
        return f"{inside.strip()}\n\n" if element.tag == "para" else inside

    def comment(self, source: Element) -> str:
        return "".join(self.markdown(each) for part in ("briefdescription", "detaileddescription")
                       for each in source.findall(f"{part}/para")).strip()

    def values(self, enum: Element) -> str:
        values = {text_of(each.find("name")): " ".join(self.comment(each).split())
                  for each in enum.findall("enumvalue")}
        if not any(values.values()):
            return ", ".join(f"`{name}`" for name in values)
        return "\n".join(f"- `{name}`" + (f": {said}" if said else "") for name, said in values.items())

    def sections(self, items: list[Item], level: str) -> Iterator[str]:
        """Overloads stand under one heading, and those without a comment with the one before."""
        by_name: dict[str, list[list[Item]]] = {}
        for item in items:
            groups = by_name.setdefault(item.name, [])
            if not groups or self.comment(item.source) or item.members:
                groups.append([])
            groups[-1].append(item)
        for name, groups in by_name.items():
            new = sorted({item.anchor for group in groups for item in group} - self.anchors)
            self.anchors.update(new)
            yield f"{level} {escaped(name)}" + (f" {{#{new[0]}}}" if new else "")
            yield "".join(f'<span id="{anchor}"></span>' for anchor in new[1:])
            for group in groups:
                yield "```cpp\n" + "\n".join(f"{item.code};" for item in group) + "\n```"
                yield self.comment(group[0].source)
                yield self.values(group[0].source)
                yield from self.sections(group[0].members, level + "#")


def page_of(header: str) -> str:
    return header.removesuffix(".hpp") + ".md"


def pages(includes: list[Path], work: Path) -> dict[str, str]:
    """The pages by their names. INCLUDES are the folders that hold the headers; WORK gets Doxygen's files."""
    headers = {str(file.relative_to(include)): file.read_text()
               for include in includes for file in sorted(include.rglob("*.hpp"))
               if file.relative_to(include).parts[0] not in LEFT_OUT}
    for header, text in headers.items():
        (work / "valkeyxx" / header).parent.mkdir(parents=True, exist_ok=True)
        (work / "valkeyxx" / header).write_text(for_doxygen(text))
    subprocess.run(["doxygen", Path(__file__).resolve().with_name("Doxyfile")], cwd=work, check=True)
    items = read_items(work / "xml")
    by_id = {each.source.attrib["id"]: each for item in items for each in (item, *item.members)}

    made = {"README.md": INDEX}
    for header, text in headers.items():
        paragraphs = introduction(text)
        own = [item for item in items if item.header == header]
        parts = [f"# {header}", f"`#include <valkeyxx/{header}>`", *paragraphs,
                 *Writer(header, by_id).sections(own, "##")]
        made[page_of(header)] = "\n\n".join(filter(None, parts)) + "\n"
        summary = re.split(r"(?<=\.) ", paragraphs[0])[0] if paragraphs else ""
        made["README.md"] += f"| [{header}]({page_of(header)}) | {summary} |\n"
    return made
