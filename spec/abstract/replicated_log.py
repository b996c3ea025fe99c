"""The replicated log: what Raft is for, without nodes, elections or messages.

Ongaro and Ousterhout, "In Search of an Understandable Consensus Algorithm (Extended Version)"
(2014), section 2: consensus keeps one log of commands on which all nodes agree. Here that log is a
single sequence to which agreed entries are added, one at a time, and from which nothing is ever
removed. `spec/raft.py` refines it.
"""

from ionian.spec.language import (
    Ordered,
    Position,
    Protocol,
    Scope,
    Seq,
    Sort,
    action,
    action_property,
    invariant,
    record,
    require,
    witness,
)


class Value(Sort):
    """A command of a client."""


class Term(Ordered, zero=True):
    """A term, numbered from 1; 0 is the time before the first election."""


class Index(Position):
    """A position in a log.

    Positions run from 0, before the first entry, to one beyond the greatest length.
    """


@record
class Entry:
    """A command with the term in which a leader received it (Figure 2, `log[]`)."""

    term: Term
    value: Value


class ReplicatedLog(Protocol):
    """All nodes agree on one sequence of entries, which only grows."""

    default_scope = Scope(term=2, index=2, value=2)

    log: Seq[Index, Entry]
    """The entries agreed on so far."""

    def init(self) -> None:
        """The log is empty."""
        self.log = Seq.empty(Index)

    @action
    def append(self, t: Term, v: Value) -> None:
        """Agree on the next entry."""
        # Term 0 has no leader, so no entry has that term.
        require(t > 0)
        self.log = self.log.append(Entry(t, v))

    @invariant
    def entries_have_a_leader(self) -> bool:
        """Every entry has a term of at least 1, because term 0 has no leader."""
        return all(self.log[i].term > 0 for i in self.log.indices())

    @action_property
    def append_only(self, after: ReplicatedLog) -> bool:
        """An agreed entry never changes, nor does its position."""
        return all(i <= after.log.last and after.log[i] == self.log[i] for i in self.log.indices())

    @witness
    def an_entry_is_agreed(self) -> bool:
        """The nodes agree on some entry."""
        return self.log.last > 0
