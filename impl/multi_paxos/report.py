"""Reads the votes for a promise, one page of the log in each call.

A promise reports all votes that its candidate lacks, and these may be millions. The acceptor raises
its ballot at once, but reads only a page of them, and another one in each `advance`. To the
candidate, this is a slow network. Each promise is still one message, because a candidate takes it
to be complete.

The reading may outlast the ballot, if the acceptor or a third node times out meanwhile. If it began
again for each ballot, the only candidate that reaches a quorum might never get a promise in time.
So a node keeps each candidate's report until its own next vote, which makes all of them stale.
"""

from ionian.impl.multi_paxos.log import Log, Vote

_PAGE_SLOTS = 4096


class Report:
    """An acceptor's votes from `first_slot` on, as far as it has read them."""

    __slots__ = ("_next_slot", "first_slot", "votes")

    def __init__(self, first_slot: int) -> None:
        self.first_slot = first_slot
        self.votes: list[Vote] = []
        """Once they are complete, they never change, so messages may share the list."""
        self._next_slot = first_slot

    def read_page(self, log: Log) -> bool:
        """Read the next votes. Returns whether the report is complete."""
        last_slot = min(log.last_slot, self._next_slot - 1 + _PAGE_SLOTS)
        self.votes += log.votes_from(self._next_slot, last_slot)
        self._next_slot = max(self._next_slot, last_slot + 1)
        return last_slot == log.last_slot
