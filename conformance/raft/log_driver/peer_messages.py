"""The messages that the driver sends to node 1."""

from ionian.conformance.raft.plain_log import EntryList
from ionian.impl.raft import Snapshot
from ionian.impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot, VoteReply

NODE = 1
PEER = 2
"""It leads each term that node 1 does not. The third voter stays silent."""
VOTERS = (1, 2, 3)


def append_entries(
    term: int, log: EntryList, first: int, count: int, commit: int, number: int
) -> AppendEntries:
    """Some entries of a list. The reply repeats `number`, as its `read_round`."""
    return AppendEntries(
        term=term,
        sender=PEER,
        receiver=NODE,
        prev_log_index=first - 1,
        prev_log_term=log.term_at(first - 1),
        entries=log.run(first, first - 1 + count),
        leader_commit=commit,
        read_round=number,
    )


def install_snapshot(term: int, snapshot: Snapshot, number: int) -> InstallSnapshot:
    """The reply repeats `number`, as its `read_round`."""
    return InstallSnapshot(
        term=term, sender=PEER, receiver=NODE, snapshot=snapshot, read_round=number
    )


def acknowledgement(term: int, index: int, number: int) -> AppendReply:
    """The peer has the entries of node 1 up to an index."""
    return AppendReply(
        term=term,
        sender=PEER,
        receiver=NODE,
        success=True,
        match_index=index,
        read_round=number,
        prev_log_index=0,
        hint_index=0,
        hint_term=0,
    )


def vote(term: int, *, is_pre_vote: bool) -> VoteReply:
    """The peer votes for node 1."""
    return VoteReply(term=term, sender=PEER, receiver=NODE, vote_granted=True, pre_vote=is_pre_vote)
