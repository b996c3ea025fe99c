"""Tells whether a counterexample starts from a state that the code's classes do not allow.

A proof builds its states without running any constructor, from tables that were written for an
earlier form of the code. If such a state differs from what the code declares, a failure in it is
the fault of the proof, and refutes nothing.
"""

import copy
import re
from collections import deque
from dataclasses import dataclass
from types import UnionType
from typing import Any, Union, get_args, get_origin

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.code.assignments import declared_type
from ionian.model_check.prove_code.code.attributes import Trusted
from ionian.model_check.prove_code.values.outboxes import Earlier
from ionian.model_check.prove_code.values.writes import fields_of

_ABOUT_A_PLAIN_CLASS = re.compile(r"\b(tuple|list|deque|dict|set|int|bool|bytes)\b|to unpack")
_MAX_ITEMS = 4


@dataclass(frozen=True)
class Impossible:
    """A part of a state that the code cannot have.

    If `inflight` is declared as a list of records and the proof fills it with numbers, the code
    fails through no fault of its own. This record turns that counterexample into a doubt.
    """

    cls: type
    field: str
    reason: str


def impossible_in(thing: object) -> Impossible | None:
    """Why the code cannot have an object that the proof has built; None if no reason is found.

    A field may differ from its annotation, or `__post_init__` may reject the object.
    """
    cls: type = type(thing)
    fields = thing._asdict() if hasattr(thing, "_asdict") else fields_of(thing)
    for name, value in fields.items():
        if not _is_a(value, declared_type(cls, name)):
            reason = (
                f"the proof gives {cls.__name__}.{name} a value of another type than it declares"
            )
            return Impossible(cls, name, reason)
    try:
        getattr(copy.copy(thing), "__post_init__", lambda: None)()
    except Exception as error:
        return Impossible(
            cls, "", f"the proof builds a {cls.__name__} that its class refuses: {error}"
        )
    return None


def _is_a(value: Any, type_: Any) -> bool:
    """Whether a value fits an annotation. True if in doubt."""
    origin = get_origin(type_)
    parts = get_args(type_)
    if origin in (Union, UnionType):
        return any(_is_a(value, part) for part in parts)
    cls = origin or type_
    if not isinstance(cls, type) or cls is Any or getattr(cls, "_is_protocol", False):
        return True
    if isinstance(value, Trusted | Earlier) or (cls is float and type(value) is int):
        return True
    return isinstance(value, cls) and _has_its_items(value, cls, parts)


def _has_its_items(value: Any, cls: object, parts: tuple[Any, ...]) -> bool:
    if cls is tuple and parts and parts[-1] is not ...:
        return len(value) == len(parts) and all(map(_is_a, value, parts))
    if cls is dict and parts:
        return all(_is_a(key, parts[0]) and _is_a(item, parts[1]) for key, item in value.items())
    if cls in (list, deque, set, frozenset, tuple) and parts:
        return all(_is_a(item, parts[0]) for item in list(value)[:_MAX_ITEMS])
    return True


def may_expect_another_class(error: BaseException | None) -> bool:
    """Whether an error may only show that a field without a precise annotation has a new class.

    A missing attribute of None, or of one of the code's own objects, is the code's fault.
    """
    if isinstance(error, AttributeError):
        return error.obj is not None and is_python(type(error.obj).__module__)
    is_about_a_class = type(error) in (TypeError, ValueError) and "NoneType" not in str(error)
    return is_about_a_class and _ABOUT_A_PLAIN_CLASS.search(str(error)) is not None
