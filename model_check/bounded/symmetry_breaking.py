"""Symmetry breaking over behaviours: interchangeable elements are first used in their order.

Take the elements of an unordered sort in the order in which they first appear as arguments. Rename
the first one to e1, the second to e2, and so on. The result is a behaviour of the same length,
which violates the same properties. So the search only needs behaviours in which the elements first
appear in their order.
"""

from ionian.language.types import Type
from ionian.model_check.bounded.circuit import FALSE, TRUE, Literal
from ionian.model_check.bounded.steps import Encoder, Move
from ionian.model_check.bounded.values import Element, Value
from ionian.spec.language import Sort
from ionian.spec.quorums import symmetric


class Precedence:
    """The elements used so far, for each unordered sort whose quorums treat them all alike."""

    def __init__(self, encoder: Encoder) -> None:
        self.circuit = encoder.circuit
        protocol = encoder.protocol
        self.used: dict[Type, list[Literal]] = {}
        for name, sort in protocol.sort_names().items():
            size = protocol.scope.sizes.get(name, 0)  # an optional part may be off
            system = protocol.quorum_systems.get(name)
            if issubclass(sort.cls, Sort) and (system is None or symmetric(system, size)):
                self.used[sort] = [FALSE] * size

    def begin(self, arguments: list[tuple[Type, Value]]) -> list[Literal]:
        """The conditions on init's arguments."""
        return self._use(self.used, TRUE, arguments)

    def step(self, move: Move) -> list[Literal]:
        """The conditions on a step's arguments. Also records the elements that the step uses."""
        conditions: list[Literal] = []
        after = {sort: list(used) for sort, used in self.used.items()}
        for taken in move.actions:
            used = {sort: list(literals) for sort, literals in self.used.items()}
            arguments = [
                (p.type, v) for p, v in zip(taken.action.parameters, taken.arguments, strict=True)
            ]
            conditions += self._use(used, taken.literal, arguments)
            for sort, literals in used.items():
                fresh = (self.circuit.both(taken.literal, x) for x in literals)
                after[sort] = [
                    self.circuit.any_of((x, y)) for x, y in zip(after[sort], fresh, strict=True)
                ]
        self.used = after
        return conditions

    def _use(
        self, used: dict[Type, list[Literal]], taken: Literal, arguments: list[tuple[Type, Value]]
    ) -> list[Literal]:
        conditions: list[Literal] = []
        for type_, element in arguments:
            if not isinstance(element, Element) or type_ not in used:
                continue
            before = used[type_]
            for i, chosen in enumerate(element.literals[1:]):
                conditions.append(self.circuit.any_of((-taken, -chosen, before[i])))
            used[type_] = [
                self.circuit.any_of((x, y)) for x, y in zip(before, element.literals, strict=True)
            ]
        return conditions
