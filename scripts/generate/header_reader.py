"""Splits a header into its declarations, as they are written, with their `///` comments.

It knows where a declaration ends and what it is called, and no more of C++. gen_api_test.py compares it with Doxygen.
"""
from __future__ import annotations

import re
from collections.abc import Iterator
from dataclasses import dataclass, field

TOKEN = re.compile(r"""
    //.* | /\*[\s\S]*?\*/ | ^[ ]*\#(?:.*\\\n)*.*                               # comments and the preprocessor
  | R"(\w*)\([\s\S]*?\)\1" | "(?:\\.|[^"\\])*" | '(?:\\.|[^'\\])+' | \d[\w.']*   # literals
  | operator\b(?:\(\)|\[\]|""\w+|[-+*/%^&|~!=<>,]+)? | \w+ | :: | -> | && | \|\| | \S
""", re.VERBOSE | re.MULTILINE)
CLOSING = {"(": ")", "[": "]", "{": "}"}
NO_FUNCTIONS = ("decltype", "requires", "noexcept", "alignas", "explicit", "sizeof")
HEADING = re.compile(r"// --- (.+?) -+")
TYPES = ("class", "struct", "union", "enum")


class Unreadable(Exception):
    """The header has something that the reader does not know."""


@dataclass
class Token:
    """A word, a sign, a comment, or a pair of brackets with what is between them."""
    text: str  # of brackets, the opening one
    begin: int
    end: int
    inside: list[Token] = field(default_factory=list)

    @property
    def is_word(self) -> bool:
        return self.text.isidentifier()

    @property
    def is_code(self) -> bool:
        return not self.text.lstrip().startswith(("//", "/*", "#"))


@dataclass(eq=False)
class Declaration:
    kind: str  # namespace, one of TYPES, enumerator, function, variable, alias, concept, using, or forward
    name: str
    code: str  # without a body
    comment: str = ""
    heading: str = ""  # of the line `// --- heading ---` between it and the one before
    advice: str = ""  # the `//` comment behind a deleted function, which compilers show too
    follows: bool = False  # stands directly below the one before, whose comment may be meant for both
    is_public: bool = True
    arguments: str = ""  # of a specialization, with the angle brackets
    signature: str = ""  # of a function or variable: the code without template parameters, constraints and initializer
    parameters: str = ""  # of a function, without the parentheses
    bases: list[str] = field(default_factory=list)  # the public ones
    members: list[Declaration] = field(default_factory=list)

    @property
    def comment_lines(self) -> list[str]:
        return [line.strip() for line in self.comment.splitlines()]


def tokens_of(text: str) -> list[Token]:
    open_ones = [Token("", 0, 0)]
    for found in TOKEN.finditer(text):
        if found[0] in CLOSING.values():
            if CLOSING.get(open_ones[-1].text) != found[0]:
                raise Unreadable(f"line {line_at(text, found.start())}: unexpected {found[0]}")
            open_ones.pop().end = found.end()
            continue
        token = Token(found[0], found.start(), found.end())
        open_ones[-1].inside.append(token)
        if token.text in CLOSING:
            open_ones.append(token)
    if len(open_ones) > 1:
        raise Unreadable(f"line {line_at(text, open_ones[-1].begin)}: {open_ones[-1].text} is not closed")
    return open_ones[0].inside


def line_at(text: str, place: int) -> int:
    return text.count("\n", 0, place) + 1


def next_part(tokens: list[Token], at: int) -> tuple[Token, int]:
    """The token here and the index behind it. Template arguments count as one token."""
    if tokens[at].text != "<" or not tokens[at - 1].is_word:
        return tokens[at], at + 1
    depth = 0
    for end in range(at, len(tokens)):
        depth += {"<": 1, ">": -1}.get(tokens[end].text, 0)
        if depth == 0:
            return Token("<>", tokens[at].begin, tokens[end].end), end + 1
        if tokens[end].text == ";":
            break
    return tokens[at], at + 1


def name_of_function(head: list[Token]) -> tuple[int, int] | None:
    """The indexes of the name and of the parameters, if these tokens declare a function."""
    for at, token in enumerate(head):
        if token.text == "=":
            break
        if token.text == "(" and at:
            if operators := [i for i in range(at) if re.match(r"operator\b", head[i].text)]:
                return operators[0], at
            if head[at - 1].is_word and head[at - 1].text not in NO_FUNCTIONS:
                return at - 1 - (at > 1 and head[at - 2].text == "~"), at
    return None


def pointer_to_function(head: list[Token]) -> str | None:
    """The name in `void (*name)(int)`."""
    for first, second in zip(head, head[1:]):
        if first.text == second.text == "(" and len(first.inside) > 1 and first.inside[-2].text == "*":
            return first.inside[-1].text
    return None


def opens_body(head: list[Token]) -> bool:
    """Whether a brace behind these tokens is the last part of a function or namespace."""
    words = [token.text for token in head]
    if "namespace" in words:
        return True
    before = words[:-1] if words[-1:] == ["("] else words
    if before[-1:] == ["requires"] and before[-2] in ("requires", "&&", "||"):
        return False
    initializes_member = ":" in words and (head[-1].is_word or words[-1] == "<>")
    return name_of_function(head) is not None and not initializes_member


class Reader:
    def __init__(self, text: str) -> None:
        self.text = text

    def error(self, token: Token, problem: str) -> Unreadable:
        return Unreadable(f"line {line_at(self.text, token.begin)}: {problem}")

    def unknown(self, head: list[Token]) -> Unreadable:
        return self.error(head[0], f"what does this declare? {self.code(head)}")

    def code(self, tokens: list[Token]) -> str:
        """In one line, without comments."""
        written = self.text[tokens[0].begin:tokens[-1].end] if tokens else ""
        bare = TOKEN.sub(lambda found: found[0] if Token(found[0], 0, 0).is_code else "", written)
        return re.sub(r"(?<=[(<\[{])\s*\n\s*", "", bare.strip()).replace("\n", " ")

    def scope(self, tokens: list[Token], kind: str) -> Iterator[Declaration]:
        """The declarations in a namespace or type."""
        is_public, at, end_of_last, heading = kind != "class", 0, 0, ""
        comment: list[str] = []
        last: Declaration | None = None
        while at < len(tokens):
            token = tokens[at]
            if token.text.startswith(("/**", "/*!", "//!")):
                raise self.error(token, "only /// comments are shown")
            if token.text.startswith("///<"):
                if not last:
                    raise self.error(token, "a ///< comment that follows no declaration")
                last.comment = f"{last.comment}\n{token.text[4:].strip()}".strip()
            elif token.text.startswith("///"):
                if not re.match(r"\n *[^\s}]", self.text[token.end:]):
                    raise self.error(token, "a /// comment without a declaration directly below it")
                comment.append(token.text[3:].removeprefix(" "))
            elif last and re.fullmatch(" +//.*", self.text[end_of_last:token.end]):
                last.advice = token.text if last.code.endswith("= delete") else ""
            elif found := HEADING.fullmatch(token.text):
                heading = found[1]
            elif token.text in ("public", "protected", "private"):
                is_public, last = token.text == "public", None
            elif token.is_code and token.text not in (":", ";"):
                head, at = self.head(tokens, at, "," if kind == "enum" else ";")
                made = Declaration("enumerator", token.text, self.code(head)) if kind == "enum" else self.read(head)
                between = self.text[end_of_last:token.begin]
                if made:
                    made.comment, made.is_public = "\n".join(comment), is_public
                    made.heading, heading = heading, ""
                    made.follows = last is not None and not re.search(r"\n\s*\n", between)
                    yield made
                comment, last, end_of_last = [], made, tokens[at - 1].end
                continue
            at += 1

    def head(self, tokens: list[Token], at: int, last: str) -> tuple[list[Token], int]:
        """The tokens of the declaration that begins here, and the index behind it."""
        head: list[Token] = []
        while at < len(tokens):
            if last == "," and not any(token.is_code for token in tokens[at:]):
                break
            token, at = next_part(tokens, at)
            if token.text == last:
                return head, at
            if token.text == "{" and opens_body(head):
                return [*head, token], at
            if token.is_code:
                head.append(token)
            elif token.text.startswith("///"):
                raise self.error(token, "a /// comment inside a declaration")
        if last == ";":
            raise self.error(head[0], "a declaration without an end")
        return head, at

    def read(self, head: list[Token]) -> Declaration | None:
        words = [token.text for token in head]
        if words[0] == "static_assert" or words[:2] in (["using", "namespace"], ["extern", "template"]):
            return None
        is_macro = re.fullmatch(r"[A-Z][A-Z\d_]+", words[0]) and words[1:2] == ["("]
        if is_macro or words[0] == "typedef" or words[:2] == ["extern", '"C"'] or (
                "namespace" in words and words[-1] != "{"):
            raise self.unknown(head)
        if "namespace" in words:
            name = self.code(head[words.index("namespace") + 1:-1])
            return Declaration("namespace", name, "", members=list(self.scope(head[-1].inside, "namespace")))
        if "concept" in words:
            return Declaration("concept", words[words.index("concept") + 1], self.code_with_lines(head))
        if "using" in words:
            if "=" in words:
                return Declaration("alias", words[words.index("using") + 1], self.code_with_lines(head))
            return Declaration("using", words[-1], self.code(head))
        if pointer := pointer_to_function(head):
            return Declaration("variable", pointer, self.code(head), signature=self.code(head))
        if place := name_of_function(head):
            return self.function(head, *place)
        if "friend" in words:
            return None
        keyword = self.behind_template(head)
        if words[keyword] in TYPES and "=" not in words:
            return self.type(head, keyword)
        return self.variable(head)

    def function(self, head: list[Token], name: int, parameters: int) -> Declaration | None:
        words = [token.text for token in head]
        if words[name - 1] == "::" or words[parameters + 1:parameters + 3] == ["->", words[name]]:
            return None  # declared elsewhere, or a deduction guide
        end = words.index(":") if ":" in words else len(head) - (words[-1] == "{" and opens_body(head[:-1]))
        return Declaration("function", self.code(head[name:parameters]), self.code_with_lines(head[:end]),
                           signature=self.code(head[self.behind_template(head):parameters + 1]),
                           parameters=self.code([head[parameters]])[1:-1])

    def type(self, head: list[Token], keyword: int) -> Declaration:
        words = [token.text for token in head]
        body = words.index("{", keyword) if "{" in words[keyword:] else len(head)
        if body < len(head) - 1:  # also declares a variable
            raise self.unknown(head)
        colon = words.index(":") if ":" in words else body
        named = [token for token in head[keyword + 1:colon] if token.text not in ("[", "final", "class")]
        arguments = self.code([named.pop()]) if named and named[-1].text == "<>" else ""
        made = Declaration(words[keyword] if body < len(head) else "forward", self.code(named),
                           self.code_with_lines(head[:body]), arguments=arguments)
        if body < len(head):
            made.members = list(self.scope(head[body].inside, made.kind))
        if made.kind in ("class", "struct"):
            for base in filter(None, " ".join(words[colon + 1:body]).replace(" :: ", "::").split(" , ")):
                if base.startswith("public ") or (made.kind == "struct" and not base.startswith("private ")):
                    made.bases.append(base.removeprefix("public ").removesuffix(" <>"))
        return made

    def variable(self, head: list[Token]) -> Declaration:
        end = next((at for at, token in enumerate(head) if token.text in ("=", "{", ":")), len(head))
        names = [at for at in range(end) if head[at].is_word]
        if len(names) < 2 or any(token.text == "," for token in head):
            raise self.unknown(head)
        begin = names[-1]
        while head[begin - 1].text == "::":
            begin -= 2
        return Declaration("variable", self.code(head[begin:names[-1] + 1]), self.code_with_lines(head),
                           arguments=self.code([head[end - 1]]) if head[end - 1].text == "<>" else "",
                           signature=self.code(head[self.behind_template(head):end]))

    def behind_template(self, head: list[Token]) -> int:
        """The index behind the template parameters and their constraints."""
        if head[0].text != "template":
            return 0
        if head[2].text != "requires":
            return 2
        at = 3
        while True:  # to the first operand that follows an operand
            ends_operand = head[at].text in ("<>", "(", "{") or (head[at].is_word and head[at].text != "requires")
            at += 1
            if ends_operand and (head[at].is_word or head[at].text == "["):
                return at

    def code_with_lines(self, head: list[Token]) -> str:
        """Template parameters and constraints have lines of their own."""
        rest = self.behind_template(head)
        words = [token.text for token in head]
        trailing = words.index("requires", rest) if "requires" in words[rest:] and "concept" not in words else len(head)
        parts = (head[:min(2, rest)], head[2:rest], head[rest:trailing], head[trailing:])
        return "\n".join(self.code(part) for part in parts if part)


def read(text: str) -> list[Declaration]:
    return list(Reader(text).scope(tokens_of(text), "namespace"))


def in_namespace(declarations: list[Declaration], name: str) -> Iterator[Declaration]:
    """What stands directly in `a::b`, whether that is opened at once or as `b` inside `a`."""
    for each in declarations:
        if each.kind == "namespace" and each.name == name:
            yield from each.members
        elif each.kind == "namespace" and name.startswith(f"{each.name}::"):
            yield from in_namespace(each.members, name.removeprefix(f"{each.name}::"))


def one_line(text: str) -> str:
    return " ".join(text.split())


def split_at_commas(code: str) -> list[str]:
    """At the commas outside brackets and template arguments."""
    tokens, parts, at, begin = tokens_of(code), [], 0, 0
    while at < len(tokens):
        token, at = next_part(tokens, at)
        if token.text == ",":
            parts.append(code[begin:token.begin])
            begin = token.end
    return [one_line(part) for part in (*parts, code[begin:]) if part.strip()]


def introduction(text: str) -> str:
    """The comment at the top of a header."""
    top = re.match(r"(?://.*\n)*", text)
    return re.sub(r"^// ?", "", top[0] if top else "", flags=re.MULTILINE)
