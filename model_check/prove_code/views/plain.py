"""Reads a real node under its abstract names, outside of a proof. No PROVED depends on this.

Tests and reports also look at a node's private fields. Through `readable`, they keep using the old
names after a refactor, and the view translates. A reader gets a copy of the node, since nothing
checks here that it has no effect.
"""

import copy
import enum
from collections import deque
from typing import Any

from ionian.model_check.prove_code.code.allowed_classes import is_python
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.confinement import run
from ionian.model_check.prove_code.views.placement import View, value_at


def copy_of[T](thing: T, package: str, copies: dict[int, Any] | None = None) -> T:
    """A copy of a package's objects and their containers, so that a wrong view harms no run."""
    copies = {} if copies is None else copies
    result = thing
    if id(thing) in copies:
        result = copies[id(thing)]
    elif type(thing) in (list, deque, set, dict):
        made: Any = copy.copy(thing)
        result = copies[id(thing)] = made
        for key in made if type(made) is dict else range(len(made) * (type(made) is not set)):
            made[key] = copy_of(made[key], package, copies)
    elif _may_change(thing) and type(thing).__module__.startswith(f"{package}."):
        result = copies[id(thing)] = copy.copy(thing)
        for name, value in fields_of(thing).items():
            setattr(result, name, copy_of(value, package, copies))
    return result


def _may_change(thing: object) -> bool:
    cls = type(thing)
    is_a_value = is_python(cls.__module__) or isinstance(thing, enum.Enum | tuple)
    return not is_a_value and cls.__setattr__ is object.__setattr__


def readable(view: View, value: Any, trusts_guesses: bool = True) -> Any:
    """A node under its abstract names, or a dict of its parts. Any other value stays."""
    if type(value) is dict:
        return {key: readable(view, item, trusts_guesses) for key, item in value.items()}
    if type(value) not in view.placements:
        return value
    return view.placements[type(value)].abstraction.abstract(_Plain(value, view, trusts_guesses))


class _Plain:
    """The `Source` of an abstract object over a real node with concrete values.

    A field that cannot be read raises AttributeError, like one that a node lacks.
    """

    def __init__(self, real: object, view: View, trusts_guesses: bool) -> None:
        self.real: Any = real
        self._view = view
        self._trusts_guesses = trusts_guesses

    def get(self, name: str) -> Any:
        placement = self._view.placements[type(self.real)]
        reader = placement.readers.get(name) if name in placement.fields else None
        is_doubtful = not self._trusts_guesses and any(g.meant == name for g in placement.guesses)
        lack = AttributeError(f"the view cannot read `{name}`", name=name)
        if is_doubtful or (reader and reader.parameters > 1):
            raise lack
        if reader is None:
            value = value_at(self.real, placement.path_of(name))
        else:
            try:
                value = run(reader, copy_of(self.real, self._view.package))
            except Undecided:
                raise lack from None
        return readable(self._view, value, self._trusts_guesses)

    def set(self, name: str, value: object) -> None:
        raise AttributeError(name)
