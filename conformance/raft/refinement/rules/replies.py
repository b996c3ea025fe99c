"""Checks that each reply goes to the requester.

The spec cannot tell: it has no refusals and no pre-votes, and it may lose any message.
"""

from ionian.conformance.oracles.checks import (
    promise,
)
from ionian.conformance.oracles.promises import Promises
from ionian.impl.raft import Ready, messages

TO_THE_ASKER = promise("reply-to-sender", "A reply goes to the node that sent the request.")

_ANSWERS: dict[type, type] = {
    messages.RequestVote: messages.VoteReply,
    messages.AppendEntries: messages.AppendReply,
    messages.InstallSnapshot: messages.AppendReply,
    messages.ReadRequest: messages.ReadReply,
}


class Replies:
    """Monitors one incarnation of a node."""

    def __init__(self, n: int, promises: Promises) -> None:
        self._n = n
        self._promises = promises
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
                self._promises.fail(wrong, TO_THE_ASKER)
