"""Rejects an object that a replica has already used, since the log would be applied to it twice."""

from contextlib import suppress
from weakref import WeakValueDictionary

_claimed: WeakValueDictionary[int, object] = WeakValueDictionary()


def claim(machine: object) -> None:
    """Raise ValueError if a replica has used the object. One with `__slots__` may go unnoticed."""
    if id(machine) in _claimed:
        problem = "a replica has used this object already, so commands would be applied twice"
        raise ValueError(f"{problem}; pass a new {type(machine).__name__}")
    with suppress(TypeError):
        _claimed[id(machine)] = machine


def release(machine: object) -> None:
    """Make the object usable again, after a start that failed before changing it."""
    _claimed.pop(id(machine), None)
