"""Messages that a leader may send, made from its disk.

Raft lets a leader send any part of its log, or its snapshot, at any time. The code makes only a few
of these choices. A follower must be right for all of them: the next release may make others.
"""

from ionian.impl.host import RaftHost
from ionian.impl.raft import Entries
from ionian.impl.raft.messages import AppendEntries, InstallSnapshot

UNMADE = "messages that Raft allows a leader, which `sendable_messages.py` could not build"
"""What the report lists as not covered if a refactor has changed the fields of these messages."""


def entries_for(host: RaftHost, follower: int, first: int, last: int) -> AppendEntries:
    """The entries from `first` to `last`, as far as the leader's disk has them."""
    storage = host.disk.storage
    first = min(max(first, storage.first_index()), storage.last_index() + 1)
    last = min(last, storage.last_index())
    return AppendEntries(
        term=storage.hard_state().current_term,
        sender=host.id,
        receiver=follower,
        prev_log_index=first - 1,
        prev_log_term=storage.term(first - 1),
        entries=storage.entries(first, last) if first <= last else Entries(first, [], []),
        leader_commit=host.applied_index,
        read_round=0,
    )


def snapshot_for(host: RaftHost, follower: int) -> InstallSnapshot | None:
    """The leader's snapshot, if it has one."""
    storage = host.disk.storage
    snapshot = storage.snapshot()
    if snapshot is None:
        return None
    term = storage.hard_state().current_term
    return InstallSnapshot(
        term=term, sender=host.id, receiver=follower, snapshot=snapshot, read_round=0
    )
