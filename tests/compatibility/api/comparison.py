"""Finds what can break a program that was written for released headers, when it is compiled with newer ones."""
from __future__ import annotations

import re
import zlib
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from enum import Enum

from declarations import INNER_NAME, Declaration, Headers

ALL_IN_ONE = "valkeyxx/valkeyxx.hpp"


class Verdict(Enum):
    BREAKS = "breaks programs: keep what was released"
    HAS_NO_ADDRESS = "breaks programs that take its address: give the new function another name"
    LACKS_HEADER = "breaks programs that include only the first header: include the second again"
    MAY_BREAK = "may break programs: avoid it, or test that it does not and add it to reviewed.toml"


@dataclass(frozen=True)
class Finding:
    verdict: Verdict
    text: str
    state: str = ""  # stands for the new declarations if the text lacks them, so that a review ends with their change

    def __str__(self) -> str:
        return f"{self.text} [{self.state}]" if self.state else self.text


def fingerprint(forms: Iterable[str]) -> str:
    return f"{zlib.crc32(repr(sorted(forms)).encode()):08x}"


def call_of(old: Declaration, count: int) -> str:
    """A call with so many arguments, of the types of the released parameters."""
    arguments = ", ".join(f"any<{each}>()" for each in old.parameters[:count])
    last_name = old.name.removeprefix(old.scope + "::")
    if old.kind == "constructor":
        if old.is_implicit:
            return f"any<void(*)({old.scope})>()({arguments if count == 1 else '{' + arguments + '}'})"
        return f"new {old.scope}({arguments})"
    if old.called_on and old.is_implicit:
        return f"any<void(*)({old.type})>()(any<{old.called_on}>())"
    if old.called_on:
        return f"any<{old.called_on}>().{last_name}({arguments})"
    if last_name.startswith("friend "):
        return f"{last_name.removeprefix('friend ')}({arguments})"
    return f"{last_name if re.match(r'operator[^a-z_]', last_name) else old.name}({arguments})"


def uses_of(old: Declaration) -> Iterator[str]:
    """Lines of C++ that compile as long as a declaration, which is no template, can be used as it was."""
    if old.kind in ("function", "constructor"):
        for count in range(old.required, len(old.parameters) + 1):
            call = call_of(old, count)
            if old.kind != "constructor" and not old.is_implicit and not INNER_NAME.search(old.type):
                yield f"static_assert(std::is_same_v<decltype({call}), {old.type}>);"
            # Clang only warns of a lossy conversion in code that can run.
            yield f"namespace {{ struct use_{fingerprint([call, old.form])} {{ int run = ((void)({call}), 0); }}; }}"
    elif old.kind == "base":
        yield f"static_assert(std::is_convertible_v<{old.scope}*, {old.type}*>);"
    elif old.type and not INNER_NAME.search(old.type):
        today = old.name if old.kind == "alias" else f"decltype({old.name})"
        yield f"static_assert(std::is_same_v<{today}, {old.type}>);"


def failed_uses(released: Headers, today: Headers) -> Iterator[Finding]:
    """Lets the compiler judge all that is no template, and whose declaration or overloads have changed."""
    uses = [(Finding(Verdict.BREAKS, f"no longer true: {claim}"), f"static_assert({claim});")
            for claim, name in released.abilities.items() if claim not in today.abilities and name in today.declared]
    for name, olds in released.declared.items():
        forms = {each.form for each in today.declared.get(name, [])}
        for old in olds:
            if not forms or forms == {each.form for each in olds} or old.is_template or old.is_deleted:
                continue
            if old.kind in ("function", "constructor"):
                finding = Finding(Verdict.BREAKS, f"can no longer be called as it was: {name}: {old.text}")
            elif old.kind == "base":
                finding = Finding(Verdict.BREAKS, f"no longer derived from {old.type}: {old.scope}")
            else:
                finding = Finding(Verdict.MAY_BREAK, f"has another type: {name}", fingerprint(forms))
            uses += [(finding, line) for line in uses_of(old)]
    return (uses[number][0] for number in today.failing([line for _, line in uses]))


def removals(released: Headers, today: Headers) -> Iterator[Finding]:
    for header in released.public:
        if header not in today.files:
            yield Finding(Verdict.BREAKS, f"removed: <{header}>")
    reached = {header: today.reached_from(header) for header in released.public if header in today.files}
    in_one = released.reached_from(ALL_IN_ONE)
    for name, olds in released.declared.items():
        usable = [old for old in olds if not old.is_deleted]
        if usable and name not in today.declared:
            if usable[0].scope in today.declared or usable[0].scope not in released.declared:  # else its class is gone
                yield Finding(Verdict.BREAKS, f"removed: {name}")
        elif usable and usable[0].scope not in released.declared:
            for header in {usable[0].header} | ({ALL_IN_ONE} if usable[0].header in in_one else set()):
                if header in reached and not any(new.header in reached[header] for new in today.declared[name]):
                    yield Finding(Verdict.BREAKS, f"no longer in <{header}>: {name}")


def lost_includes(released: Headers, today: Headers) -> Iterator[Finding]:
    kept = set(released.public) & set(today.public)
    for header in kept:
        for lost in kept & (released.reached_from(header) - today.reached_from(header)):
            yield Finding(Verdict.LACKS_HEADER, f"<{header}> no longer includes <{lost}>")


def changes(released: Headers, today: Headers) -> Iterator[Finding]:
    """Of what no generated use can judge: templates, virtual functions and the values of enumerators."""
    for name, olds in released.declared.items():
        news = today.declared.get(name, [])
        for old in olds:
            if not news or old.is_deleted or any(new.form == old.form for new in news):
                continue
            if old.is_virtual:
                yield Finding(Verdict.BREAKS, f"can no longer be overridden: {name}: {old.text}")
            elif old.kind == "enumerator":
                yield Finding(Verdict.MAY_BREAK, f"new value: {name} = {news[0].form}")
            elif old.is_template:
                yield Finding(Verdict.MAY_BREAK, f"changed or removed: {name}: {old.text}",
                              fingerprint(new.form for new in news))


def changed_defaults(released: Headers, today: Headers) -> Iterator[Finding]:
    """Initializers of members, and default arguments. Those of templates are a part of their form."""
    for old in released.all():
        news = [new for new in today.declared.get(old.name, []) if new.kind == old.kind]
        if old.kind == "member":
            for new in news:
                if new.defaults != old.defaults and (old.defaults, new.defaults) != (("",), ("{}",)):
                    yield Finding(Verdict.MAY_BREAK, f"new default: {old.name} = {new.defaults[0] or '(none)'}")
        elif old.defaults and not old.is_template:
            count = len(old.parameters)
            same = [new for new in news if (new.parameters[:count], new.called_on) == (old.parameters, old.called_on)]
            for number in range(old.required, count):
                values = {new.defaults[number] for new in same or news if new.required <= number < len(new.defaults)}
                if values and old.defaults[number] not in values:
                    yield Finding(Verdict.MAY_BREAK, f"new default: {old.name}: {old.text}: argument {number + 1} = "
                                  + " or ".join(sorted(values)))


def members_by_class(headers: Headers) -> dict[str, list[str]]:
    members: dict[str, list[str]] = {}
    for each in headers.all():
        if each.kind == "member":
            members.setdefault(each.scope, []).append(each.name)
    return members


def reordered_members(released: Headers, today: Headers) -> Iterator[Finding]:
    """Initializers of an aggregate follow the order of its members, with or without their names."""
    members = members_by_class(today)
    for scope, olds in members_by_class(released).items():
        news = members.get(scope, [])
        if f"std::is_aggregate_v<{scope}>" not in released.abilities or not set(olds) <= set(news):
            continue
        if [name for name in news if name in olds] != olds:
            yield Finding(Verdict.BREAKS, f"members in another order: {scope}")
        for name in news[:news.index(olds[-1])]:
            if name not in olds:
                yield Finding(Verdict.MAY_BREAK, f"new member before released ones: {name}")


def overloads(released: Headers, today: Headers) -> Iterator[Finding]:
    for name, olds in released.declared.items():
        news = today.declared.get(name, [])
        if len(olds) > 1 or olds[0].kind != "function" or olds[0].is_deleted or re.search("::(operator|friend )", name):
            continue
        if len(news) > 1:
            yield Finding(Verdict.HAS_NO_ADDRESS, f"first overload: {name}")
        elif news and news[0].text.startswith("template") and not olds[0].text.startswith("template"):
            yield Finding(Verdict.HAS_NO_ADDRESS, f"now a template: {name}")


def additions(released: Headers, today: Headers) -> Iterator[Finding]:
    """New declarations that take part in released code without being named there."""
    def last_names(headers: Headers) -> set[str]:
        return {each.name.rpartition("::")[2] for each in headers.all() if each.kind == "type"}
    new_types = last_names(today) - last_names(released)

    def needs_new_type(text: str) -> bool:
        return not new_types.isdisjoint(re.findall(r"\w+", text))

    for new in today.all():
        olds = released.declared.get(new.name, [])
        if any(old.form == new.form for old in olds):
            continue
        if new.kind == "specialization":
            # Also of a new template: the library may ask it before a released one.
            if not needs_new_type(re.split(rf"\b{new.name.rpartition('::')[2]}<", new.text)[-1]):
                yield Finding(Verdict.MAY_BREAK, f"new specialization: {new.text}")
        elif new.is_pure and new.scope in released.declared and new.name not in released.declared:
            yield Finding(Verdict.BREAKS, f"new pure virtual function: {new.name}")
        elif new.is_implicit and new.scope in released.declared:
            needed = new.parameters[:max(new.required, 1)] if new.kind == "constructor" else (new.type,)
            if not needs_new_type(" ".join(needed)):
                yield Finding(Verdict.MAY_BREAK, f"new implicit conversion: {new.scope}: {new.text}")
        elif new.is_open and (new.scope in released.declared or new.scope not in today.declared):  # not of a new class
            parameters = ", ".join(new.parameters)
            is_released = not new.is_template and any(old.parameters == new.parameters for old in olds)
            if not is_released and not needs_new_type(parameters):
                yield Finding(Verdict.MAY_BREAK, f"programs may have their own: {new.name}({parameters})",
                              fingerprint([new.form]) if new.is_template else "")


def changed_conditions(released: Headers, today: Headers) -> Iterator[Finding]:
    """Concepts and traits, also inner ones, that decide for which types a released template counts."""
    waiting = [each.form if each.form else each.name for each in released.all() if each.is_template]
    seen: set[str] = set()
    while waiting:
        for name in (set(re.findall(r"\w+", waiting.pop())) & released.conditions.keys()) - seen:
            seen.add(name)
            waiting += released.conditions[name]
            if name in today.conditions and today.conditions[name] != released.conditions[name]:
                yield Finding(Verdict.MAY_BREAK, f"changed condition: {name}", fingerprint(today.conditions[name]))


def differences(released: Headers, today: Headers) -> set[Finding]:
    rules = (removals, lost_includes, failed_uses, changes, changed_defaults, reordered_members, overloads, additions,
             changed_conditions)
    return {finding for rule in rules for finding in rule(released, today)}
