"""Configurations: records whose sets name the voters.

For CPython and the explorers, a configuration is an ordinary record. For the prover it is a name,
and what it knows about quorums is proved by counting
(`model_check/prove/encoding/configurations.py`).
"""

from typing import dataclass_transform
from weakref import WeakSet

from ionian.language.types import RecordType, Type
from ionian.language.values import record

_declared: WeakSet[type] = WeakSet()


@dataclass_transform(frozen_default=True)
def configuration[T](cls: type[T]) -> type[T]:
    """Declare a record whose fields are sets of one sort, such as voters and old voters."""
    made = record(cls)
    _declared.add(made)
    return made


def is_configuration(type_: Type) -> bool:
    """Whether a type was declared with `@configuration`."""
    return isinstance(type_, RecordType) and type_.cls in _declared
