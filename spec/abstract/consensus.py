"""Consensus itself: at most one value is ever chosen.

This is the most abstract of Lamport's three specs (`Consensus.tla` in the TLA+ examples). It has no
processes or messages, only the set of chosen values. Voting and Paxos refine it.
"""

from ionian.spec.language import (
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


class Value(Sort):
    """What may be proposed and chosen."""


class Consensus(Protocol):
    """One value is chosen, and never changes."""

    default_scope = Scope(value=3)

    chosen: Set[Value]
    """The values chosen so far: none, then one."""

    def init(self) -> None:
        """Nothing is chosen."""
        self.chosen = Set()

    @action
    def choose(self, v: Value) -> None:
        """Choose a value."""
        # Only the first choice counts.
        require(all(w not in self.chosen for w in Value), rule="choose only once")
        self.chosen |= {v}

    @invariant
    def agreement(self) -> bool:
        """At most one value is chosen."""
        return all(v == w for v in self.chosen for w in self.chosen)

    @action_property
    def stability(self, after: Consensus) -> bool:
        """A chosen value stays chosen."""
        return self.chosen <= after.chosen

    @may_end
    def decided(self) -> bool:
        """Once a value is chosen, nothing is left to do."""
        return self.chosen != Set()

    @witness
    def a_value_is_chosen(self) -> bool:
        """Some value is chosen."""
        return any(v in self.chosen for v in Value)
