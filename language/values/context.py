"""What a spec under evaluation needs to know beyond its state: scope, removed rules, quorums.

CPython runs specs as ordinary methods; `for n in Node`, `x + 1` and `in_force(...)` ask the active
context. Each thread has its own, so threads can step through different protocols at once.
"""

import threading
from collections.abc import Callable, Iterator, Mapping
from contextlib import contextmanager
from dataclasses import dataclass, field
from typing import Any

from ionian.language.errors import ScopeError
from ionian.platforms.thread_state import pass_on_to_own_threads

type QuorumSystem = Callable[[int], tuple[frozenset[int], ...]]
"""Given the number of members, the minimal quorums as sets of member numbers."""


class Scope:
    """The sizes of a protocol's sorts, and the values of its constants.

    An example is `Scope(node=3, term=2, index=1, value=1)`.

    Raises ScopeError for anything but whole numbers.
    """

    __slots__ = ("sizes",)

    def __init__(self, /, **sizes: int) -> None:
        for name, size in sizes.items():
            if not isinstance(size, int) or isinstance(size, bool):
                raise ScopeError(f"the size of `{name}` must be a whole number, got {size!r}")
        self.sizes: Mapping[str, int] = dict(sizes)

    def replace(self, /, **sizes: int) -> Scope:
        """The same scope with some sizes changed."""
        return Scope(**{**self.sizes, **sizes})

    def __eq__(self, other: object) -> bool:
        return isinstance(other, Scope) and self.sizes == other.sizes

    def __hash__(self) -> int:
        return hash(tuple(sorted(self.sizes.items())))

    def __repr__(self) -> str:
        return f"Scope({', '.join(f'{k}={v}' for k, v in self.sizes.items())})"


@dataclass
class Context:
    """The sizes, removed rules, quorum systems and constants with which a spec runs.

    Sizes and quorum systems are keyed by the class of the sort, and constants by name.
    """

    sizes: Mapping[type, int]
    without: frozenset[str] = frozenset()
    quorums: Mapping[type, QuorumSystem] = field(default_factory=dict)
    constants: Mapping[str, int] = field(default_factory=dict)
    set_class: Callable[[Any], Any] = frozenset
    """The class of quorums and subsets (`set_order.py`)."""
    quorum_sizes: Mapping[type, int] = field(default_factory=dict)
    """The quorum size of each kind of quorum, and the least quorum size of its sort."""

    @property
    def exceeded(self) -> bool:
        """Whether this thread's step has made a value beyond its sort (`scope_bounds/running.py`).

        Several threads may take steps of one protocol.
        """
        return _thread.exceeded

    @exceeded.setter
    def exceeded(self, value: bool) -> None:
        _thread.exceeded = value


class _Thread(threading.local):
    context: Context | None = None
    exceeded = False


_thread = _Thread()
pass_on_to_own_threads(_thread, "context")
_latest: list[Context | None] = [None]
"""For a thread that has run no protocol, and computes with the values of another thread."""


def activate(context: Context) -> None:
    """Make a context the active one in this thread."""
    _thread.context = _latest[0] = context


@contextmanager
def keeping_active() -> Iterator[None]:
    """The body may run other protocols in the midst of one."""
    before = _thread.context
    try:
        yield
    finally:
        if before is not None:
            activate(before)


def active() -> Context:
    """The active context; ScopeError where a spec's expression is evaluated outside a protocol."""
    context = _thread.context or _latest[0]
    if context is None:
        raise ScopeError(
            "a sort has no elements before a protocol gives it a size; create the protocol first: "
            "Raft(Scope(...))"
        )
    return context
