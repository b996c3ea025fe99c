"""Finds what tells the objects of a history apart, if its operations have no field `key`.

Two objects that are taken as one give false verdicts, green as well as red. So if no operation has
a key, and a skipped field varies as a key would, the reader asks which field is the key.
"""

from __future__ import annotations

import re
import shlex
from collections.abc import Mapping
from dataclasses import dataclass, field

from model_check.behaviour.input_lines import BadLine, quoted
from model_check.behaviour.inputs.surroundings import ENCLOSING
from model_check.behaviour.wording import abridged, listed

NO_KEY = "none"
"""As the name of the key's field: the history has one object."""

_OF_LOGGERS = re.compile(
    r"(?:.*[._@-])?(?:"
    r"ts|time|timestamp|datetime|date|at|ms|us|ns|millis|micros|nanos|seconds"
    r"|latency|duration|elapsed|took|level|lvl|severity|levelname|levelno|asctime|created|msecs"
    r"|caller|logger|logger.?name|lineno|line|func|function|funcname|msg|message|error|err"
    r"|exception|stacktrace|retries|attempts?|thread|thread.?(?:name|id)|goroutine|pid|tid"
    r"|(?:request|req|trace|span).?id|seq|term|revision|status|code"
    r"|(?:node|server|leader)(?:.?id)?|host|hostname|endpoint"
    r")",
    re.IGNORECASE,
)
"""Fields that say when, where and how an operation ran."""
_SERIAL = 8
"""A field that never repeats a value in so many operations counts or times them."""
_WORD_BREAK = re.compile(r"(?<=[a-z])(?=[A-Z])")
_MOST_FIELDS, _SHOWN = 256, 3


@dataclass
class _Field:
    """What the operations have shown of one skipped field."""

    line: int
    is_number: bool
    count: int = 0
    values: set[str] = field(default_factory=set)


class KeyField:
    """The field that holds the keys of one file.

    Attributes:
        name: The field that the user has named, `NO_KEY`, or None.
    """

    def __init__(self, name: str | None = None) -> None:
        self.name = name
        self._others: dict[str, _Field] = {}
        self._operations = 0
        self._has_keys = False

    def key(self, line: int, own: object, others: Mapping[str, object], *, counts: bool) -> object:
        """The key of an operation, from its field `key` (`own`) and its skipped fields.

        Operations without a result often have fields of their own, so only some `count`.
        """
        # Go writes an empty text for a field that nobody has set.
        has_key = own not in (None, "")
        if self.name not in (None, NO_KEY):
            if own is not None and self.name == "key":
                return own
            if has_key:
                raise BadLine(line, "the operation has the field key; leave out --key")
            if self.name not in others:
                raise BadLine(line, f"missing field {quoted(self.name)}, which --key names")
            return others[self.name]
        self._has_keys |= has_key
        if self.name is None and not self._has_keys:
            self._watch(line, others, counts)
        return own

    def _watch(self, line: int, others: Mapping[str, object], counts: bool) -> None:
        self._operations += counts
        for name, value in others.items():
            is_measured = isinstance(value, float) and not value.is_integer()
            if value is None or isinstance(value, bool) or is_measured:
                continue
            if name not in self._others and len(self._others) < _MOST_FIELDS:
                self._others[name] = _Field(line, isinstance(value, int))
            if (seen := self._others.get(name)) is not None:
                seen.count += counts
                seen.values.add(repr(value))

    def check(self) -> None:
        """Raise BadLine if a skipped field may be the key. Call it after the last operation."""
        if self._has_keys:
            return
        names = [name for name, seen in self._others.items() if self._may_be_key(name, seen)]
        if not names:
            return
        shown = listed(abridged([quoted(name) for name in names], _SHOWN))
        varies = "varies" if len(names) == 1 else "vary"
        is_plain = names[0].isprintable() and len(names) == 1
        choice = shlex.quote(names[0][:40]) if is_plain else "FIELD"
        raise BadLine(
            self._others[names[0]].line,
            f"no operation has a key, but {shown} {varies}. Which field is the key?",
            f"Add --key {choice}, or --key {NO_KEY} if there is one object",
        )

    def _may_be_key(self, name: str, seen: _Field) -> bool:
        if not seen.count or _OF_LOGGERS.fullmatch(_WORD_BREAK.sub("_", name[-80:])):
            return False
        if name == ENCLOSING:
            return len(seen.values) > 1
        # Go's `omitempty` leaves out the key 0.
        values = len(seen.values) + (seen.is_number and seen.count < self._operations)
        is_serial = self._operations >= _SERIAL and len(seen.values) >= self._operations
        return values > 1 and not (is_serial and "key" not in name.lower())
