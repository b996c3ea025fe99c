"""Lets a subclass pass its own fields by position, although its dataclass has gained some.

0.8.0 has put new fields before those of every subclass. Programs of 0.8.0 may pass these by
position too, so they cannot become keyword-only. A call keeps its meaning in 0.8.0 if it is valid
there. Otherwise its positions are those of 0.7.0. Any later field must be keyword-only.

Only a constructor that `@dataclass` has generated has gained parameters. Any other stays as it is.
"""

from __future__ import annotations

from collections.abc import Callable, Mapping
from contextlib import suppress
from dataclasses import fields
from functools import wraps
from inspect import signature
from types import FunctionType, ModuleType
from typing import Any, NamedTuple, cast


class _Added(NamedTuple):
    """The fields that a class has gained."""

    owner: str
    names: tuple[str, ...]
    are_valid: Callable[[Mapping[str, Any]], bool]
    """Whether the arguments of a call, by name, give these fields possible values."""


def _has_valid_quorum_sizes(given: Mapping[str, Any]) -> bool:
    sizes: list[Any] = [given.get("phase_1_quorum"), given.get("phase_2_quorum")]
    if all(size is None for size in sizes):
        return True
    acceptors = len(given.get("acceptors", ()))
    are_numbers = all(type(size) is int and 0 < size <= acceptors for size in sizes)
    return are_numbers and sum(sizes) > acceptors and given.get("quorums") is None


ADDED_FIELDS = {
    "ionian.impl.paxos.config": _Added(
        "Config", ("phase_1_quorum", "phase_2_quorum"), _has_valid_quorum_sizes
    ),
    "ionian.model_check.shared.running.trace": _Added(
        "Trace", ("abridged",), lambda given: isinstance(given.get("abridged"), frozenset | set)
    ),
}


def add_former_positions(module: ModuleType) -> None:
    """Let the subclasses of a module's class accept both orders. The class itself needs one."""
    added = ADDED_FIELDS.get(module.__name__)
    if added and hasattr(module, added.owner):  # a refactor may have renamed it
        getattr(module, added.owner).__init_subclass__ = ON_SUBCLASS


def _owner_of(cls: type[Any]) -> Any:
    return next(c for c in cls.__mro__ if vars(c).get("__init_subclass__") is ON_SUBCLASS)


def _init_subclass(cls: Any, /, **keywords: object) -> None:
    super(_owner_of(cls), cls).__init_subclass__(**keywords)
    if cls.__new__ is object.__new__:
        cls.__new__ = staticmethod(_new)
        cls.__signature__ = _ConstructorSignature()


ON_SUBCLASS: object = classmethod(_init_subclass)


def _new(cls: type[Any], /, *_: object, **__: object) -> object:
    """`@dataclass` writes a constructor only after `__init_subclass__` has run."""
    owner = _owner_of(cls)
    added = ADDED_FIELDS.get(owner.__module__)
    for each in cls.__mro__[: cls.__mro__.index(owner)]:
        own = vars(each).get("__init__")
        if added and own and _is_generated(own):
            cast("Any", each).__init__ = _with_former_positions(own, added)
    return object.__new__(cls)


def _is_generated(init: object) -> bool:
    # The file name "<string>" would also fit a class in `python -c`.
    return isinstance(init, FunctionType) and init.__code__.co_qualname.startswith("__create_fn__.")


def _knows(cls: type[Any], added: _Added) -> bool:
    """Whether a subclass names an added field, so that it cannot be older than that field.

    With a default or a `__post_init__`, it may complete arguments that are invalid by themselves.
    """
    owner = _owner_of(cls)
    named: list[object] = [field.name for field in fields(cls) if field not in fields(owner)]
    for each in cls.__mro__[: cls.__mro__.index(owner)]:
        if isinstance(after := vars(each).get("__post_init__"), FunctionType):
            named += [*after.__code__.co_names, *after.__code__.co_consts]
    return any(name in named for name in added.names)


class _ConstructorSignature:
    """`inspect` would show the parameters of `__new__`."""

    def __get__(self, _: object, cls: type[Any]) -> object:
        return signature(cls.__init__.__get__(cls))


def _with_former_positions(init: Callable[..., None], added: _Added) -> Callable[..., None]:
    present = signature(init)
    kept = [each for each in present.parameters.values() if each.name not in added.names]
    former = present.replace(parameters=kept)

    @wraps(init)
    def translating(*arguments: object, **keywords: object) -> None:
        with suppress(TypeError):  # a call that fits no former signature stays as it is
            given = present.bind(*arguments, **keywords).arguments
            if not added.are_valid(given) and not _knows(type(arguments[0]), added):
                arguments, keywords = (), former.bind(*arguments, **keywords).arguments
        init(*arguments, **keywords)

    return translating
