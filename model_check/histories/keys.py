"""Finds what tells the objects of a history apart.

Two objects that are treated as one can cause a false pass or a false failure. So if no operation
has a key, and a skipped field varies as a key would, the reader asks which field is the key. If the
field more likely says how an operation ran, the verdict only names it.

A field also varies if only some operations have it. The value of an `:acquire` counts as a field,
and so do the fields of Jepsen's completions. The words of a line's prefix are the fields
`(word 1)`, `(word 2)` and so on. The reader does not ask about fields such as `node`, `line` and
`status`, about fractions, about values that never repeat, or about a flag that only reads have.
But before the checker reports a violation, it tries those as keys (`possible_keys`). Times,
durations, and a logger's levels, threads and request ids are never keys.

One object that is treated as two is just as bad. So either all operations have a key, or none.
"""

import re
from collections import Counter
from collections.abc import Mapping, Sequence
from dataclasses import dataclass, field, replace
from functools import lru_cache

from ionian.model_check.histories.history import Operation
from ionian.model_check.shared.inputs.extra_fields import ENCLOSING, WORD
from ionian.model_check.shared.inputs.input_lines import BadLine, quoted
from ionian.model_check.shared.words.caveats import Caveat
from ionian.model_check.shared.words.wording import abridged, listed
from ionian.platforms import shell

NO_KEY = "none"
"""As the name of the key's field: the history has one object."""

_OF_CLOCKS = re.compile(
    r".*[._@-]ns|(?:.*[._@-])?(?:"
    r"ts|time|timestamp|datetime|date|at|ms|us|millis|micros|nanos|seconds"
    r"|latency|duration|elapsed|took|asctime|created|msecs"
    r")",
    re.IGNORECASE,
)
"""Fields that say when an operation ran. `ns` alone may also be a namespace."""
_OF_LOGGERS = re.compile(
    r"(?:.*[._@-])?(?:"
    r"level|lvl|severity|levelname|levelno"
    r"|caller|logger|logger.?name|lineno|func|function|funcname|msg|message|error|err"
    r"|exception|stacktrace|retries|attempts?|thread|thread.?(?:name|id)|goroutine|pid|tid"
    r"|(?:request|req|trace|span).?id|seq|revision"
    r"|ok|success|succeeded|found|retry|retried|redirected|forwarded|cached|hit|stale|slow|final"
    r")",
    re.IGNORECASE,
)
"""Fields that say how an operation ran."""
_RARELY_KEYS = re.compile(
    r"(?:.*[._@-])?(?:"
    r"line|term|version|status|code|(?:node|server|leader)(?:.?id)?|host|hostname|endpoint|ns"
    r")",
    re.IGNORECASE,
)
"""Fields that usually say where or how an operation ran, but can name an object."""
_A_NODE = re.compile(r"'\[?(?:[ns]|node|server|host|replica|peer)[-_ ]?\d+\]?'", re.IGNORECASE)
_SERIAL = 8
"""A field without a repeated value in this many operations is a counter or a timestamp."""
_WORD_BREAK = re.compile(r"(?<=[a-z])(?=[A-Z])")
_MAX_FIELDS, _SHOWN = 256, 3


@dataclass
class _Field:
    """What the operations have shown of one skipped field. Values are kept as their `repr`."""

    line: int
    values: set[str] = field(default_factory=set)
    answered: Counter[str] = field(default_factory=Counter)
    """How many operations with a result have the field, by their function."""
    first: dict[str, str] = field(default_factory=dict)
    """The first value for each function."""
    varies_in_a_function: bool = False
    repeats: bool = False
    is_measured: bool = True

    def add(self, value: object, answered: str | None) -> None:
        text = repr(value)
        if answered is not None:
            self.answered[answered] += 1
            self.repeats |= text in self.values
            self.varies_in_a_function |= self.first.setdefault(answered, text) != text
        self.is_measured &= isinstance(value, float)
        self.values.add(text)


class KeyField:
    """The field that holds the keys of one file.

    Attributes:
        name: The field that the user has named, `NO_KEY`, or None.
        missing_key: The key that the user has declared for operations without one, or None.
    """

    def __init__(self, name: str | None = None, missing_key: str | None = None) -> None:
        self.name = name
        self.missing_key = missing_key
        self._others: dict[str, _Field] = {}
        self._answered = Counter[str]()
        self._has_keys = False

    @property
    def field(self) -> str:
        """The field from which the keys are read."""
        return "key" if self.name is None or self.name == NO_KEY else self.name

    def key(
        self, line: int, own: object, others: Mapping[str, object], *, answered: str | None
    ) -> object:
        """The key of an operation, from its field `key` (`own`) and its skipped fields.

        `answered` is the function of an operation with a result. Others have fields of their own.
        """
        # Go writes an empty string for a field that nobody has set.
        has_key = own not in (None, "")
        if self.name is None or self.name == NO_KEY:
            self._has_keys |= has_key
            if self.name is None:
                self._watch(line, others, answered)
            return own
        if own is not None and self.name == "key":
            return own
        if has_key:
            raise BadLine(line, "the operation has the field key; leave out --key")
        key = others.get(self.name)
        return quoted(key) if isinstance(key, bool) else key

    def kept(self, others: Mapping[str, object]) -> tuple[tuple[str, str], ...]:
        """The skipped fields of an operation that the checker may have to try as keys."""
        if self.name is not None or not others:
            return ()
        present = ((name, value) for name, value in others.items() if value is not None)
        return tuple((name, repr(value)) for name, value in present if not _is_never_a_key(name))

    def completed(self, operations: list[Operation], read: str) -> list[Operation]:
        """The operations, with the declared key for those that lack one. Raises BadLine.

        An empty key counts as missing, because Go writes it for a field that nobody has set.
        `read` is the model's function without an effect.
        """
        keyed = next((o for o in operations if o.key), None)
        if keyed is None and self.name not in (None, NO_KEY):
            line = operations[0].line
            fix = "write it in every operation"
            raise BadLine(line, f"missing field {quoted(self.name)}, which --key names; {fix}")
        if keyed is None:
            return [o if o.key is None else replace(o, key=None) for o in operations]
        if self.missing_key is not None:
            return [o if o.key else replace(o, key=self.missing_key) for o in operations]
        for o in operations:
            matters = o.outcome == "ok" or (o.outcome == "unknown" and o.function != read)
            if matters and not o.key:
                name = "key" if self.field == "key" else quoted(self.field)
                raise BadLine(
                    o.line,
                    f"missing field {name}, which line {keyed.line} has; write it in every",
                    "operation. If your logger leaves out one key, such as 0, add --missing-key 0",
                )
        return operations

    def _watch(self, line: int, others: Mapping[str, object], answered: str | None) -> None:
        if answered is not None:
            self._answered[answered] += 1
        for name, value in others.items():
            if value is None or (self._has_keys and _is_never_a_key(name)):
                continue
            if name not in self._others and len(self._others) < _MAX_FIELDS:
                self._others[name] = _Field(line)
            if (seen := self._others.get(name)) is not None:
                seen.add(value, answered)

    def check(self) -> None:
        """Raise BadLine if a skipped field may be the key. Call it after the last operation."""
        varying = self._varying()
        words = sum(name.startswith(WORD) for name in varying)
        if names := [name for name in varying if self._may_be_key(name, words)]:
            raise BadLine(
                self._others[names[0]].line,
                f"no operation has a key, but {self._vary(names)}. Which field is the key?",
                f"Add --key {_choice(names)}, or --key {NO_KEY} if there is one object",
            )

    def doubts(self) -> list[Caveat]:
        """The caveat that names the varying fields about which `check` does not ask."""
        if not (names := self._varying()):
            return []
        what = f"all operations use one object, although {self._vary(names)}"
        return [Caveat("assumed", what, fix=f"if not, add --key {_choice(names)}")]

    def possible_keys(self) -> list[str]:
        """The fields that may tell objects apart, although `check` has not asked about them."""
        return [name for name, seen in self._others.items() if self._is_possible(name, seen)]

    def _is_possible(self, name: str, seen: _Field) -> bool:
        if _is_never_a_key(name) or not self._differs(seen):
            return False
        if self._has_keys:
            return self._may_be_key(name, varying_words=0)
        return self._is_more_than_the_function(seen)

    def _differs(self, seen: _Field) -> bool:
        # Go's `omitempty` leaves out 0, false and the empty string.
        return len(seen.values) > 1 or seen.answered != self._answered

    def _is_more_than_the_function(self, seen: _Field) -> bool:
        is_left_out = any(count < self._answered[f] for f, count in seen.answered.items())
        return is_left_out or seen.varies_in_a_function

    def _varying(self) -> list[str]:
        others = {} if self._has_keys else self._others
        return [name for name, seen in others.items() if self._varies(name, seen)]

    def _varies(self, name: str, seen: _Field) -> bool:
        if not seen.answered or _is_named(name, _OF_CLOCKS):
            return False
        if name == ENCLOSING:
            return len(seen.values) > 1
        if len(seen.values) >= _SERIAL and not seen.repeats and "key" not in name.lower():
            return False
        return self._differs(seen)

    def _may_be_key(self, name: str, varying_words: int) -> bool:
        seen = self._others[name]
        has_fractions = seen.is_measured and not all(v.endswith(".0") for v in seen.values)
        if has_fractions or _is_named(name, _OF_LOGGERS) or _is_named(name, _RARELY_KEYS):
            return False
        is_more_than_the_function = self._is_more_than_the_function(seen)
        if name.startswith(WORD):
            if all(map(_A_NODE.fullmatch, seen.values)):
                return False
            is_tag = all(value[1] == "[" for value in seen.values)
            return is_tag or (varying_words == 1 and is_more_than_the_function)
        if seen.values == {"True", "False"}:
            # A flag that one function lacks describes the results of another.
            return seen.answered.keys() == self._answered.keys()
        is_number = all(value.lstrip("-").isdigit() for value in seen.values)
        return len(seen.values) > 1 or is_number or is_more_than_the_function

    def _vary(self, names: Sequence[str]) -> str:
        shown = listed(abridged([self._described(name) for name in names], _SHOWN))
        return f"{shown} {'varies' if len(names) == 1 else 'vary'}"

    def _described(self, name: str) -> str:
        if not name.startswith(WORD):
            return quoted(name)
        example = min(self._others[name].values)[1:-1]
        return f"{quoted(name)} of the prefix (such as {quoted(example)})"


def doubt_about_key(names: Sequence[str], *, has_keys: bool) -> Caveat:
    """The caveat for a violation that disappears if these skipped fields tell objects apart."""
    fields = listed(abridged([quoted(name) for name in names], _SHOWN))
    what = f"there is no violation if objects differ in {fields}"
    if has_keys:
        fix = "if they do, make that a part of each key; if not, add --key key"
    else:
        fix = f"if they do, add --key {_choice(names)}; if there is one object, --key {NO_KEY}"
    return Caveat("assumed", what, fix=fix, effect="not_green")


@lru_cache(maxsize=2 * _MAX_FIELDS)
def _is_never_a_key(name: str) -> bool:
    return _is_named(name, _OF_CLOCKS) or _is_named(name, _OF_LOGGERS)


def _is_named(name: str, names: re.Pattern[str]) -> bool:
    return names.fullmatch(_WORD_BREAK.sub("_", name[-80:])) is not None


def _choice(names: Sequence[str]) -> str:
    is_plain = names[0].isprintable() and len(names) == 1
    return shell.quoted(names[0][:40]) if is_plain else "FIELD"
