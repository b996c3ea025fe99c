"""Estimates the work of evaluating a spec in one state, from its IR and its scope.

For most specs, the cost is proportional to the size of the state. A property over all pairs of
subsets is an exception: its state is one small set, and one evaluation takes CPython minutes. The
unit is one node of the IR. The estimate assumes that no loop ends early.
"""

import math
from collections.abc import Iterable

from ionian.language import ir
from ionian.language.types import EnumType, SortType, Type
from ionian.model_check.explore.common.contract import Options
from ionian.spec.language import Protocol

COSTLY = 200_000
"""CPython needs about 20 ms for this. Below it, the size of the state determines the cost."""
_USUAL_SET = 4
"""The assumed size of a set of records or a sequence. The real size depends on the state."""


class Costs:
    """The costs of the parts of one protocol."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        self._known: dict[int, int] = {}

    def of_property(self, prop: ir.Property) -> int:
        """One evaluation, for all choices of its parameters."""
        return self._within(prop.parameters, self._sum(filter(None, (prop.premise, prop.body))))

    def of_attempt(self, action: ir.Action) -> int:
        """One attempt of an action, with one tuple of arguments."""
        return self._sum(action.body)

    def of_action(self, action: ir.Action) -> int:
        """All attempts of an action in a state. If there are many, most fail the first guard."""
        first, whole = self._sum(action.body[:1]), self.of_attempt(action)
        return self._within(action.parameters, whole if whole > COSTLY else first)

    def attempts(self, action: ir.Action) -> int:
        """The tuples of arguments of an action."""
        return math.prod(map(self._count, action.parameters))

    def of_state(self, properties: Iterable[ir.Property]) -> int:
        """All actions, and these properties."""
        actions = sum(map(self.of_action, self.protocol.ir.actions))
        return actions + sum(map(self.of_property, properties))

    def _sum(self, nodes: Iterable[object]) -> int:
        return sum(map(self._of, nodes))

    def _of(self, node: object) -> int:
        if id(node) not in self._known:
            parts = ir.children(node)
            binders = [part for part in parts if isinstance(part, ir.Binder)]
            inner = self._sum(part for part in parts if not isinstance(part, ir.Binder))
            if isinstance(node, ir.Call):
                inner += self._of(node.helper.body)
            elif isinstance(node, ir.Perform):
                inner += self._sum(node.procedure.body)
            self._known[id(node)] = self._within(binders, 1 + inner)
        return self._known[id(node)]

    def _within(self, binders: Iterable[ir.Binder], cost: int) -> int:
        for binder in reversed(list(binders)):
            cost = self._of(binder.domain) + self._count(binder) * (
                cost + self._sum(binder.filters)
            )
        return cost

    def _count(self, binder: ir.Binder) -> int:
        match binder.domain:
            case ir.SubsetDomain(sort=sort):
                return 1 << self._size(sort)
            case ir.QuorumDomain(sort=sort):
                return 1 << (self._size(sort) - 1)
        return self._size(binder.type)

    def _size(self, type_: Type) -> int:
        if isinstance(type_, SortType):
            return self.protocol.context.sizes.get(type_.cls, _USUAL_SET)
        return len(type_.cls) if isinstance(type_, EnumType) else _USUAL_SET


def is_costly(protocol: Protocol) -> bool:
    """Whether one state may keep even compiled code busy for a time that a user notices."""
    return Costs(protocol).of_state(protocol.ir.properties) > 20 * COSTLY


def price_of_state(protocol: Protocol, options: Options) -> int:
    """The effort of expanding one state (`effort.py`)."""
    cost = Costs(protocol).of_state(protocol.ir.safety_properties)
    if options.engine == "interpreter":
        return 100 + cost // 2
    return (1 + cost // 20_000) * (15 if options.cover else 6 if options.symmetry else 3)


def is_affordable(protocol: Protocol, options: Options) -> bool:
    """Whether CPython can repeat one state of a search within some seconds."""
    costs, chosen = Costs(protocol), options.properties
    checked = [p for p in protocol.ir.safety_properties if chosen is None or p.name in chosen]
    steps = sum(map(costs.attempts, protocol.ir.actions))
    on_steps = (cost for p in checked if p.on_step and (cost := costs.of_property(p)) > COSTLY)
    return costs.of_state(checked) + steps * sum(on_steps) <= 50 * COSTLY
