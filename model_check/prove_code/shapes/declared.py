"""Claims that each message and Ready of a node has exactly the classes of its annotations.

The obligations for incoming messages build only objects of those classes. If a node sent a subclass
of `VoteReply`, or a `bool` for an `int`, its receiver would get an input that no path has covered.

A *Ready* is the batch of output that a node hands to its caller. The `demand_` functions guard the
same gap from the other side: they leave the proof open if a refactor gives a field another type
than the one with which the obligations build that object.
"""

import dataclasses
from functools import cache
from types import UnionType
from typing import TypeVar, Union, get_args, get_origin

from ionian.model_check.prove_code.code.annotations import type_hints
from ionian.model_check.prove_code.code.assignments import place_of_field
from ionian.model_check.prove_code.shapes.kinds import Table, check_buildable
from ionian.model_check.prove_code.values.choices import cases_of, type_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Unanswered
from ionian.model_check.prove_code.values.terms import all_of, implies, is_symbolic, not_


def claim_declared(value: object, type_: object) -> None:
    """Claim that a message or a Ready, and the records in it, have their declared classes."""
    now.run.claim("Messages and Readys have their declared classes.", _is_a(value, type_))


def demand_types(cls: type, **passed: object) -> None:
    """Raise Unanswered unless these fields are declared with the types that the proof passes.

    A non-member may send any value of a declared type. So that must be what the paths pass.
    """
    for name, declared in _fields_of(cls).items():
        if passed.get(name, declared) != declared:
            raise _another_type(cls, name)


def demand_shapes(made: object, shapes: Table, when: bool = True) -> None:
    """Raise Undecided unless an object that the code has made has these shapes, and no more.

    Other obligations build such an object from these shapes, and run no constructor.
    """
    check_buildable(made)
    demand_fields(made, shapes, when)


def demand_fields(made: object, shapes: Table, when: bool = True) -> None:
    """Raise Unanswered unless these fields of an object have these shapes."""
    for name, shape in shapes.items():
        misfits = all_of(when, not_(shape.fits(getattr(made, name))))
        if misfits is not False and now.run.may_be(misfits):
            raise _another_type(type(made), name)


def _another_type(cls: type, name: str) -> Unanswered:
    reason = f"{cls.__name__}.{name} has another type than the proof passes"
    return Unanswered(reason, "keep its type, and add a new field", place_of_field(cls, name))


def _is_a(value: object, type_: object) -> bool:
    """Whether a value and its fields have exactly their annotated classes, and no subclasses."""
    classes = _classes_in(type_)
    conditions = []
    for when, case in cases_of(value):
        kind = type_of(case)
        parts = {} if is_symbolic(case) else _fields_of(kind)  # a model has no fields
        if parts:
            check_buildable(case)
        fields = [_is_a(getattr(case, name), part) for name, part in parts.items()]
        conditions.append(implies(when, kind in classes or TypeVar in map(type, classes), *fields))
    return all_of(*conditions)


@cache
def _classes_in(type_: object) -> list[object]:
    options = get_args(type_) if get_origin(type_) in (Union, UnionType) else [type_]
    return [get_origin(option) or option for option in options]


@cache
def _fields_of(cls: type) -> dict[str, object]:
    names = [each.name for each in dataclasses.fields(cls)] if dataclasses.is_dataclass(cls) else []
    names += getattr(cls, "__match_args__", ())
    return {name: type_ for name, type_ in type_hints(cls).items() if name in names}
