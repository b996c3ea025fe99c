"""An answer goes to a node that has asked. The spec has no refusals, and no pre-votes."""

from __future__ import annotations

from conformance.judging.checker import WrongEvent
from impl.raft import Ready, messages

TO_THE_ASKER = "An answer goes to the node that has asked."

_ANSWERS: dict[type, type] = {
    messages.RequestVote: messages.VoteReply,
    messages.AppendEntries: messages.AppendReply,
    messages.InstallSnapshot: messages.AppendReply,
    messages.ReadRequest: messages.ReadReply,
}


class Answers:
    """Follows one node from its start to its crash."""

    def __init__(self, n: int) -> None:
        self._n = n
        self._askers: dict[type, set[int]] = {kind: set() for kind in _ANSWERS.values()}
        """For each kind of answer: the nodes that have asked for one."""

    def receive(self, m: messages.Message) -> None:
        """A message has arrived."""
        if (kind := _ANSWERS.get(type(m))) is not None:
            self._askers[kind].add(m.sender)

    def hands_out(self, ready: Ready) -> None:
        """Raise WrongEvent if a Ready has an answer for a node that has not asked."""
        for m in ready.messages + ready.messages_after_write:
            askers = self._askers.get(type(m))
            if askers is not None and m.receiver not in askers:
                wrong = f"n{self._n} sends {type(m).__name__} to n{m.receiver}, which has not asked"
                raise WrongEvent(wrong, TO_THE_ASKER)
