"""Messages that leave late, or say less than they could.

Many implementations have a thread for each peer. It builds a message, and sends it a moment later.
By then the leader may have committed more, or stepped down. A leader may also send again what a
follower is known to hold, and a follower may acknowledge fewer entries than it holds. All this is
harmless: the network may delay and repeat any message, and a node that learns less only does less.

So an AppendEntries is right if its entries were in the leader's log at some moment of its term, and
its commit index is not above the leader's. A leader never deletes entries, so it is enough to know
its last log in each term. If the entries were never there together, the message is *torn*: the log
changed while a thread read it. Such a message can overwrite committed entries.
"""

from collections.abc import Sequence
from typing import NamedTuple

from ionian.spec.abstract.replicated_log import Entry
from ionian.spec.raft import AppendEntries


class Leadership(NamedTuple):
    """What a node had at the end of a term that it led, or has now."""

    held: list[Entry]
    """A list that begins with the log. It may have grown since."""
    last: int
    """The last index of the log."""
    commit_index: int

    @property
    def log(self) -> list[Entry]:
        """The log."""
        return self.held[: self.last]

    def may_send(self, m: AppendEntries) -> bool:
        """Whether the leader could send this message at some moment of its term."""
        return (
            m.entries.last <= self.last
            and m.leader_commit <= self.commit_index
            and is_part_of(self.held, m)
        )


def is_part_of(log: Sequence[Entry], m: AppendEntries) -> bool:
    """Whether a log has the entries of an AppendEntries, and the entry before them."""
    prev, last = int(m.prev_log_index), int(m.entries.last)
    return (
        last <= len(log)
        and m.prev_log_term == (log[prev - 1].term if prev else 0)
        and list(m.entries.entries) == log[prev:last]
    )
