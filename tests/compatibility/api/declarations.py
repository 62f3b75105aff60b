"""Reads what the public headers of one version declare, with libclang."""
from __future__ import annotations

import re
import shutil
import tempfile
import weakref
from collections import defaultdict
from collections.abc import Iterator
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from clang import cindex  # type: ignore

Cursor = Any
Kind = cindex.CursorKind

INCLUDE_FOLDERS = ("include", "components/testing/include")
OPTIONS = ("-std=c++20", "-ferror-limit=0", "-Wno-everything", "-Wconversion")
DECLARATIONS_ONLY = cindex.TranslationUnit.PARSE_INCOMPLETE | cindex.TranslationUnit.PARSE_SKIP_FUNCTION_BODIES
ANY = "template <class T> T&& any();\n"  # as std::declval, but it may stand in code that can run
INNER_NAME = re.compile(r"\bvalkeyxx::(\w+::)*(detail|clients|resp)::")
CLASSES = (Kind.CLASS_DECL, Kind.STRUCT_DECL, Kind.UNION_DECL, Kind.CLASS_TEMPLATE,
           Kind.CLASS_TEMPLATE_PARTIAL_SPECIALIZATION)
FUNCTIONS = (Kind.FUNCTION_DECL, Kind.CXX_METHOD, Kind.CONSTRUCTOR, Kind.CONVERSION_FUNCTION, Kind.FUNCTION_TEMPLATE)
PARAMETERS = (Kind.PARM_DECL, Kind.TEMPLATE_TYPE_PARAMETER, Kind.TEMPLATE_NON_TYPE_PARAMETER,
              Kind.TEMPLATE_TEMPLATE_PARAMETER)
CLOSED = (cindex.AccessSpecifier.PRIVATE, cindex.AccessSpecifier.PROTECTED)
# Concepts and variable templates; the Python package of Clang 16 has no name for either.
CONDITIONS = (604, 1)
# Functions that a program may define for types of the library, since calls find them by their arguments.
OPEN_NAME = re.compile(r"(to_string|swap|hash_value)$|operator(?![\w ]|(=|\(\)|\[\]|->)$)")
# What a class can do without declaring it.
ABILITIES = ("is_default_constructible", "is_copy_constructible", "is_move_constructible", "is_copy_assignable",
             "is_move_assignable", "is_aggregate")
TOKEN = re.compile(r'''//[^\n]*|/\*.*?\*/|\[\[.*?\]\]|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])'|\w+|::|\s+|.''', re.S)
NO_PART_OF_A_SIGNATURE = re.compile(r"//|/\*|\[\[|inline$|friend$|VALKEYXX_")


class HeadersDoNotCompile(Exception):
    pass


@dataclass(frozen=True)
class Declaration:
    """One thing that a program can use. A class also has those of its public bases."""
    kind: str  # type, base, function, constructor, member, constant, enumerator, alias or specialization
    name: str  # with its namespaces and classes
    header: str
    text: str  # as it is written, for messages
    form: str  # equal for declarations that mean the same, whatever their parameters are called
    is_template: bool = False  # or a part of one
    type: str = ""  # of a function, that of its result
    parameters: tuple[str, ...] = ()
    required: int = 0  # parameters without a default
    defaults: tuple[str, ...] = ()  # one for each parameter, or the initializer of a member; "" if there is none
    called_on: str = ""  # the type of the object, if it needs one
    is_implicit: bool = False  # a constructor or conversion that is not explicit
    is_deleted: bool = False
    is_virtual: bool = False
    is_pure: bool = False
    is_open: bool = False  # a program could have defined this function itself

    @property
    def scope(self) -> str:
        return re.split(r"::operator\b", self.name)[0] if "::operator" in self.name else self.name.rpartition("::")[0]


def kind_of(cursor: Cursor) -> Any:
    try:
        return cursor.kind
    except ValueError:  # libclang knows more kinds than its Python package
        return None


def scope_of(cursor: Cursor) -> str:
    """The namespaces that a declaration belongs to, wherever it is written."""
    parent = cursor.semantic_parent
    if kind_of(parent) != Kind.NAMESPACE:
        return ""
    return f"{scope_of(parent)}::{parent.spelling}".removeprefix("::")


def variables_in(cursor: Cursor) -> Iterator[Cursor]:
    for each in cursor.get_children():
        if kind_of(each) == Kind.DECL_REF_EXPR and kind_of(each.referenced) == Kind.VAR_DECL:
            yield each.referenced
        yield from variables_in(each)


def parameter_names(cursor: Cursor) -> list[str]:
    return [each.spelling for each in cursor.get_children() if kind_of(each) in PARAMETERS]


def form_of(text: str, parameters: list[str]) -> str:
    """The text without spaces, and with numbers for the names of parameters."""
    numbers = {name: f"${number}" for number, name in enumerate(parameters)}
    return " ".join(numbers.get(token, token) for token in TOKEN.findall(text) if not token.isspace())


class Headers:
    """The public headers below a folder with the layout of this repository."""

    def __init__(self, root: Path) -> None:
        folders = [root.resolve() / folder for folder in INCLUDE_FOLDERS]
        self.files = {str(file.relative_to(folder)): file
                      for folder in folders for file in sorted(folder.glob("valkeyxx/**/*.hpp"))}
        if not self.files:
            raise HeadersDoNotCompile(f"there are no headers in {folders[0]}/valkeyxx")
        self.public = [name for name in self.files if "/detail/" not in name]
        self.declared: dict[str, list[Declaration]] = defaultdict(list)
        self.conditions: dict[str, set[str]] = defaultdict(set)  # the forms of concepts and traits, by their last name
        self._names = {str(file): name for name, file in self.files.items()}
        self._bytes = {str(file): file.read_bytes() for file in self.files.values()}
        self._includes = {name: re.findall(r'^#\s*include [<"](.*?)[>"]', self._bytes[str(file)].decode(), re.M)
                          for name, file in self.files.items()}
        source = Path(tempfile.mkdtemp()) / "all.hpp"
        weakref.finalize(self, shutil.rmtree, source.parent)
        source.write_text("".join(f"#include <{name}>\n" for name in [*self.public, "type_traits"]) + ANY)
        self._options = [*OPTIONS, *(f"-I{folder}" for folder in folders)]
        unit = cindex.Index.create().parse(str(source), self._options, options=DECLARATIONS_ONLY)
        errors = [str(each) for each in unit.diagnostics if each.severity >= cindex.Diagnostic.Error]
        if errors:
            raise HeadersDoNotCompile(f"the headers in {root} do not compile:\n" + "\n".join(errors[:10]))
        unit.save(f"{source}.pch")
        self._options += ["-include-pch", f"{source}.pch"]
        for cursor in unit.cursor.get_children():
            if str(cursor.location.file) in self._names:
                self._read_outside_classes(cursor)
        self.declared = dict(self.declared)
        classes = [each.name for each in self.all() if each.form == "class" and not each.is_template]
        claims = [(f"std::{ability}_v<{name}>", name) for name in classes for ability in ABILITIES]
        false = self.failing([f"static_assert({claim});" for claim, _ in claims])
        self.abilities = dict(each for number, each in enumerate(claims) if number not in false)  # with their classes

    def all(self) -> Iterator[Declaration]:
        return (each for same_name in self.declared.values() for each in same_name)

    def failing(self, lines: list[str]) -> set[int]:
        """Compiles the lines after all headers. Returns the indexes of those with an error or a lossy conversion."""
        unit = cindex.Index.create().parse("uses.cpp", self._options, [("uses.cpp", "\n".join(lines) + "\n")])
        failed = set()
        for each in unit.diagnostics:
            places = [note.location for note in [each, *each.children] if str(note.location.file) == "uses.cpp"]
            if places:
                failed.add(places[0].line - 1)
            elif each.severity >= cindex.Diagnostic.Error:
                raise HeadersDoNotCompile(str(each))
        return failed

    def reached_from(self, header: str) -> set[str]:
        """The header, and all of this library that it includes."""
        reached, waiting = set(), [header]
        while waiting:
            name = waiting.pop()
            if name in self.files and name not in reached:
                reached.add(name)
                waiting += self._includes[name]
        return reached

    def _text(self, cursor: Cursor, ends: str = "{;:") -> str:
        """The declaration as it is written, up to its body, bases or initializers."""
        source = self._bytes[cursor.location.file.name]
        before = source[cursor.extent.start.offset:cursor.location.offset].decode()
        tokens, depth = TOKEN.findall(before), 0
        for match in TOKEN.finditer(source[cursor.location.offset:].decode()):
            if depth == 0 and match[0] in ends:
                break
            depth += (match[0] in "({") - (match[0] in ")}")
            tokens.append(match[0])
        return " ".join("".join(each for each in tokens if not NO_PART_OF_A_SIGNATURE.match(each)).split())

    def _default(self, cursor: Cursor) -> str:
        """The initializer of a parameter, member or constant, with the values of this library's constants in it."""
        source = self._bytes[cursor.location.file.name][cursor.location.offset:cursor.extent.end.offset].decode()
        text = "".join(each for each in TOKEN.findall(source) if not each.isspace() and each[:2] not in ("//", "/*"))
        written = re.search(r"=?\{(.+)\}$|=(.+)|(\{\})$", text)
        if not written:
            return ""
        value = written[1] or written[2] or written[3]
        constants = {each.spelling: self._default(each) for each in variables_in(cursor)
                     if each != cursor and str(each.location.file) in self._names}
        return re.sub(r"(?:\w+::)*(\w+)", lambda name: constants.get(name[1]) or name[0], value)

    def _is_specialization(self, cursor: Cursor) -> bool:
        return bool(re.search(rf"\b(class|struct) (::)?(\w+::)*{cursor.spelling}<", self._text(cursor)))

    def _is_for_inner_type(self, specialization: Cursor) -> bool:
        return bool(INNER_NAME.search(self._text(specialization).rpartition(f"{specialization.spelling}<")[2]))

    def _read_outside_classes(self, cursor: Cursor) -> None:
        kind, scope = kind_of(cursor), scope_of(cursor)
        is_inner = bool(INNER_NAME.match(scope + "::"))
        is_public = scope.startswith("valkeyxx") and not is_inner
        if kind == Kind.NAMESPACE:
            for each in cursor.get_children():
                self._read_outside_classes(each)
        elif cursor._kind_id in CONDITIONS and cursor.spelling.isidentifier():
            self.conditions[cursor.spelling].add(form_of(self._text(cursor, ";"), parameter_names(cursor)))
            if is_public:
                self._add(cursor, "constant", f"{scope}::{cursor.spelling}", form="", is_template=True)
        elif not is_inner and kind_of(cursor.semantic_parent) in (Kind.NAMESPACE, Kind.TRANSLATION_UNIT):
            # Programs use specializations and open functions without naming their header or namespace.
            if (is_public and "/detail/" not in self._names[cursor.location.file.name]) \
                    or (kind in FUNCTIONS and OPEN_NAME.match(cursor.spelling)) \
                    or (kind in CLASSES and self._is_specialization(cursor) and not self._is_for_inner_type(cursor)):
                self._read(cursor, scope, None)

    def _add(self, cursor: Cursor, kind: str, name: str, form: str, text: str = "", **more: Any) -> None:
        same_name = self.declared[name]
        if not any(each.form == form and each.kind == kind for each in same_name):
            header = self._names[cursor.location.file.name]
            same_name.append(Declaration(kind, name, header, text or name, form, **more))

    def _read(self, cursor: Cursor, scope: str, outer: list[str] | None, is_member: bool = False) -> None:
        """`outer` has the parameters of the templates around it; None if there are none."""
        kind, name = kind_of(cursor), f"{scope}::{cursor.spelling}"
        if kind in FUNCTIONS:
            self._read_function(cursor, scope, outer, is_member)
        elif kind in CLASSES:
            self._read_class(cursor, scope, outer)
        elif kind == Kind.ENUM_DECL and cursor.is_definition():
            self._add(cursor, "type", name, "enum", is_template=outer is not None)
            self._read_members(cursor, name, outer)
        elif kind == Kind.ENUM_CONSTANT_DECL:
            self._add(cursor, "enumerator", name, str(cursor.enum_value), is_template=outer is not None)
        elif kind in (Kind.FIELD_DECL, Kind.VAR_DECL):
            canonical = cursor.type.get_canonical().spelling
            self._add(cursor, "member" if kind == Kind.FIELD_DECL else "constant", name, canonical, type=canonical,
                      is_template=outer is not None,
                      defaults=(self._default(cursor),) if kind == Kind.FIELD_DECL else ())
        elif kind == Kind.TYPE_ALIAS_DECL:
            meant = cursor.underlying_typedef_type.get_canonical()
            self._add(cursor, "alias", name, meant.spelling, type=meant.spelling, is_template=outer is not None)
            if not is_member and re.fullmatch(r"valkeyxx::[\w:]+", meant.spelling):  # the old name of a renamed type
                self._read_members(meant.get_declaration(), name, None)
        elif kind in (Kind.TYPE_ALIAS_TEMPLATE_DECL, Kind.USING_DECLARATION):
            text = self._text(cursor, ";")
            self._add(cursor, "alias", name, form_of(text, parameter_names(cursor)), text, is_template=True)

    def _read_class(self, cursor: Cursor, scope: str, outer: list[str] | None) -> None:
        name, text, own = f"{scope}::{cursor.spelling}", self._text(cursor), parameter_names(cursor)
        if self._is_specialization(cursor):
            # The form is the same inside and outside the namespaces.
            short = re.sub(rf"(::)?\b({scope}::(?={cursor.spelling}<)|valkeyxx::)", "", text)
            self._add(cursor, "specialization", name, form_of(short, own), text, is_template=True)
        elif cursor.kind == Kind.CLASS_TEMPLATE:
            self._add(cursor, "type", name, form_of(text.replace("struct ", "class "), own), text, is_template=True)
            self._read_members(cursor, name, (outer or []) + own)
        elif cursor.is_definition():
            self._add(cursor, "type", name, "class", is_template=outer is not None)
            self._read_members(cursor, name, outer)

    def _read_members(self, holder: Cursor, scope: str, outer: list[str] | None, hidden: tuple[str, ...] = ()) -> None:
        members = list(holder.get_children())
        for cursor in members:
            kind = kind_of(cursor)
            if kind == Kind.FRIEND_DECL:
                for friend in cursor.get_children():
                    if kind_of(friend) in FUNCTIONS and OPEN_NAME.match(friend.spelling):
                        self._read_function(friend, scope, outer, False)
            elif kind == Kind.CXX_BASE_SPECIFIER:
                if cursor.access_specifier == cindex.AccessSpecifier.PUBLIC:
                    self._read_base(cursor, scope, outer, (*hidden, *(each.spelling for each in members)))
            elif kind is not None and cursor.spelling.partition("<")[0] not in hidden:
                if cursor.access_specifier not in CLOSED or cursor.is_pure_virtual_method():
                    self._read(cursor, scope, outer, is_member=True)

    def _read_base(self, base: Cursor, scope: str, outer: list[str] | None, hidden: tuple[str, ...]) -> None:
        canonical = base.type.get_canonical()
        if outer is None and not INNER_NAME.search(canonical.spelling):
            self._add(base, "base", f"{scope}::(base)", canonical.spelling, type=canonical.spelling)
        written = canonical.get_declaration()
        template = cindex.conf.lib.clang_getSpecializedCursorTemplate(written)
        written = (template or written).get_definition()
        if written and written.location.file.name in self._names:
            own = parameter_names(written)
            self._read_members(written, scope, (outer or []) + own if own else outer, (*hidden, written.spelling))

    def _read_function(self, cursor: Cursor, scope: str, outer: list[str] | None, is_member: bool) -> None:
        text = self._text(cursor)
        is_constructor = is_member and cursor.spelling.partition("<")[0] == cursor.semantic_parent.spelling
        is_conversion = cursor.spelling.startswith("operator ")
        is_template = outer is not None or cursor.kind == Kind.FUNCTION_TEMPLATE
        given = [each for each in cursor.get_children() if kind_of(each) == Kind.PARM_DECL]
        parameters = tuple(each.type.get_canonical().spelling for each in given)
        if is_constructor and (cursor.is_copy_constructor() or cursor.is_move_constructor()):
            return  # see ABILITIES
        if not is_template and any(INNER_NAME.search(each) for each in parameters):
            return  # only the library can call it
        required = sum(all(token.spelling != "=" for token in each.get_tokens()) for each in given)
        called_on = ""
        if is_member and not is_constructor and not cursor.is_static_method():
            is_temporary = cursor.type.get_ref_qualifier() == cindex.RefQualifierKind.RVALUE
            called_on = "const " * cursor.is_const_method() + scope + ("&&" if is_temporary else "&")
        result = cursor.result_type.get_canonical().spelling
        is_deleted = text.endswith("= delete")
        is_implicit = (is_conversion or (is_constructor and bool(given))) and not re.search(r"\bexplicit ", text)
        is_virtual = cursor.is_virtual_method()
        form = form_of(text, (outer or []) + parameter_names(cursor)) if is_template else \
            repr((cursor.type.get_canonical().spelling, required, called_on, is_deleted, is_implicit, is_virtual))
        last_name = "(constructor)" if is_constructor else cursor.spelling
        is_operator = last_name.startswith("operator")
        is_open = bool(OPEN_NAME.match(last_name)) and (is_operator or not is_member)
        if is_open and not is_operator and scope in self.declared:
            last_name = f"friend {last_name}"  # no overload of a member with that name
        defaults = tuple(self._default(each) for each in given) if required < len(given) else ()
        self._add(cursor, "constructor" if is_constructor else "function", f"{scope}::{last_name}", form, text,
                  is_template=is_template, type=result, parameters=parameters, required=required, called_on=called_on,
                  is_implicit=is_implicit, is_deleted=is_deleted, is_virtual=is_virtual,
                  is_pure=cursor.is_pure_virtual_method(), is_open=is_open, defaults=defaults)
