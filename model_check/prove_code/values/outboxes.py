"""A model of the list in which a node queues its output, such as the messages to send.

When a call begins, that list may hold anything that earlier calls have left. The proof checks each
item in the call that adds it (`added_to`), so it need not describe the earlier ones, and keeps only
their number. That is sound only if the code cannot read, change or remove them. So each such use is
refused.
"""

from collections.abc import Iterable, Sequence
from typing import NoReturn, Self, cast

from ionian.model_check.prove_code.values.containers import (
    OfAllNodes,
    taken_for,
)
from ionian.model_check.prove_code.values.lists import (
    List,
    PartlyKnown,
    content_of,
    is_empty,
)
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.terms import (
    all_of,
    not_,
    number,
)


class Outbox(PartlyKnown):
    """A list that begins with any number of unknown items. The code may only add to it."""

    __slots__ = ("added", "earlier", "has_order")
    parts = __slots__
    stands_for = list

    def __init__(self, earlier: int) -> None:
        super().__init__()
        self.earlier = earlier
        """The number of the unknown items."""
        self.added: list[object] = []
        self.has_order = True
        """Whether the added items are known to be the last ones."""

    def forget(self, name: str) -> None:
        """Make the number of unknown items arbitrary, since a loop may have added any number."""
        self.earlier = number(f"len({name})")
        self.has_order = self.has_order and not self.added

    def size(self) -> int:
        """The number of all items."""
        return self.earlier + len(self.added)

    def is_filled(self) -> bool:
        """Whether it has an item."""
        return self.size() > 0

    def __eq__(self, other: object) -> bool:
        if type(other) is not List or other.content != []:
            self._refuse()
        return not_(self.is_filled())

    def __ne__(self, other: object) -> bool:
        return not_(self == other)

    __hash__ = None  # type: ignore[assignment]  # as for a list

    def _refuse(self, *_: object) -> NoReturn:
        advice = "only append to an outbox, ask for its length, or replace it in `ready`"
        raise Undecided("the code reads or removes earlier items of an outbox", advice)

    __iter__ = __add__ = __radd__ = __delitem__ = __setitem__ = _refuse
    clear = copy = pop = insert = _refuse

    def __bool__(self) -> bool:
        return bool(self.is_filled())

    def __getitem__(self, index: object) -> object:
        if self.has_order and type(index) is int and -len(self.added) <= index < 0:
            return self.added[index]
        self._refuse()

    def __iadd__(self, items: Iterable[object]) -> Self:  # type: ignore[misc]  # only `+` is refused
        self.extend(items)
        return self

    def extend(self, items: Iterable[object]) -> None:
        """Add items at the end. Those for unseen nodes are only counted."""
        container: object = items
        if isinstance(container, OfAllNodes):
            # The item of an unseen node is checked on the paths that watch that node.
            added = [item for present, item in container.watched_items() if present]
            self.changes()
            self.earlier = self.earlier + container.unseen_items()
            self.has_order = False
        else:
            added = taken_for(self, lambda: list(List(content_of(items))), items)
            self.changes()
        self.added = self.added + added

    def append(self, item: object) -> None:
        """Add an item at the end."""
        self.extend([item])


class Earlier:
    """In a replay, it represents the unknown items of an outbox."""

    def __repr__(self) -> str:
        return "..."


def outbox(name: str) -> list[object]:
    """An outbox with any content."""
    earlier = number(f"len({name})")
    if now.run.is_symbolic:
        return cast("list[object]", Outbox(earlier))
    return [Earlier()] * earlier


def added_to[T](box: list[T]) -> list[T]:
    """The items that this call has put into an outbox, without the unknown earlier ones."""
    found = cast("object", box)
    if type(found) is Outbox:
        return cast("list[T]", list(found.added))
    return [item for item in box if type(item) is not Earlier]


def refuse_substitutes(boxes: Sequence[object], found: Sequence[object]) -> None:
    """Give up if the code has put a new list where the proof expects an outbox that is empty.

    That loses nothing, so it must not be refuted. But the proof knows an outbox by its identity.
    """
    own = set(map(id, boxes))
    replaced = [box for box, other in zip(boxes, found, strict=True) if id(other) not in own]
    if replaced and all_of(*map(is_empty, replaced)):
        advice = "hand out the outbox in `ready` even if it is empty, and replace it only there"
        raise Undecided("the code uses a new list in place of an empty outbox", advice)
