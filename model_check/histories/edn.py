"""Reads EDN (extensible data notation), in which Jepsen stores histories.

A list is read as a vector, and a tagged map as the map. Forms that no history needs, such as the
symbols and sets in an error, are read as `Other`.
"""

import re
from dataclasses import dataclass
from typing import Final

type Edn = bool | int | str | Keyword | Other | list[Edn] | dict[str, Edn] | None

_SPACE = re.compile(r"(?>(?:[\s,\ufeff]+|;[^\n]*)*)")
_TOKEN = re.compile(
    _SPACE.pattern
    + r"""(?:(?P<string>\#?"(?>(?:[^"\\]+|\\.)*)")"""
    + r"""|(?P<open>\#?\{|[\[(])|(?P<close>[}\])])|(?P<discard>\#_)"""
    + r"""|(?P<word>(?:\\.|[^\s,;"{}\[\]()])[^\s,;"{}\[\]()]*))""",
    re.DOTALL,
)
_INTEGER = re.compile(r"([-+]?[0-9]{1,100})N?")
_WORDS: Final[dict[str, bool | None]] = {"nil": None, "true": True, "false": False}
_ESCAPE = re.compile(r"\\(u[0-9a-fA-F]{4}|.)", re.DOTALL)
_ESCAPED: Final = {"n": "\n", "t": "\t", "r": "\r", "b": "\b", "f": "\f", '"': '"', "\\": "\\"}
CLOSING: Final = {"[": "]", "(": ")", "{": "}", "#{": "}"}
_DEEPEST = 100


class Keyword(str):
    """A keyword, without its colon."""

    __slots__ = ()


@dataclass(frozen=True)
class Other:
    """A symbol, a character, a set, a number that is no integer, or a tagged value, as its text."""

    text: str


class EdnError(ValueError):
    """A string that is not EDN."""


class Unfinished(EdnError):
    """A string that ends within a value."""


def parse(text: str) -> Edn:
    """The single value in a string. Raises EdnError if there is none, or more than one."""
    reader = Reader(text)
    form = reader.form()
    if reader.peek():
        raise EdnError(f"{text[reader.at : reader.at + 40]!r} after the end of the value")
    return form


class Reader:
    """Reads the values in a string one by one. `at` is the position after the last one."""

    def __init__(self, text: str) -> None:
        self.text, self.at = text, 0
        self._line, self._counted = 1, 0

    @property
    def line(self) -> int:
        """The number of the line at the current position."""
        self._line += self.text.count("\n", self._counted, self.at)
        self._counted = self.at
        return self._line

    def peek(self) -> str:
        """Pass over spaces, comments and discarded values. Returns the next character, if any."""
        while (space := _SPACE.match(self.text, self.at)) is not None:
            self.at = space.end()
            if not self.text.startswith("#_", self.at):
                break
            self.at += 2
            self.form()
        return self.text[self.at : self.at + 1]

    def form(self, depth: int = 0) -> Edn:
        """The next value."""
        return self._form(*self._token(depth), depth)

    def _token(self, depth: int) -> tuple[str, str]:
        if depth > _DEEPEST:
            raise EdnError(f"values are nested more than {_DEEPEST} deep")
        while (token := _TOKEN.match(self.text, self.at)) is not None:
            self.at, kind = token.end(), str(token.lastgroup)
            if kind != "discard":
                return kind, token[kind]
            self.form(depth + 1)
        raise Unfinished("the text ends in the middle of a value")

    def _form(self, kind: str, text: str, depth: int) -> Edn:
        start = self.at - len(text)
        if kind == "word" and (text[0] != "#" or text.startswith(("##", "#'"))):
            return _word(text)
        if kind == "string":
            return Other(text) if text[0] == "#" else _ESCAPE.sub(_unescape, text[1:-1])
        if kind == "close":
            raise EdnError(f"unexpected {text}")
        if kind == "word":
            tagged = self.form(depth + 1)
            return tagged if isinstance(tagged, dict) else Other(self.text[start : self.at])
        forms, end = [], ("close", CLOSING[text])
        while (token := self._token(depth + 1)) != end:
            forms.append(self._form(*token, depth + 1))
        if text == "#{":
            return Other(self.text[start : self.at])
        return _map(forms) if text == "{" else forms


def _word(text: str) -> Edn:
    if text[0] == ":":
        return Keyword(text[1:])
    if integer := _INTEGER.fullmatch(text):
        return int(integer[1])
    return _WORDS[text] if text in _WORDS else Other(text)


def _map(forms: list[Edn]) -> dict[str, Edn]:
    found: dict[str, Edn] = {}
    if len(forms) % 2:
        raise EdnError("a map has a key without a value")
    for key, value in zip(forms[::2], forms[1::2], strict=True):
        name = str(key) if isinstance(key, Keyword) else repr(key)[:80]
        if name in found and isinstance(key, Keyword):
            raise EdnError(f"a map has two values for {f':{name[:40]}'!r}")
        found[name] = value
    return found


def _unescape(match: re.Match[str]) -> str:
    code = match[1]
    if len(code) == 5:
        return chr(int(code[1:], 16))
    if code not in _ESCAPED:
        raise EdnError(f"unknown escape {match[0]!r}")
    return _ESCAPED[code]
