"""Checks that reads are linearizable.

The index at which a read is answered must cover everything that was committed when the read arrived
(Raft: dissertation, section 6.4; Multi-Paxos: `impl/multi_paxos/reads.py`).

A stale answer needs a rare run: other nodes must commit at just the right time. So the checker also
refuses an answer that is right by luck. Since the read arrived, the node must have heard from a
member of each quorum, directly or through others. Otherwise this quorum could have committed more,
and the node would give the same answer. Vector clocks tell whom a node has heard from.
"""

from collections import defaultdict
from collections.abc import Callable, Collection, Iterable
from typing import Any, NamedTuple

from ionian.conformance.oracles.checks import (
    safety,
)
from ionian.conformance.oracles.describe import node_names
from ionian.impl import multi_paxos, raft
from ionian.impl.host import events
from ionian.model_check.shared.words.wording import counted

LINEARIZABLE = safety("linearizable-reads", "A read sees all that was committed when it arrived.")


class ReadId(NamedTuple):
    """Identifies a read. Its context alone does not, because other nodes may use the same one."""

    asker: int
    """The node at which its client waits."""
    context: bytes


class Reads:
    """The reads of a run.

    Its time is the number of reads that have arrived.
    """

    def __init__(self, nodes: Collection[int], is_quorum: Callable[[frozenset[int]], bool]) -> None:
        self._is_quorum = is_quorum
        self._time = 0
        self._asked: dict[ReadId, tuple[int, int]] = {}
        """The time at which each read arrived, and how many entries were committed then."""
        self._asked_at: defaultdict[bytes, set[int]] = defaultdict(set)
        """The nodes at which a client has used each context."""
        self._places = {n: place for place, n in enumerate(nodes)}
        self._heard = {n: [0] * len(nodes) for n in nodes}
        """For each node: the latest time of each other node that it has heard of."""
        self._sent: dict[int, tuple[Any, list[int]]] = {}
        """Each message by its identity, with what its sender had heard."""

    def asked(self, context: bytes, committed: int, n: int | None = None) -> None:
        """Remember how many entries were committed when a read arrived at node `n`.

        If a client repeats the read, its first arrival counts.
        """
        askers = {*self._heard} if n is None else {n}
        self._time += not askers <= self._asked_at[context]
        self._asked_at[context] |= askers
        for asker in askers:
            self._asked.setdefault(ReadId(asker, context), (self._time, committed))

    def observe(self, event: events.Event) -> None:
        """Follow the messages of an event."""
        n = event.host
        if type(event) is events.Deliver:
            if (sent := self._sent.get(id(event.message))) and sent[1] != self._heard[n]:
                self._heard[n] = [*map(max, self._heard[n], sent[1])]
        elif self._asked and (messages := getattr(event, "messages", None)):
            self._heard[n][self._places[n]] = self._time
            for m in messages:
                self._sent[id(m)] = m, self._heard[n][:]

    def _unheard(self, n: int, read: ReadId) -> list[int]:
        """The nodes from which a node has heard nothing since a read arrived."""
        time, _ = self._asked.get(read, (0, 0))
        return [m for m, place in self._places.items() if self._heard[n][place] < time and m != n]

    def _could_commit(self, read: ReadId, nodes: frozenset[int]) -> bool:
        """Whether some nodes could commit by themselves while a read waited."""
        return self._is_quorum(nodes)

    def misdirected(self, n: int, context: bytes, receiver: int) -> str:
        """What is wrong if a node's answer goes to another node than the client's; else empty."""
        askers = self._asked_at.get(context)
        if not askers or receiver in askers:
            return ""
        where = "its own caller" if receiver == n else f"n{receiver}"
        return f"n{n} answers {context!r} to {where}, but the client waits at {node_names(askers)}"

    def wrong(
        self,
        n: int,
        answers: Iterable[raft.ReadState | multi_paxos.ReadState],
        asker: int | None = None,
    ) -> str:
        """What is wrong with the first wrong answer of a node; empty if there is none.

        The answers are for its own clients, or for those of `asker`.
        """
        for answer in answers:
            read = ReadId(n if asker is None else asker, answer.context)
            _, committed = self._asked.get(read, (0, 0))
            if answer.read_index < committed:
                return (
                    f"stale read: {answer.context!r} may be answered at index {answer.read_index}, "
                    f"but {counted(committed, 'entry was', 'entries were')} committed "
                    "when it arrived"
                )
            unheard = self._unheard(n, read)
            if self._could_commit(read, frozenset(unheard)):
                return (
                    f"a stale read is possible: n{n} answers {answer.context!r}, but has not "
                    f"heard from {node_names(unheard)} since this read arrived. "
                    "That quorum could have committed more"
                )
        return ""
