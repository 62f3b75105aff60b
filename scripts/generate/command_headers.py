"""What gen_reference.py shows of a header of include/valkeyxx/commands: functions and types as their users write them.

It knows the ways in which those headers are written, and stops where it meets another one.
"""
from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass

from header_reader import Declaration, Unreadable, in_namespace, introduction, one_line, read, split_at_commas

# A template's parameter that takes the place of this type.
CONCEPT = re.compile(r"std::convertible_to<(.+)>(?:\.\.\.)? (\w+)")
SPECIFIERS = re.compile(r"\[\[nodiscard\]\] |\b(?:inline|constexpr|explicit|static) ")
SHOWN_TYPE = re.compile(r"enum class .*|using .*|(?:template <.*>\n)?(?:struct|class) \w+")
HIDDEN_MEMBER = re.compile(r"^friend |~|\boperator\b|= (?:delete|default)$", re.MULTILINE)
Member = tuple[str, list[str]]  # its code, and the lines of its comment


@dataclass
class Section:
    title: str


@dataclass
class Function:
    name: str
    parameters: list[str]  # "std::string_view key"
    result: str  # what it returns, or R if that is a command<R>
    makes_command: bool
    choices: str  # template arguments that the caller may give: "<R = value>"
    doc: list[str]  # the lines of its comment


@dataclass
class Type:
    kind: str  # struct, class, enum or alias
    name: str
    doc: list[str]
    members: list[Member]  # of an alias, only what it stands for


@dataclass
class Header:
    intro: list[str]  # the paragraphs of the first comment, without code
    includes: list[str]  # of other headers of the folder, by their stems
    items: list[Section | Function | Type]  # in the header's order

    def functions(self) -> list[Function]:
        return [each for each in self.items if isinstance(each, Function)]


def read_header(text: str) -> Header:
    items = list(items_of(in_namespace(read(text), "valkeyxx::commands")))
    if not items:
        raise Unreadable("nothing in the namespace of the commands")
    prose = re.sub(r"^  .*", "", introduction(text), flags=re.MULTILINE)  # indented lines are code
    paragraphs = [one_line(each) for each in re.split(r"\n\s*\n", prose) if each.strip()]
    return Header(paragraphs, re.findall(r"#include <valkeyxx/commands/(\w+)\.hpp>", text), items)


def items_of(declarations: Iterator[Declaration]) -> Iterator[Section | Function | Type]:
    for each in declarations:
        if each.heading:
            yield Section(each.heading)
        if each.kind in ("namespace", "using", "forward") or each.code.endswith("= delete"):
            continue
        if each.kind == "function" and each.name.isidentifier():
            yield function_of(each)
        elif each.kind == "alias" and SHOWN_TYPE.fullmatch(each.code):
            yield Type(each.kind, each.name, each.comment_lines, [(aliased(each), [])])
        elif each.kind in ("struct", "class", "enum") and SHOWN_TYPE.fullmatch(each.code):
            yield Type(each.kind, each.name, each.comment_lines, members_of(each))
        else:
            raise Unreadable(f"not understood: {one_line(each.code)[:80]}")


def aliased(alias: Declaration) -> str:
    return one_line(alias.code).partition(" = ")[2]


def members_of(owner: Declaration) -> list[Member]:
    """The public ones. Aliases are replaced by what they stand for."""
    found: list[Member] = []
    aliases = {each.name: aliased(each) for each in owner.members if each.kind == "alias" and each.is_public}
    for each in owner.members:
        if each.is_public and (code := member_code(each, owner.name)):
            for alias, meaning in aliases.items():
                code = re.sub(rf"\b{alias}\b", meaning, code)
            # What differs only in being for temporaries is not documented again.
            if each.comment or code.replace("&&", "&") not in dict(found):
                found.append((code, each.comment_lines))
    return found


def member_code(member: Declaration, owner: str) -> str | None:
    """None if it is not shown."""
    if member.kind == "enum":
        return f"{member.code.partition(' :')[0]} {{ {', '.join(each.code for each in member.members)} }}"
    if member.kind in ("variable", "enumerator"):
        return re.sub(r"(?: = )?\{\}$| = detail::no_\w+\(\)$", "", one_line(member.code))
    if member.kind != "function" or HIDDEN_MEMBER.search(member.code):
        return None
    function = function_of(member)
    call = f"{function.name}({', '.join(function.parameters)})"
    return f"{owner}::{call}" if re.search(r"\bstatic\b", member.signature) else f"{function.result} {call}".lstrip()


def function_of(function: Declaration) -> Function:
    before_name = function.signature.removesuffix(f"{function.name}({function.parameters})")
    result = one_line(SPECIFIERS.sub("", before_name))
    command = re.fullmatch(r"command<(.*)>", result)
    template = re.match(r"template <(.*)>\n", function.code)
    arguments = split_at_commas(template[1]) if template else []
    choices = ", ".join(each.removeprefix("class ") for each in arguments if "=" in each)
    meanings = meanings_of(arguments, function.code)
    parameters = [parameter_code(each, meanings) for each in split_at_commas(function.parameters)]
    return Function(function.name, parameters, command[1] if command else result, bool(command),
                    f"<{choices}>" if choices else "", function.comment_lines)


def meanings_of(template_parameters: list[str], code: str) -> dict[str, str]:
    """What the caller gives for the types that a function takes by reference."""
    meanings = {"argument": "argument"}  # of the library's parameter types, the one for a single value
    for parameter in template_parameters:
        if match := CONCEPT.fullmatch(parameter):
            meanings[match[2]] = match[1]
        elif parameter.startswith("detail::text_or_encoded "):
            meanings[parameter.split()[1]] = "std::string_view or Encoded"
    if match := re.search(r"\nrequires std::convertible_to<const (\w+)&, (.*)>\n", code):
        meanings[match[1]] = match[2]
    elif match := re.search(r"\nrequires (?:argument_types|further_members)<(\w+)\.\.\.>", code):
        meanings[match[1]] = "argument"
    return meanings


def parameter_code(parameter: str, meanings: dict[str, str]) -> str:
    match = re.fullmatch(r"const (\w+)&(\.\.\.)? (\w+)", parameter)
    return f"{meanings[match[1]]}{match[2] or ''} {match[3]}" if match and match[1] in meanings else parameter
