"""Models of f-strings, `%`, `str.format` and logging.

The code builds strings for errors and logs, as in `f"stale term {m.term}"`. With a symbolic value
in it, the result is a `Text`: an unknown string, which can be passed on but not compared.
Formatting cannot simply be skipped, because it may raise an error or call one of the code's
`__repr__` methods. So these models still run those methods, and check the format.

A logger formats its arguments only if its level is enabled. So a call of a logger is modelled as
doing nothing, and is refused if that formatting could raise or have an effect.
"""

import dataclasses
import enum
import logging
import re
from collections.abc import Callable, Iterable
from contextlib import suppress
from typing import Any, NoReturn, cast

from ionian.model_check.prove_code.code.allowed_classes import is_own
from ionian.model_check.prove_code.code.log_levels import is_logged
from ionian.model_check.prove_code.values.choices import Choice, as_int, cases_of, resolve, type_of
from ionian.model_check.prove_code.values.containers import iterated
from ionian.model_check.prove_code.values.counts import Counts
from ionian.model_check.prove_code.values.dicts import Dict, entries_of
from ionian.model_check.prove_code.values.lists import List, content_of
from ionian.model_check.prove_code.values.per_node_containers import PerNodeContainer
from ionian.model_check.prove_code.values.ratios import Ratio
from ionian.model_check.prove_code.values.reals import Quantity
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided, Unmergeable
from ionian.model_check.prove_code.values.tables import Table
from ionian.model_check.prove_code.values.terms import KINDS, Symbolic, Term, Text

_FOR_INTEGERS = re.compile(r"(.?[<>=^])?[-+ #\d,_]*[bdoxX]?")
_WITH_PERCENT = re.compile(r"([^%]|%[-+ #\d.]*[dirsx%])*")
_WITH_BRACES = re.compile(r"([^{}]|\{\w*(![rs])?(:[^{}]*)?\})*")
_LEVELS = ("debug", "info", "warning", "error", "exception", "critical")
_IN_A_RECORD = {"message", "asctime", *vars(logging.makeLogRecord({}))}


def is_plain(value: object) -> bool:
    """Whether a value is a number, a string or a tuple of such, with no model in it."""
    if type(value) is tuple:  # not a set, whose order would show in its string
        return all(map(is_plain, value))
    return value is None or type(value) in (int, bool, str, bytes, float, range, type)


def text_of(value: Any, convert: Callable[[object], str] = repr) -> str | Text:
    """`str(value)`, `repr(value)` or `ascii(value)`."""
    if type(value) is Choice:
        if all(x is None or type(x) in KINDS for _, x in cases_of(value)):
            return Text()
        value = resolve(value)
    if is_plain(value):
        return convert(value)
    kind: Any = type(value)
    if kind is Text:
        return value if convert is str else Text()
    has_str = convert is str and kind.__str__ is not object.__str__
    method = kind.__str__ if has_str else kind.__repr__
    if not isinstance(value, Symbolic) and is_own(method):
        found = method(value)
        if type_of(found) is not str:
            raise TypeError(f"{method.__name__} returned non-string")
        return Text.of(found)
    if isinstance(value, enum.Enum):
        shown = convert(value)
        return shown if has_str or is_plain(value._value_) else Text()
    if has_str and isinstance(value, BaseException):
        if not all(is_plain(part) or isinstance(part, Term | Text) for part in value.args):
            raise Undecided("formatting an error that holds an object is not modelled")
        return Text(is_filled=False)
    for part in _shown_in(value):
        text_of(part)
    return Text()


def _shown_in(value: Any) -> Iterable[object]:
    """The values whose strings are part of this value's string."""
    kind: Any = type(value)
    if isinstance(value, Term | Ratio | Quantity | Counts) or kind.__repr__ is object.__repr__:
        return []
    if isinstance(value, List):
        content = content_of(value)
        return content if isinstance(content, list) else _only_terms([content.any_item()])
    if isinstance(value, Dict | dict):
        return _only_terms([item for _, (_, item) in entries_of(cast("Any", value))])
    if isinstance(value, PerNodeContainer):
        return _only_terms([item for _, item in value.rows.cases()])
    if isinstance(value, Table):
        return _only_terms([item for _, item in value.cases()])
    if isinstance(value, set | frozenset):
        return _only_terms(list(value))
    if isinstance(value, tuple | list):
        return value
    if isinstance(value, BaseException):
        return value.args
    if dataclasses.is_dataclass(type(value)):
        return [getattr(value, field.name) for field in dataclasses.fields(value) if field.repr]
    raise Undecided(f"formatting this {type_of(value).__name__} is not modelled")


def _only_terms(items: list[object]) -> list[object]:
    """These items are formatted any number of times, so that must have no effect or error."""
    for item in items:
        if is_plain(item) or isinstance(item, Term):
            continue
        with suppress(Exception):
            if now.path.is_merging:  # an effect ends the merge
                text_of(item)
                continue
            if _may_raise(item, repr) is False:
                continue
        raise Undecided("formatting an item of a container may raise an error")
    return []


def _may_raise(value: object, convert: Callable[[object], str]) -> bool:
    """When formatting a value raises an error, or is not modelled. It must change nothing."""
    if now.path.is_merging:
        raise Unmergeable
    outcomes = now.path.outcomes(lambda: text_of(value, convert))
    if outcomes is None:
        raise Undecided("formatting an object has an effect", "change nothing in `__repr__`")
    return outcomes.raises


def formatted(value: Any, conversion: str, form: Any) -> str | Text:
    """A field of an f-string."""
    convert: Any = {"r": repr, "s": str, "a": ascii}.get(conversion)
    if not now.is_symbolic:
        return format(value if convert is None else convert(value), form)
    if type(form) is not str:
        raise Undecided("a symbolic format is not modelled")
    value = text_of(value, convert or str) if convert or not form else resolve(value)
    if is_plain(value):
        return format(value, form)
    if type(value) is Text:
        format("", form)  # it raises what the real text would
        return Text(is_filled=False) if form else value
    if type_of(value) in (int, bool) and _FOR_INTEGERS.fullmatch(form):
        format(0, form)
        return Text()
    raise Undecided(f"the format `{form}` of a symbolic {type_of(value).__name__} is not modelled")


def text(*parts: Any) -> str | Text:
    """An f-string."""
    return "".join(parts) if all(type(part) is str for part in parts) else Text.of(*parts)


class _Field:
    """A proxy for a value in Python's own formatting, which thus runs the same code and checks."""

    def __init__(self, value: object) -> None:
        self._value = value

    def __format__(self, form: str) -> str:
        formatted(self._value, "", form)
        return ""

    def __str__(self) -> str:
        return format(self)

    def __repr__(self) -> str:
        text_of(self._value)
        return ""

    def __index__(self) -> int:
        as_int(self._value)
        return 0


def modulo(left: Any, right: object) -> object:
    """`left % right`."""
    left = resolve(left)
    right = resolve(right)
    if not now.is_symbolic or not isinstance(left, str | bytes) or is_plain(right):
        return left % right
    if type(left) is not str or not _WITH_PERCENT.fullmatch(left):
        raise Undecided("this format is not modelled", "write an f-string")
    parts = right if issubclass(type_of(right), tuple) else (right,)
    left % tuple(map(_Field, iterated(parts)))
    return Text(is_filled=False)


def with_braces(form: str, /, *values: object, **named: object) -> str | Text:
    """`form.format(...)`."""
    if is_plain((*values, *named.values())):
        return form.format(*values, **named)
    if not _WITH_BRACES.fullmatch(form):
        raise Undecided("this format is not modelled", "write an f-string")
    form.format(*map(_Field, values), **{name: _Field(value) for name, value in named.items()})
    return Text(is_filled=False)


# --- Logging


def _write(
    message: object,
    /,
    *arguments: object,
    exc_info: object = None,
    stack_info: object = False,
    stacklevel: int = 1,
    extra: dict[str, object] | None = None,
) -> None:
    """The model of `logger.debug` and its relatives, which only checks the arguments.

    The level decides whether the strings are made. So nothing may depend on that.
    """
    fields = entries_of({} if extra is None else extra)
    if type(stacklevel) is not int or any(name in _IN_A_RECORD for name, _ in fields):
        raise Undecided("these options of a logger may raise an error")
    for value in (message, *arguments, exc_info, *[item for _, (_, item) in fields]):
        if is_plain(value) or isinstance(value, Term | Text):
            continue
        if _may_raise(value, str) or _may_raise(value, repr):
            raise Undecided("formatting a logged value is not modelled", "log its numbers")


def _log(level: object, /, *arguments: object, **options: Any) -> None:
    if type_of(level) is not int:
        raise TypeError("level must be an integer")
    _write(*arguments, **options)


def _is_enabled(level: int, /) -> bool:
    _log(level, "")
    return is_logged()


class UnknownLogger(logging.Logger):
    """A logger with an unknown name, which may be any other logger."""

    def __init__(self) -> None:
        """It has no fields, so any two are alike as constants."""

    def __eq__(self, other: object) -> bool:
        if other is not None:
            raise Undecided("comparing loggers is not modelled")
        return False

    def __hash__(self) -> NoReturn:
        raise Undecided("comparing loggers is not modelled")

    def __repr__(self) -> str:
        return "<Logger>"


def get_logger(name: Any = None) -> logging.Logger:
    """Each unknown name gets a new object, because a container skips `==` for the same one."""
    return UnknownLogger() if type(name) is Text else logging.getLogger(name)


LOGGING: dict[str, Callable[..., object]] = {
    **dict.fromkeys(_LEVELS, _write),
    "log": _log,
    "getChild": lambda suffix: get_logger(Text() + suffix),
    "isEnabledFor": _is_enabled,
}
"""The model of each method of a logger that has one."""


def logger_method(name: str) -> Callable[..., object]:
    """The model of a logger's method. A `len(votes)` in its arguments does not count as a quorum.

    Python evaluates the method before its arguments, so each tally after this call is theirs.
    """
    tallies = now.path.tallies
    before = len(now.path.tallies)

    def call(*arguments: object, **options: object) -> object:
        del tallies[before:]
        return LOGGING[name](*arguments, **options)

    return call
