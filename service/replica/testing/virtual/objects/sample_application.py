"""The built-in objects, and a typed command whose classes change from generation to generation."""

from collections.abc import Callable
from dataclasses import make_dataclass
from enum import Flag
from functools import cache
from random import Random
from typing import Any

from ionian.service.replica.machine.long_work import Copy, LongWork
from ionian.service.replica.objects.store import Objects


@cache
def order_class(generation: int) -> Any:
    """Each generation adds a field and a `Flag` member, and changes defaults and order."""
    random = Random(generation)
    names = [f"RIGHT_{number}" for number in range(generation + 1)]
    rights = Flag("Rights", names[::-1])  # type: ignore[misc]  # made at run time
    fields: list[Any] = [("writer", str), ("number", int), ("right", rights), ("meaning", str)]
    fields += [(f"extra_{number}", int, 0) for number in range(generation)]
    fields.append(("size", int, generation))
    random.shuffle(fields)
    return make_dataclass("Order", fields, namespace={"rights": rights}, frozen=True, kw_only=True)


@cache
def _receipt_class(generation: int) -> Any:
    """An undeclared class, whose default differs in each generation."""
    return make_dataclass("Receipt", [("order", object), ("copies", int, generation)])


def draw_order(generation: int, writer: str, number: int, random: Random) -> object:
    """A random order. Some use fields that earlier generations lack."""
    kind = order_class(generation)
    right = random.choice(list(kind.rights))
    extra = {f"extra_{generation - 1}": int(random.random() < 0.3)}
    return kind(writer=writer, number=number, right=right, meaning=right.name, **extra)


class SampleApplication(Objects):
    """Keeps the last order of each writer, and reports violations to `find`."""

    def __init__(self, find: Callable[[str], None], has_receipts: bool, generation: int) -> None:
        super().__init__()
        self.replicated_types = [order_class(generation)]
        self.orders: dict[str, Any] = {}
        self.commands = 0
        """The commands applied in this incarnation."""
        self.is_slow = False
        self._has_receipts = has_receipts
        self._find = find
        self._receipt = _receipt_class(generation)

    def apply(self, command: Any) -> object:
        """Execute a command of a handle, or an order."""
        self.commands += 1
        result = super().apply(command) if isinstance(command, tuple) else self._order(command)
        return LongWork(lambda: result) if self.is_slow else result

    def _order(self, order: Any) -> object:
        last = self.orders.get(order.writer)
        if last is not None and last.number >= order.number:
            self._find(f"command {order.number} of {order.writer} is applied after {last.number}")
        if order.right.name != order.meaning:
            self._find(f"the flag {order.meaning} is read as {order.right.name}")
        self.orders[order.writer] = order
        # A client can get only declared classes.
        has_receipt = self._has_receipts and order.writer.startswith("node")
        return self._receipt(order, copies=1) if has_receipt else order

    def snapshot(self) -> Copy:
        """The whole state."""
        return Copy([super().snapshot().state, dict(self.orders)])

    comparable_state = snapshot  # so every difference is real

    def restore(self, state: list[Any]) -> None:
        """Restore the whole state."""
        objects, self.orders = state
        super().restore(objects)
