"""When a node may refuse its vote. In the spec, it may refuse any.

A needless refusal is safe, and the next election hides it. So no other check notices a voter that
no longer recognizes its own term or its own candidate.
"""

from ionian.conformance.oracles.checks import promise
from ionian.conformance.oracles.promises import Promises
from ionian.conformance.raft.refinement.mapping import View
from ionian.conformance.raft.refinement.rules.members import votes_in
from ionian.impl.raft import Members, Raft, Ready
from ionian.impl.raft.messages import RequestVote, VoteReply

GRANTS = promise(
    "grant-votes",
    "A voter refuses only an old term, a second candidate or an older log (Raft, Figure 2).",
)


class Votes:
    """Monitors one incarnation of a node."""

    def __init__(self, node: Raft, promises: Promises) -> None:
        self._node = node
        self._promises = promises
        self._refusable: set[tuple[int, int]] = set()
        """The node's term and the candidate, for each request that it had a reason to refuse."""

    def receive(self, m: RequestVote, after: View, members: Members) -> None:
        """The node has handled a request. It may also stick to a leader, or to its voters."""
        is_free = m.term == after.current_term and after.voted_for in (None, m.sender)
        is_complete = (m.last_log_term, m.last_log_index) >= (after.last_term, after.last_index)
        is_open = self._node.leader is None or after.voted_for == m.sender
        is_wanted = is_open and votes_in(members, m.sender)
        if not m.pre_vote and not (is_free and is_complete and is_wanted):
            self._refusable.add((after.current_term, m.sender))

    def hands_out(self, ready: Ready) -> None:
        """Raise WrongEvent for a refusal without a reason."""
        for m in ready.messages + ready.messages_after_write:
            is_refusal = type(m) is VoteReply and not (m.pre_vote or m.vote_granted)
            if is_refusal and (m.term, m.receiver) not in self._refusable:
                wrong = f"n{m.sender} may vote for n{m.receiver} in term {m.term}, but refuses"
                self._promises.fail(wrong, GRANTS)
