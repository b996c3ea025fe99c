"""What can be seen of a user's object after a command, in a form that can be compared."""

import reprlib
import sys
from collections import deque
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from enum import Enum
from inspect import getattr_static, ismemberdescriptor
from types import FrameType
from typing import Any

from ionian.service.replica.machine import long_work, values
from ionian.service.replica.machine.state_machine import StateMachine

type View = Callable[[Any], object]
type Seen = dict[str, object]
"""Frozen values, by their descriptions."""

_CLOCKS = ("time", "time_ns", "datetime.now", "datetime.utcnow", "datetime.today", "date.today")
_VALUE_MODULES = ("datetime", "decimal", "fractions", "uuid", "pathlib", "ipaddress")
_DEPTH = 12


def state_of(machine: StateMachine, view: View | None) -> Seen:
    """The view of an object; by default its attributes, or its snapshot if it has none."""
    if view is not None:
        return {"the view": _frozen(view(machine))}
    seen = {f"the attribute `{name}`": _frozen(value) for name, value in _attributes(machine)}
    return seen or {"the snapshot": _frozen(snapshot_of(machine))}


def snapshot_of(machine: StateMachine) -> object:
    """The state in an object's snapshot."""
    return long_work.state_of(machine.snapshot())


def apply(machine: StateMachine, command: object) -> object:
    """Apply a command, with its long work."""
    return long_work.state_of(long_work.result_of(machine.apply(command)))


def step(machine: StateMachine, command: bytes, view: View | None) -> Seen:
    """Apply an encoded command. Returns its result or exception, and the state after it."""
    decoded = values.codec_of(machine).decode(command)
    try:
        outcome = {"the result": _frozen(apply(machine, decoded))}
    except Exception as error:
        outcome = {"the exception": type(error).__name__}
    return outcome | state_of(machine, view)


def difference(found: Seen, expected: Seen) -> str:
    """The first difference in words; empty if there is none."""
    for name in expected | found:
        ours, theirs = found.get(name, "missing"), expected.get(name, "missing")
        if ours != theirs:
            return f"{name} is {reprlib.repr(ours)}, not {reprlib.repr(theirs)}"
    return ""


def _attributes(thing: object) -> Iterator[tuple[str, object]]:
    """An object's data attributes, including class defaults, without methods or properties."""
    for name in dir(thing):
        value = getattr_static(thing, name, None)
        if ismemberdescriptor(value):
            value = getattr(thing, name, None)
        if not name.startswith("__") and not callable(value) and not hasattr(value, "__get__"):
            yield name, value


def _frozen(value: Any, around: tuple[int, ...] = ()) -> object:
    """A plain copy. Of objects such as locks and loggers, only the type's name is left."""
    kind = type(value)
    if kind in values.SCALARS:
        return "nan" if kind is float and repr(value) == "nan" else value
    package = kind.__module__.partition(".")[0]
    if isinstance(value, Enum | bytearray | complex) or package in _VALUE_MODULES:
        return repr(value)
    if id(value) in around or len(around) > _DEPTH:
        return kind.__name__
    around = (*around, id(value))
    if isinstance(value, Mapping):
        return {_key(key, around): _frozen(item, around) for key, item in value.items()}
    if isinstance(value, set | frozenset):
        return {_key(item, around) for item in value}
    if isinstance(value, list | tuple | deque):
        return [_frozen(item, around) for item in value]
    if package in sys.stdlib_module_names and package != "types":
        return kind.__name__
    return {name: _frozen(item, around) for name, item in _attributes(value)}


def _key(value: object, around: tuple[int, ...]) -> object:
    if isinstance(value, tuple | frozenset):
        items = [_key(item, around) for item in value]
        return tuple(items) if isinstance(value, tuple) else frozenset(items)
    frozen = _frozen(value, around)
    return frozen if type(frozen) in values.SCALARS else repr(frozen)


@contextmanager
def clock_readings() -> Iterator[list[str]]:
    """Collect the places that read the time of day. Within one test, it may not change at all."""
    places: list[str] = []

    def watch(frame: FrameType, event: str, function: object) -> None:
        is_clock = event == "c_call" and getattr(function, "__qualname__", "") in _CLOCKS
        if is_clock and frame.f_globals.get("__name__") != "logging":
            places.append(f"{frame.f_code.co_name}, line {frame.f_lineno}")

    if sys.getprofile() is not None:  # a profiler has the hook
        yield places
        return
    sys.setprofile(watch)
    try:
        yield places
    finally:
        sys.setprofile(None)
