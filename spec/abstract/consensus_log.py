"""A log of independent agreements: what Multi-Paxos is for, without acceptors, ballots or messages.

Lamport, "Paxos Made Simple" (2001), section 3: the i-th command of the state machine is what the
i-th instance of consensus chooses. `spec/paxos_family/multi_paxos.py` refines it.
"""

from ionian.spec.abstract.consensus import Value
from ionian.spec.language import (
    Map,
    Protocol,
    Scope,
    Set,
    Sort,
    action,
    action_property,
    invariant,
    may_end,
    require,
    witness,
)


class Slot(Sort):
    """A position in the log.

    Slots are interchangeable, because the order of the instances does not matter.
    """


class ConsensusLog(Protocol):
    """One value is chosen for each slot, and never changes."""

    default_scope = Scope(slot=2, value=2)

    chosen: Map[Slot, Set[Value]]
    """The values chosen so far, in each slot."""

    def init(self) -> None:
        """Nothing is chosen."""
        self.chosen = Map({s: Set() for s in Slot})

    @action
    def choose(self, s: Slot, v: Value) -> None:
        """Choose a value for a slot."""
        require(self.chosen[s] == Set(), rule="choose only once in a slot")
        self.chosen[s] = Set({v})

    @invariant
    def agreement(self) -> bool:
        """At most one value is chosen for each slot."""
        return all(v == w for s in Slot for v in self.chosen[s] for w in self.chosen[s])

    @action_property
    def stability(self, after: ConsensusLog) -> bool:
        """A chosen value stays chosen."""
        return all(v in after.chosen[s] for s in Slot for v in self.chosen[s])

    @may_end
    def full(self) -> bool:
        """Once every slot has its value, nothing is left to do."""
        return all(self.chosen[s] != Set() for s in Slot)

    @witness
    def every_slot_is_chosen(self) -> bool:
        """A value is chosen for every slot."""
        return all(self.chosen[s] != Set() for s in Slot)
