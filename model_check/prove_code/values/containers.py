"""The base classes of symbolic lists, sets, dicts and iterators, and their common checks.

The engine must see each change of a container, to refuse it for a constant, to check it within a
loop, and to undo it in a join. So each model calls `Mutable.changes` first. `writes.py` explains
the *fence* and the *journal* that this method consults.

Items are annotated as `object`, so that mypy makes a model test an item's class before use.
"""

from collections import deque
from collections.abc import Callable, Iterable, Iterator
from typing import ClassVar, NoReturn, cast

from ionian.model_check.prove_code.values.choices import Case, type_of
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import Opaque, Symbolic


class Mutable(Symbolic):
    """A model whose content may change."""

    __slots__ = ("born", "has_changed", "is_constant")
    parts: ClassVar[tuple[str, ...]] = ()
    """The fields that a change replaces. Without any, a change cannot be undone."""

    def __init__(self) -> None:
        self.born: int = now.path.writes.clock
        self.has_changed = False
        self.is_constant = False

    def freeze(self) -> None:
        """Make it a constant. Later paths may share it, so it is older than all their objects."""
        self.is_constant = True
        self.born = -1

    def changes(self) -> None:
        """Announce a change before making it, so that it can be refused, or undone later."""
        writes = now.path.writes
        if self.is_constant:
            raise writes.constant(self.stands_for, self)
        if self.parts and type(getattr(self, self.parts[0])) is Opaque:
            self._lacks("this change")  # its items are elsewhere, so the change would be lost
        if self.born < writes.fence:
            writes.past_fence(self, "")
        if writes.journal and self.born < writes.journal.began:
            writes.journal.note_content(self, self.parts)
        self.has_changed = True

    def _lacks(self, use: str) -> NoReturn:
        raise Undecided(f"{use} of a symbolic {self.stands_for.__name__} is not modelled")

    def size(self) -> int:
        """The number of items."""
        self._lacks("`len`")

    def numbers(self) -> list[int] | None:
        """The items in some order, if they are integers and Python's order is unknown."""
        return None


class OfAllNodes(Mutable):
    """The base of the per-node containers. Other containers delegate mixed operations to them."""

    __slots__ = ()

    def has(self, item: object) -> bool:
        """`item in self`, without a fork."""
        self._lacks("`in`")

    def watched_items(self) -> list[Case[object]]:
        """The watched nodes' items, for a claim about each item."""
        self._lacks("an item")

    def watched_entries(self) -> list[tuple[int, Case[object]]]:
        """The watched nodes' entries, for a claim about each entry of a dict."""
        self._lacks("an entry")

    def unseen_items(self) -> int:
        """The number of items that `watched_items` only counts and does not list."""
        self._lacks("`len`")


def iterated(values: object) -> Iterator[object]:
    """`iter(values)`. A value that has no items raises Python's own error."""
    return iter(cast("Iterable[object]", in_one_order(values)))


def in_one_order(values: object) -> object:
    """Return `values`, but refuse a plain set, whose order may differ in another process."""
    if now.is_symbolic and isinstance(values, set | frozenset) and len(values) > 1:
        raise Undecided("the order of a set is not modelled here", "make it a tuple")
    return values


def of_another_class(other: object) -> bool:
    """`container == other`, where the classes differ: False if `other` is of a usual built-in type.

    Any other class is refused, because Python would ask its `__eq__`.
    """
    kind = type_of(other)
    if isinstance(other, OfAllNodes):
        raise Undecided("this `==` is not modelled for any number of nodes")
    if other is None or kind in (int, bool, bytes, str, tuple, list, deque, set, frozenset, dict):
        return False
    raise Undecided(f"`==` between a container and a {kind.__name__} is not modelled")


def taken_for[T](container: Mutable, take: Callable[[], T], source: object) -> T:
    """The items that a container is about to get from a source, which may run code.

    Python adds them one by one, and the models all at once. So that code must not use the
    container, and must not raise.
    """
    is_container = type(source) in (list, tuple) or (isinstance(source, Mutable) and source.parts)
    if source is None or is_container:
        return take()
    parts = {name: getattr(container, name) for name in container.parts}
    for name in parts:
        delattr(container, name)  # each use of it is then refused
    try:
        return take()
    except Exception as error:
        raise Undecided("an error while a container is filled is not modelled") from error
    finally:
        for name, part in parts.items():
            setattr(container, name, part)
