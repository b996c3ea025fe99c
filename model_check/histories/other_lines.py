"""Decides whether the lines between the operations of a history may be skipped.

One lost write can reverse a verdict, and no list of words tells every operation from other output.
So for a line with a JSON object, the structure of the file decides:

- A *marker* is what all operations have besides their own fields: a field with the same string,
  such as `"msg": "history"`, a word of their prefix, or the field that encloses them.
- A line is skipped only if it has another marker, and names no client. So among bare operations,
  which have no marker, every other object is an error.

Numbers are no part of a marker, so two timestamps or two lines of one source file are alike. If the
operations share a message, it alone counts. A level counts only if they share nothing else, because
a client may log a failure as a warning.

Any other text is skipped unless it has the parts of an operation (`lookalikes.py`).
"""

import re
from collections.abc import Iterable, Iterator
from dataclasses import dataclass
from typing import NamedTuple

from ionian.model_check.histories.lookalikes import is_name_of_a_client, may_be_an_operation
from ionian.model_check.shared.inputs.input_lines import BadLine
from ionian.model_check.shared.inputs.log_lines import Enclosed, Fields, json_values, why_unreadable

_LEVELS = frozenset(
    ("trace", "debug", "dbg", "info", "inf", "notice", "warn", "warning", "wrn", "error", "fatal")
)
_MESSAGES = ("msg", "message", "@message", "event")
"""With such a field, a line has a marker of its own, wherever the operations have theirs."""
_WORD = re.compile(r"[^\W\d_]{2,}")
_NUMBER = re.compile(r"\d+")
_CLIENT_IN_PROSE = re.compile(r"\bclient(?:[ _-]?id)?[\s#=:_-]*[a-z]?\d", re.IGNORECASE)
_DEEPEST = 8


class _Mark(NamedTuple):
    """A possible marker: a string, and the field that has it."""

    field: str
    value: str


_IN_TEXT = "(text)"
"""As a field: the value is a word outside the JSON of the line."""
_ENCLOSING = "(enclosing field)"
"""As a field: the value is the name of a field that holds an object."""
_LEVEL = "(level)"
"""As a field: the value is a level, in a field or in the text."""
_PREFIX = "(prefix)"
"""As a field: the line has text outside its JSON, if only a timestamp."""


@dataclass(frozen=True)
class _ObjectLine:
    """What matters about a line with an object that is no operation."""

    marks: frozenset[_Mark]
    client_fields: frozenset[str]
    has_client_in_prose: bool


class OtherLines:
    """Collects the operations and the other lines of one file. `check` decides at its end.

    `layout` says how an operation is written, and `own` has the fields that belong to one.
    """

    def __init__(self, layout: str, own: Iterable[str] = ()) -> None:
        self._layout = layout
        self._own = frozenset(name.lower() for name in own)
        self._marker: set[_Mark] | None = None
        self._extra_fields: set[str] = set()
        self._clients: set[object] = set()
        self._objects: dict[_ObjectLine, int] = {}
        self._lookalike: int | None = None

    def add_operation(self, client: object, record: Fields, prefix: str = "") -> None:
        """Note what an operation has besides its own fields."""
        if isinstance(client, str):
            self._clients.add(client)
        if self._marker is not None and not self._marker:
            return  # most files have bare operations, and should cost nothing more
        fields = list(record.items())
        marks = set[_Mark]()
        if isinstance(record, Enclosed):
            fields += record.around
            prefix += record.text
            marks |= {_Mark(_ENCLOSING, name.lower()) for name in record.path[:1]}
        extra = [(name, value) for name, value in fields if name.lower() not in self._own]
        self._extra_fields.update(name.lower() for name, _ in extra)
        marks |= {*_words(prefix), *_strings(extra)}
        self._marker = marks if self._marker is None else self._marker & marks

    def add_other(self, number: int, text: str) -> None:
        """Note a line that the format does not read."""
        try:
            objects, rest = _split(text)
            if objects:
                self._objects.setdefault(_object_line(objects, rest), number)
        except (ValueError, RecursionError) as error:
            raise BadLine(number, why_unreadable(error)) from None
        if self._lookalike is None and may_be_an_operation(rest):
            self._lookalike = number

    def check(self) -> None:
        """Raise BadLine for the first line that may not be skipped."""
        if self._marker is None:
            return  # that the file has no operations is the better message
        problems = [(number, self._problem(line)) for line, number in self._objects.items()]
        if self._lookalike is not None:
            problems.append((self._lookalike, "the line looks like an operation"))
        for number, problem in sorted(problems):
            if problem:
                fix = f"rewrite it {self._layout}, or delete it if it is no operation"
                raise BadLine(number, f"{problem}; {fix}")

    def _problem(self, line: _ObjectLine) -> str:
        assert self._marker is not None
        if self._names_a_client(line):
            return "the line names a client, so it may be an operation"
        if not _has_another_marker(line, _telling(self._marker)):
            return 'no marker that all operations share, such as a "msg", sets this object apart'
        return ""

    def _names_a_client(self, line: _ObjectLine) -> bool:
        # A field that the operations have too, such as a logger's `process`, is no client.
        if line.has_client_in_prose or line.client_fields - self._extra_fields:
            return True
        names = {_without_numbers(str(client)) for client in self._clients} - {"#", ""}
        fields = {mark.field for mark in line.marks if mark.value in names}
        return bool(fields - self._extra_fields - {_IN_TEXT, _ENCLOSING})


def _telling(shared: set[_Mark]) -> set[_Mark]:
    """The marks that count, of those that all operations have."""
    messages = {mark for mark in shared if mark.field in _MESSAGES}
    return messages or {mark for mark in shared if mark.field not in (_LEVEL, _PREFIX)} or shared


def _has_another_marker(line: _ObjectLine, marker: set[_Mark]) -> bool:
    """Whether a line has something else in the place of the marker, or a message of its own."""
    missing = {mark.field for mark in marker - line.marks}
    # An operation in another layout may well be in another field, so that alone is no marker.
    present = {mark.field for mark in line.marks} - {_ENCLOSING}
    return bool(missing) and not present.isdisjoint({*missing, *_MESSAGES})


def _split(text: str) -> tuple[list[Fields], str]:
    """The JSON objects in a text, also in its quoted values, and the text without them."""
    objects: list[Fields] = []
    rest = []
    done = 0
    for start, end, value in json_values(text):
        inner, around = ([value], "") if isinstance(value, dict) else _split(str(value))
        if inner:
            objects += inner
            rest += [text[done:start], around]
            done = end
    return objects, " ".join([*rest, text[done:]])


def _object_line(objects: list[Fields], text: str) -> _ObjectLine:
    fields = [field for each in objects for field in each.items()]
    marks = {*_words(text), *_strings(fields)}
    marks |= {_Mark(_ENCLOSING, name.lower()) for name, value in fields if _objects_in(value)}
    inner = list(_at_any_depth(fields, 0))
    clients = (name.lower() for name, v in inner if v is not None and is_name_of_a_client(name))
    prose = [text, *(value for _, value in inner if isinstance(value, str))]
    has_client = any(map(_CLIENT_IN_PROSE.search, prose))
    return _ObjectLine(frozenset(marks), frozenset(clients), has_client)


def _at_any_depth(fields: Iterable[tuple[str, object]], depth: int) -> Iterator[tuple[str, object]]:
    for name, value in fields:
        yield name, value
        for inner in _objects_in(value) if depth < _DEEPEST else ():
            yield from _at_any_depth(inner.items(), depth + 1)


def _objects_in(value: object) -> list[Fields]:
    if isinstance(value, str):
        return _split(value)[0] if "{" in value else []
    return [each for each in (value if isinstance(value, list) else [value]) if type(each) is dict]


def _words(text: str) -> Iterator[_Mark]:
    if text.strip():
        yield _Mark(_PREFIX, "")
    for word in _WORD.findall(text.lower()):
        yield _Mark(_LEVEL if word in _LEVELS else _IN_TEXT, word)


def _strings(fields: Iterable[tuple[str, object]]) -> Iterator[_Mark]:
    for name, value in fields:
        if isinstance(value, str) and _WORD.search(value) and not _objects_in(value):
            text = _without_numbers(value)
            yield _Mark(_LEVEL if text in _LEVELS else name.lower(), text)


def _without_numbers(text: str) -> str:
    return _NUMBER.sub("#", text.lower())
