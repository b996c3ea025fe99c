"""Copies of results and answers, so that a caller shares nothing mutable with the user's object.

This follows the protocol of `copy.deepcopy`, but cannot call it. That function is many times
slower, cannot pause, and fails for a long chain. It also shares a closure or a method of a built-in
type, and passes an exception's finished message to its constructor again.

Each kind of value has a generator, which yields the value's parts and is sent their copies.
`_Copier.steps` keeps these on a stack of its own.
"""

import copyreg
import dataclasses
import operator
from collections import OrderedDict
from collections.abc import Generator, Iterable, KeysView, Mapping
from contextlib import suppress
from datetime import date, datetime, time, timedelta
from decimal import Decimal
from enum import Enum
from functools import partial
from itertools import batched
from types import (
    BuiltinFunctionType,
    CellType,
    CodeType,
    FunctionType,
    GeneratorType,
    MappingProxyType,
    MemberDescriptorType,
    MethodType,
    ModuleType,
)
from typing import Any
from uuid import UUID
from weakref import WeakKeyDictionary, WeakValueDictionary

from ionian.service.replica.errors import described
from ionian.service.replica.machine.declared_types import MAPPINGS
from ionian.service.replica.machine.long_work import Copy, LongWork
from ionian.service.replica.machine.values import SCALARS

_ATOMS = SCALARS | {object, type, complex, range, date, datetime, time, timedelta, Decimal, UUID}
"""Immutable types. A bare `object` is a sentinel, which is known by its identity."""
_PROGRAM = (type, Enum, ModuleType, CodeType, property)
"""These belong to the program, and not to the object's state."""
_FROZEN: tuple[Any, ...] = (tuple, frozenset, *set(MAPPINGS) - {dict})
_KEY_VIEWS = {KeysView, *(type(kind().keys()) for kind in (dict, OrderedDict))}
_VIEWS = {
    type(getattr(kind(), name)()): name
    for kind in (dict, OrderedDict)
    for name in ("values", "items")
}
_OBJECT_OF_ERROR = vars(AttributeError)["obj"]
"""Python sets this to the object that lacks an attribute, which may be the whole state."""
_RUN = 128
"""The items of a container that one step looks at."""
_SHORT_STEPS = 2000
"""The steps in the event loop, which take some milliseconds."""
_MAX_DEPTH = 250_000
"""An object that is among its own constructor's arguments would otherwise fill the memory."""

type _Parts[T] = Generator[Any, Any, T]
type _Steps = Generator[None, None, object]


def copied(value: Any) -> object:
    """A deep copy, or `LongWork` that finishes it. Both raise TypeError if there can be none."""
    if type(value) in _ATOMS:
        return value
    if type(value) is Copy:
        return value.state
    return _begun(_Copier().steps(value))


def copied_answer(answer: object) -> object:
    """The same for a query's answer, which may be a generator: it would read the object later."""
    return _begun(_drained(answer)) if type(answer) is GeneratorType else copied(answer)


def waited_for(copy: object) -> Generator[LongWork[object], None, Any]:
    """Within the applier's steps: the finished copy."""
    if type(copy) is not LongWork:
        return copy
    yield copy
    return copy.result()


def _begun(steps: _Steps) -> object:
    try:
        for _ in range(_SHORT_STEPS):
            next(steps)
    except StopIteration as end:
        return end.value
    return LongWork(partial(_finished, steps))


def _finished(steps: _Steps) -> object:
    try:
        while True:
            next(steps)
    except StopIteration as end:
        return end.value


def _drained(items: Iterable[object]) -> _Steps:
    copies = []
    for item in items:  # each by itself, since a generator may change it and yield it again
        copies.append(item if type(item) in _ATOMS else (yield from _Copier().steps(item)))
        yield
    return (copy for copy in copies)


class _Copier:
    """Copies one value. A part with several paths to it is copied once."""

    def __init__(self) -> None:
        self._memo: dict[int, Any] = {}
        self._originals: list[object] = []
        """Keeps temporary objects alive, so that no other one gets an id in the memo."""
        self._examined: set[int] = set()
        """The frozen objects that were entered. A second entry means a cycle."""

    def steps(self, value: Any) -> _Steps:
        """Pauses after each small amount of work."""
        memo = self._memo
        stack: list[_Parts[object]] = []
        while True:
            kind = type(value)
            if kind in _ATOMS:
                copy = value
            elif id(value) in memo:
                copy = memo[id(value)]
            elif _is_flat(value, kind):
                self._originals.append(value)
                copy = memo[id(value)] = value if kind is tuple else value.copy()
            elif len(stack) < _MAX_DEPTH:
                self._originals.append(value)
                stack.append(self._parts(value))
                copy = None
            else:
                raise _refusal(f"it is nested more than {_MAX_DEPTH:,} deep")
            while stack:
                try:
                    value = stack[-1].send(copy)
                    break
                except StopIteration as end:
                    stack.pop()
                    copy = end.value
                except Exception as error:  # for a lock or an iterator, or from the user's class
                    raise _refusal(described(error)) from None
            else:
                return copy
            yield

    def _parts(self, value: Any) -> _Parts[object]:
        kind = type(value)
        if kind is dict:
            return _fill_dict(self._memo.setdefault(id(value), {}), value)
        if kind is list:  # the memo gets it first, since it may contain itself
            return _fill_list(self._memo.setdefault(id(value), []), value)
        return self._other(value, kind)

    def _other(self, value: Any, kind: type) -> _Parts[object]:
        copy: Any
        if issubclass(kind, _PROGRAM):
            return value
        if kind is set:
            copy = self._memo[id(value)] = set()
            copy.update((yield from _fill_list([], value)))
        elif kind is tuple or kind is frozenset:
            items = yield from _fill_list([], value)
            copy = value if all(map(operator.is_, items, value)) else kind(items)
        elif _is_frozen(value) and (yield from self._is_same(value)):
            copy = value
        elif id(value) in self._memo:  # one of its parts leads back to it
            copy = None
        elif kind in _KEY_VIEWS:
            copy = dict.fromkeys((yield from _fill_list([], value))).keys()
        elif kind in _VIEWS:
            copy = getattr((yield from _fill_dict({}, value.mapping)), _VIEWS[kind])()
        elif kind is MappingProxyType:
            copy = MappingProxyType((yield from _fill_dict({}, value)))
        elif kind is MethodType:
            copy = MethodType((yield value.__func__), (yield value.__self__))
        elif kind is FunctionType:
            copy = yield from self._function(value)
        elif issubclass(kind, (WeakKeyDictionary, WeakValueDictionary)):
            raise TypeError(f"a copy of a {kind.__name__} would refer to the same objects")
        elif hasattr(kind, "__deepcopy__"):
            copy = value.__deepcopy__(self._memo)
        elif issubclass(kind, BaseException) and (base := _maker(kind)).__module__ == "builtins":
            copy = yield from self._exception(value, base)
        else:
            copy = yield from self._reconstructed(value)
        return self._memo.setdefault(id(value), copy)

    def _is_same(self, frozen: object) -> _Parts[bool]:
        """Whether all parts of a frozen object are their own copies."""
        if id(frozen) in self._examined:
            return False
        self._examined.add(id(frozen))
        parts = _parts_of(frozen)
        return all(map(operator.is_, (yield from _fill_list([], parts)), parts))

    def _function(self, value: FunctionType) -> _Parts[object]:
        """One that is made within a method may hold parts of the state."""
        holds_values = value.__closure__ or value.__defaults__ or value.__kwdefaults__
        if not holds_values or "<locals>" not in value.__qualname__:
            return value
        cells = tuple(CellType() for _ in value.__closure__ or ())
        copy = FunctionType(value.__code__, value.__globals__, value.__name__, None, cells)
        self._memo[id(value)] = copy
        for cell, original in zip(cells, value.__closure__ or (), strict=True):
            cell.cell_contents = yield original.cell_contents
        copy.__defaults__ = yield value.__defaults__
        copy.__kwdefaults__ = yield value.__kwdefaults__
        return copy

    def _exception(self, error: BaseException, base: Any) -> _Parts[object]:
        """No constructor of the user's runs. Built-in classes keep their fields in slots."""
        kind = type(error)
        group = (error.message, error.exceptions) if isinstance(error, BaseExceptionGroup) else ()
        copy = self._memo[id(error)] = base.__new__(kind, *(yield group))
        copy.__dict__.update((yield error.__dict__))
        slots = [BaseException.__dict__[name] for name in ("args", "__cause__", "__context__")]
        for owner in kind.__mro__:
            slots += [one for one in vars(owner).values() if type(one) is MemberDescriptorType]
        for slot in [one for one in slots if one is not _OBJECT_OF_ERROR]:
            with suppress(AttributeError):  # it is empty, or is a group's and has been set
                # A built-in slot that is empty reads as None, but `str` tells the two apart.
                is_built_in = slot.__objclass__.__module__ == "builtins"
                if (part := slot.__get__(error)) is not None or not is_built_in:
                    slot.__set__(copy, (yield part))
        return BaseException.with_traceback(copy, error.__traceback__)

    def _reconstructed(self, value: Any) -> _Parts[object]:
        reduce = copyreg.dispatch_table.get(type(value))
        reduced: Any = reduce(value) if reduce else value.__reduce_ex__(4)
        if isinstance(reduced, str):  # the name of a global
            return value
        padded: tuple[Any, ...] = (*reduced, None, None, None)
        make, arguments, state, items, pairs = padded[:5]
        arguments = yield arguments
        if id(value) in self._memo:
            return None
        copy = self._memo[id(value)] = make(*arguments)
        if state is not None:
            _set_state(copy, (yield state))
        for item in items or ():
            copy.append((yield item))
        for key, item in pairs or ():
            copy[(yield key)] = yield item
        return copy


def _refusal(reason: str) -> TypeError:
    fix = "convert that part, as with list(), or return Copy(value) if nothing changes it later"
    return TypeError(f"the value cannot be copied for the caller ({reason}); {fix}")


def _is_flat(value: Any, kind: type) -> bool:
    """Whether a value is a small container of atoms, as most rows are."""
    if kind is dict:
        return len(value) <= _RUN and _are_atoms(value.values()) and _are_atoms(value)
    return kind in (list, tuple, set) and len(value) <= _RUN and _are_atoms(value)


def _are_atoms(items: Iterable[object]) -> bool:
    return _ATOMS.issuperset(map(type, items))


def _fill_list(copies: list[object], items: Iterable[object]) -> _Parts[list[object]]:
    for run in batched(items, _RUN, strict=False):
        if _are_atoms(run):
            copies += run
            yield None  # it counts as a step
        else:
            for item in run:
                copies.append(item if type(item) in _ATOMS else (yield item))
    return copies


def _fill_dict(copy: dict[object, object], pairs: Mapping[object, object]) -> _Parts[Any]:
    if len(pairs) > _RUN:
        for run in map(dict, batched(pairs.items(), _RUN, strict=False)):
            copy.update(run if _is_flat(run, dict) else (yield from _fill_dict({}, run)))
            yield None  # it counts as a step
        return copy
    for key, item in pairs.items():
        copied_key = key if type(key) in _ATOMS else (yield key)
        copy[copied_key] = item if type(item) in _ATOMS else (yield item)
    return copy


def _maker(kind: type) -> type:
    """The nearest class whose `__new__` is not written in Python."""
    return next(c for c in kind.__mro__ if type(vars(c).get("__new__")) is BuiltinFunctionType)


def _set_state(copy: Any, state: Any) -> None:
    if hasattr(type(copy), "__setstate__"):
        copy.__setstate__(state)
        return
    attributes, slots = state if isinstance(state, tuple) else (state, None)
    if attributes:
        copy.__dict__.update(attributes)
    for name, item in (slots or {}).items():
        setattr(copy, name, item)


def _is_frozen(value: object) -> bool:
    if issubclass(type(value), _FROZEN):
        return not hasattr(value, "__dict__")
    parameters = getattr(type(value), "__dataclass_params__", None)
    return parameters is not None and parameters.frozen


def _parts_of(frozen: Any) -> list[object]:
    if isinstance(frozen, _FROZEN):
        return [*frozen, *frozen.values()] if isinstance(frozen, MAPPINGS) else list(frozen)
    fields = [getattr(frozen, field.name, None) for field in dataclasses.fields(frozen)]
    return [*fields, *getattr(frozen, "__dict__", {}).values()]
