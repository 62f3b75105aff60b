"""Counts the pairs of the engine's parts that call each other, for check_layers.py.

A part is a class to which an accessor of `engine` returns a reference, and which is one of its members. Its code is
all that is in its header and source file, and in those of the classes that it has as members. It calls another part if
that code uses the accessor, has a reference or pointer to the class, or calls one of its static functions. A call
through an interface that the caller declares, such as slot_order::owner, does not count. Neither does
one of the topology_updater, which client/discovery implements. Objects of a single call, such as a batch, are no parts.
"""
import itertools
import re
from collections.abc import Iterator, Mapping

FOLDER = "src/client/engine"
MOST_PAIRS = 6  # lower it when a pair ends

ACCESSOR = re.compile(r"(\w+)& (\w+)\(\)")
MEMBER = re.compile(r"^\s+(?:std::unique_ptr<)?(\w+)>? \w+_?(?:\{.*\})?;", re.M)
ENGINE_NAME = re.compile(r"\bengine[&*] (?:const )?(\w+)")

Sources = Mapping[str, str]  # the name of a file without its folder -> its code without comments


def members_of(sources: Sources, name: str) -> set[str]:
    """The classes of its members that have a header in the engine."""
    return {kind for kind in MEMBER.findall(sources.get(f"{name}.hpp", "")) if f"{kind}.hpp" in sources}


def code_of_part(sources: Sources, name: str, parts: set[str]) -> str:
    own = [sources.get(f"{name}.{ending}", "") for ending in ("hpp", "cpp")]
    helpers = members_of(sources, name) - parts - {name}
    return "\n".join(own + [code_of_part(sources, helper, parts) for helper in sorted(helpers)])


def calls(code: str, part: str, accessor: str) -> bool:
    engines = "|".join([r"owner\(\)", "engine_", *ENGINE_NAME.findall(code)])
    return bool(re.search(rf"\b(?:{engines})(?:\.|->){accessor}\(\)|\b{part}(?:[&*]|::\w+\()", code))


def pairs(sources: Sources) -> list[tuple[str, str]]:
    members = members_of(sources, "engine")
    accessors = {kind: name for kind, name in ACCESSOR.findall(sources.get("engine.hpp", ""))[::-1] if kind in members}
    code = {part: code_of_part(sources, part, set(accessors)) for part in accessors}
    return [(a, b) for a, b in itertools.combinations(sorted(accessors), 2)
            if calls(code[a], b, accessors[b]) and calls(code[b], a, accessors[a])]


def complaints(sources: Sources) -> Iterator[str]:
    found = pairs(sources)
    if len(found) > MOST_PAIRS:
        yield f"{FOLDER}: {len(found)} pairs of parts call each other, but at most {MOST_PAIRS} may:"
        yield from (f"    {a} and {b}" for a, b in found)
