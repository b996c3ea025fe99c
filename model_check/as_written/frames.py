"""The `self` on which a spec's original text runs."""

import sys
from collections.abc import Mapping
from dataclasses import dataclass, field
from typing import Any, NamedTuple

from ionian.language.types import Type
from ionian.model_check.as_written.declared_types import converted
from ionian.model_check.as_written.values import thawed


class Line(NamedTuple):
    """A line of a spec."""

    file: str
    number: int


def calling_line() -> Line:
    """The line that has called the hook which asks."""
    caller = sys._getframe(2)
    return Line(caller.f_code.co_filename, caller.f_lineno)


@dataclass
class Variables:
    """The variables during one call."""

    before: Mapping[str, object]
    """Their frozen values at the start."""
    used: dict[str, Any] = field(default_factory=dict)
    """Mutable copies. Most attempts end at their first guard, so each is made at its first use."""
    changed_at: dict[str, Line] = field(default_factory=dict)


class Frame:
    """Base of the copy of a protocol class."""

    def __init__(self, before: Mapping[str, object]) -> None:
        self.__variables__ = Variables(before)


@dataclass(frozen=True)
class Variable:
    """The attribute of a frame's class for one variable."""

    name: str
    type: Type

    def __get__(self, frame: Frame, owner: object) -> object:
        variables, name = frame.__variables__, self.name
        if name in variables.changed_at:
            variables.used[name] = converted(self.type, variables.used[name])
        elif name not in variables.used:
            variables.used[name] = thawed(variables.before[name])
        return variables.used[name]

    def __set__(self, frame: Frame, value: object) -> None:
        frame.__variables__.used[self.name] = value
        frame.__variables__.changed_at[self.name] = calling_line()


def attribute_to_change(owner: object, name: str) -> object:
    """`owner.name`, which is about to change in place."""
    value = thawed(getattr(owner, name))
    if isinstance(owner, Frame) and name in owner.__variables__.used:
        owner.__variables__.used[name] = value
        owner.__variables__.changed_at[name] = calling_line()
    return value


def entry_to_change(owner: Any, key: object) -> object:
    """`owner[key]`, which is about to change in place."""
    if isinstance(owner, dict):
        owner[key] = thawed(owner[key])
    return owner[key]
