#!/usr/bin/env python3
"""Fails when a file includes what its folder may not include.

    tools/check_layers.py ROOT       exit 0: all is right; 1: prints each wrong line

The modules of src/ (its folders, or folders in those) and what each may see are read from src/CMakeLists.txt, which builds them the same way.
"""
import pathlib
import re
import sys

# Only these modules may touch the outside world: sockets, clocks, threads, TLS.
OUTSIDE_MODULES = {"io", "client", "patterns", "secrets", "telemetry"}
OUTSIDE_HEADER = re.compile(
    r"(sys|arpa|netinet|net|linux|openssl)/|(netdb|poll|unistd|fcntl|signal|pthread|time|spawn)\.h$|boost/asio"
    r"|(thread|mutex|shared_mutex|condition_variable|semaphore|latch|barrier|future|stop_token|csignal|ctime)$"
)
READS_CLOCK = re.compile(r"::now\s*\(")

# The one public header that may bring Asio to the user, with the parts in its own folder; and that of the patterns.
ASIO_FACE = re.compile(r"asio(\.hpp$|/)|patterns/(asio\.hpp$|detail/asio_)")

MODULE = re.compile(r"^\s*valkeyxx_module\(\s*([\w/]+)([^)]*)\)", re.M)
INCLUDE = re.compile(r'\s*#\s*include\s*([<"])([^>"]+)[>"]')
COMMENT_OR_STRING = re.compile(r'//[^\n]*|/\*.*?\*/|"(?:\\.|[^"\\\n])*"', re.S)


def read_modules(cmake_text):
    """Room -> all modules it may see, itself included."""
    below = {}
    for name, options in MODULE.findall(cmake_text):
        sees = re.search(r"\bSEES\b(.*?)(?=\bLINKS\b|$)", options, re.S)
        below[name] = sees[1].split() if sees else []

    def seen_from(module):
        return {module}.union(*(seen_from(r) for r in below[module]))

    return {module: seen_from(module) for module in below}


def module_at(modules, parts):
    """The module that a path below src/, or an include, leads to; None: no module."""
    return next((module for n in (2, 1) if (module := "/".join(parts[:n])) in modules), None)


def may_touch_outside(module):
    return module.split("/")[0] in OUTSIDE_MODULES


def code_of(text):
    """The text without comments, line by line; strings stay only in includes."""

    def blank(match):
        kept = match[0].startswith('"') and text[text.rfind("\n", 0, match.start()) + 1 : match.start()].lstrip()
        return match[0] if kept and kept.startswith("#") else "\n" * match[0].count("\n")

    return COMMENT_OR_STRING.sub(blank, text).splitlines()


def wrong_in_module(modules, module, line):
    """Why this line of a file in `module` is wrong, or None."""
    if not may_touch_outside(module) and READS_CLOCK.search(line):
        return f"{module} may not read a clock: time is an argument"
    if not (include := INCLUDE.match(line)):
        return None
    header = include[2]
    parts = header.split("/")
    if ".." in parts:
        return "an include begins with the module, never with '..'"
    target = module_at(modules, parts)
    if target and target not in modules[module]:
        return f"{module} may not see {target}"
    if not may_touch_outside(module) and OUTSIDE_HEADER.match(header):
        return f"{module} may not touch the outside world: {header}"
    return None


def wrong_in_public(modules, name, line):
    """Why this line of the public header `name` is wrong, or None."""
    if not (include := INCLUDE.match(line)):
        return None
    header = include[2]
    parts = header.split("/")
    if ".." in parts or parts[0] == "src" or module_at(modules, parts):
        return f"a public header may not include an internal one: {header}"
    if header.startswith("boost/asio") and not ASIO_FACE.match(name):
        return f"only asio.hpp may bring Asio to the user: {header}"
    return None


def wrong_lines(root):
    src, public = root / "src", root / "include" / "valkeyxx"
    modules = read_modules((src / "CMakeLists.txt").read_text())
    for module, seen in modules.items():
        if not may_touch_outside(module) and (outside := set(filter(may_touch_outside, seen))):
            yield f"src/CMakeLists.txt: {module} may not see {', '.join(sorted(outside))}"

    def lines(folder):
        for path in sorted(folder.rglob("*.[ch]pp")):
            for number, line in enumerate(code_of(path.read_text()), 1):
                yield path, f"{path.relative_to(root)}:{number}", line

    for path, where, line in lines(src):
        parts = path.relative_to(src).parts
        module = module_at(modules, parts)
        why = wrong_in_module(modules, module, line) if module else f"{parts[0]} is no module of src/CMakeLists.txt"
        if why:
            yield f"{where}: {why}"
    for path, where, line in lines(public):
        if why := wrong_in_public(modules, path.relative_to(public).as_posix(), line):
            yield f"{where}: {why}"


if __name__ == "__main__":
    wrong = list(wrong_lines(pathlib.Path(sys.argv[1])))
    print(*wrong, sep="\n", end="\n" if wrong else "")
    sys.exit(bool(wrong))
