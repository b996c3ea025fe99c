"""The reads of Raft, as steps of the spec.

The spec watches one read of each leader, and a leader has many. So the spec takes all steps of a
read at once, with the Ready in which the leader asks for confirmations.
A node that confirms the read later would also have confirmed it then, because terms never fall.
The code may answer only reads that the spec has answered.

There is one exception. A leader with a lease, or the only voter, answers at once. The spec sees a
leader as of its last Ready, and may not know yet that it can. Such an answer has no step.

`oracles/reads.py` checks the index of every answer. Unless there is a lease, it also checks that
the node has really heard from a quorum.
"""

from bisect import bisect_left
from collections.abc import Collection
from dataclasses import dataclass, field
from math import inf

from ionian.conformance.oracles import reads
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import (
    safety,
)
from ionian.conformance.oracles.reads import ReadId
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.numbering import Numbering
from ionian.conformance.raft.refinement.origin import ZERO, Origin
from ionian.conformance.raft.refinement.rules.removal_contexts import REMOVAL_ANSWER
from ionian.conformance.raft.refinement.rules.replies import TO_THE_ASKER
from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.raft import Members, ReadState, Ready
from ionian.impl.raft.messages import ReadReply
from ionian.model_check.shared.given_steps.run import Run
from ionian.spec.abstract.replicated_log import Index
from ionian.spec.raft import Node, Role

_CONFIRMED = safety(
    "confirmed-reads",
    "A read needs a lease, or a quorum that confirms the leader (dissertation, 6.4).",
)
_COMMITTED = safety(
    "read-index", "A read waits only for committed entries; a later leader may delete any other."
)
_TO_THE_READER = safety("answered-reader", TO_THE_ASKER)


@dataclass(slots=True)
class _Read:
    allowed: bool = False
    """Whether the spec has answered it."""
    lease_left: float = -inf
    """The most that was left of a leader's lease while the read waited there."""
    configurations: set[Members] = field(default_factory=set)
    """Those of the leaders at which it has waited."""


class Acknowledgements:
    """What the disks hold of one leader's log, as far as the leader can know.

    A leader may answer a read before it raises its commit index, and then step down. The answer is
    right if the acknowledgements allowed that commit.
    """

    def __init__(self, inherited: int) -> None:
        self._inherited = inherited
        """The last entry of an earlier term. Copies of those entries decide nothing (Figure 8)."""
        self._held: dict[int, int] = {}
        self._decided = 0

    def note(self, n: int, index: int) -> None:
        """A node has written the log up to an index."""
        self._held[n] = max(self._held.get(n, 0), index)

    def decided(self, members: Members) -> int:
        """The last entry of the leader's term that a quorum holds; 0 if there is none.

        An entry stays decided when the members change.
        """
        for index in sorted({*self._held.values()}, reverse=True):
            if index <= max(self._inherited, self._decided):
                break
            if decides(members, [n for n, held in self._held.items() if held >= index]):
                self._decided = index
        return self._decided


class Reads(reads.Reads):
    """The reads of a run."""

    def __init__(self, run: Run, nodes: Collection[int], origin: Origin = ZERO) -> None:
        super().__init__(nodes, lambda some: 2 * len(some) > len(nodes))
        self._run = run
        self._origin = origin
        self._numbering = Numbering(nodes)
        self._reads: dict[ReadId, _Read] = {}
        self.waiting: dict[int, dict[ReadId, _Read]] = {n: {} for n in nodes}
        """The reads that each node has received and not answered."""
        self.highest_commit = 0
        """The highest commit index that any node has had, or that a leader was free to take."""

    def arrive(self, n: int, context: bytes, follower: int | None = None) -> None:
        """A read arrives at a node, from a client or a follower."""
        read = ReadId(n if follower is None else follower, context)
        self.waiting[n][read] = self._reads.setdefault(read, _Read())

    def note_leader(self, n: int, view: View, members: Members, lease_left: float) -> None:
        """Note the state of a leader at which reads wait."""
        waiting = self.waiting[n].values()
        if lease_left >= 0 and any(read.lease_left < 0 for read in waiting):
            self._read_by_lease(n, view)
        alone = lease_left >= 0 or decides(members, (n,))
        for read in waiting:
            read.allowed |= alone
            read.lease_left = max(read.lease_left, lease_left)
            read.configurations.add(members)

    def confirm(self, n: int) -> None:
        """Let the spec answer the reads that wait at a leader, if it can."""
        unconfirmed = [read for read in self.waiting[n].values() if not read.allowed]
        if unconfirmed and self._read_index(self._numbering.node(n)):
            for read in unconfirmed:
                read.allowed = True

    def check_answers(self, n: int, ready: Ready) -> None:
        """Raise WrongEvent if a Ready has a wrong answer, for a client or for a follower."""
        for answer in ready.read_states:
            self._check(n, answer, n)
        for m in ready.messages + ready.messages_after_write:
            if type(m) is ReadReply and m.context != REMOVAL_ANSWER:
                self._check(n, ReadState(m.context, m.read_index), m.receiver)

    def _check(self, n: int, answer: ReadState, receiver: int) -> None:
        key = ReadId(receiver, answer.context)
        self.waiting[n].pop(key, None)
        if misdirected := self.misdirected(n, answer.context, receiver):
            raise WrongEvent(misdirected, _TO_THE_READER, output=answer)
        read = self._reads.get(key)
        answers = f"n{n} answers {answer.context!r}"
        if read is None:
            raise WrongEvent(f"{answers}, but no client has sent this read", reads.LINEARIZABLE)
        ended = ""
        if -inf < read.lease_left < 0:
            ended = f". The lease had ended {-read.lease_left:.2f} ticks before"
        if wrong := self.wrong(n, [answer], receiver):
            raise WrongEvent(
                wrong + ended, _CONFIRMED if ended else reads.LINEARIZABLE, output=answer
            )
        heard = self.waiting.keys() - self._unheard(n, key)
        confirmed = any(decides(members, heard) for members in read.configurations)
        if not read.allowed or not (confirmed or read.lease_left >= 0):
            wrong = f"{answers}, but no quorum has confirmed the leader"
            raise WrongEvent(wrong + ended, _CONFIRMED, output=answer)
        if answer.read_index > self.highest_commit:
            wrong = f"{answers} at index {answer.read_index}, which is not committed"
            raise WrongEvent(wrong, _COMMITTED, output=answer)

    def _could_commit(self, read: ReadId, nodes: frozenset[int]) -> bool:
        known = self._reads[read]
        if known.lease_left >= 0 or not nodes:
            return False
        return all(decides(members, nodes) for members in known.configurations)

    def _read_by_lease(self, n: int, view: View) -> None:
        run, node = self._run, self._numbering.node(n)
        seen = [run.peek(name, node) for name in ("role", "current_term", "commit_index")]
        is_seen = seen == [Role.LEADER, view.current_term, self._origin.position(view.commit_index)]
        if is_seen and not run.take("read_by_lease", node):
            raise WrongEvent(f"n{n} still has a lease, but a later leader has committed")

    def _read_index(self, node: Node) -> bool:
        run, mark = self._run, self._run.mark()
        term = run.peek("current_term", node)
        first = 1 + bisect_left(run.peek("log", node), term, key=lambda entry: entry.term)
        if not run.take("begin_read", node, Index(max(first, run.ask("commit_bound", node)))):
            return False
        for peer in self.waiting:
            run.take("confirm_read", node, self._numbering.node(peer))
        if run.take("answer_read", node):
            return True
        run.back(mark)
        return False
