"""Makes `==` visible for a dataclass with `eq=False`, where Python takes it to mean `is`.

Two real fields may hold one object, but each field of a pre-state has its own. So the answer would
always be no. A hook for the operator is not enough: a tuple compares its items without one.

So during a proof, each such class gets an `__eq__` and a `__hash__` that refuse wherever the answer
could depend on that sharing.
"""

import dataclasses
import inspect
from collections.abc import Iterable, Iterator
from contextlib import ExitStack, contextmanager
from typing import NoReturn

from ionian.model_check.prove_code.code.comparisons import may_be_shared
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Unanswered


@contextmanager
def watching_identities(classes: Iterable[type]) -> Iterator[None]:
    """Temporarily refuse each comparison and each hash that a real run may answer differently."""
    with ExitStack() as stack:
        for cls in filter(dataclasses.is_dataclass, classes):
            for name, method in (("__eq__", _equals), ("__hash__", _hash)):
                if inspect.getattr_static(cls, name) is vars(object)[name]:
                    if name in vars(cls):
                        stack.callback(setattr, cls, name, vars(cls)[name])
                    else:
                        stack.callback(delattr, cls, name)
                    setattr(cls, name, method)
        yield


def is_watcher(member: object) -> bool:
    """Whether a class has this member only while its identities are watched."""
    return member is _equals or member is _hash


def _equals(record: object, other: object) -> bool:
    if now.is_symbolic and type(other) is type(record) and may_be_shared(record, other):
        _refuse(record)
    return object.__eq__(record, other)


def _hash(record: object) -> int:
    if now.is_symbolic and not now.path.writes.knows(record):
        _refuse(record)
    return object.__hash__(record)


def _refuse(record: object) -> NoReturn:
    reason = f"the code compares a {type(record).__name__}, which `==` compares by identity"
    raise Unanswered(reason, "make it a named tuple, or a dataclass without `eq=False`")
