"""The marks that the language's decorators leave on functions."""

import functools
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import dataclass
from types import FunctionType
from typing import cast

from ionian.language import ir

PROPERTY_KINDS = (
    "invariant",
    "action_property",
    "witness",
    "may_end",
    *ir.TEMPORAL,
    "constraint",
    "lemma",
)
KINDS = ("action", "refines", *PROPERTY_KINDS, "column", "inline")
"""The names of the decorators whose methods are in the IR."""
STEP_KINDS = ("action", "init", "inline")
"""The kinds of the methods that a subclass may extend, and only a variant may change."""
MARKED_HELPERS = ("steps_of", "stage", "meanwhile")
HELPERS = ("", "inline", *MARKED_HELPERS)
"""The kinds of the methods that other methods may call."""
LIVENESS_KINDS = ("liveness", *MARKED_HELPERS)
"""The names of the decorators in `declarations/liveness_decorators.py`."""


@dataclass(frozen=True)
class Mark:
    """A decorator of the language, with its argument.

    The argument is a caption, a topic or an abstract protocol.
    """

    kind: str
    argument: object = None
    uses: tuple[str, ...] = ()

    def __call__[T](self, method: T) -> T:
        """A marked copy of a function. The original may serve elsewhere, with another kind."""
        if not isinstance(method, FunctionType):
            return cast("T", NotAFunction(self, method))
        code, names = method.__code__, method.__globals__
        copy = FunctionType(code, names, None, method.__defaults__, method.__closure__)
        functools.update_wrapper(copy, method)
        vars(copy)["__mark__"] = self
        return cast("T", copy)


@dataclass(frozen=True)
class NotAFunction:
    """A marked object that has no text, such as a `functools.partial`. The parser refuses it."""

    __mark__: Mark
    content: object


def mark_of(member: object) -> Mark | None:
    """The mark on a member of a class."""
    found = (
        vars(member).get("__mark__") if isinstance(member, FunctionType | NotAFunction) else None
    )
    return found if isinstance(found, Mark) else None


def mark_within(member: object, depth: int = 4) -> Mark | None:
    """The mark on a member, or on a function that it wraps."""
    if (own := mark_of(member)) or not depth:
        return own
    inner = (mark_within(part, depth - 1) for part in _wrapped(member))
    return next(filter(None, inner), None)


def kind_within(member: object) -> str:
    """The kind of that mark. Empty if there is none."""
    mark = mark_within(member)
    return mark.kind if mark else ""


def _wrapped(member: object) -> Iterator[object]:
    if isinstance(member, FunctionType):
        for cell in member.__closure__ or ():
            with suppress(ValueError):  # the cell is empty
                yield cell.cell_contents
    elif isinstance(member, property):
        yield member.fget
    elif isinstance(member, functools.partial | functools.partialmethod):
        yield member.func
    elif not isinstance(member, type) and hasattr(member, "__wrapped__"):
        yield member.__wrapped__


def is_generated(member: object) -> bool:
    """Whether the author has not written a member of the class.

    Ionian adds the faults of channels, and constants. Python 3.14 adds a function for annotations.
    """
    function = member.fget if isinstance(member, property) else member
    if not isinstance(function, FunctionType):
        return False
    return "__generated__" in vars(function) or function.__name__ == "__annotate__"


def generated[T](function: T) -> T:
    """Record that Ionian has written a function."""
    vars(function)["__generated__"] = True
    return function
