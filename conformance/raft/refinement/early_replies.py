"""Tells a message that leaves too early from one that only leaves earlier than in the spec.

The spec sees a follower's events when their write has finished, and so has no step for a reply
before that. If the disk lacks what the reply reports, a crash makes the reply false: that is
unsafe. If it lacks nothing, as often after a heartbeat, only a promise is broken. The run must then
continue, because the same bug may lose data later. So the steps for such a reply are taken ahead of
the rest of its Ready, as far as they leave the spec's disk alone.
"""

from collections.abc import Sequence
from itertools import takewhile

from ionian.conformance.oracles.checks import promise
from ionian.conformance.oracles.violation import EarlyMessage, Unwritten
from ionian.conformance.raft.refinement.mapping import NodeState, View
from ionian.conformance.raft.refinement.steps import NodeEvent, RaftSearch
from ionian.impl.raft import Ready, messages
from ionian.spec.raft import AppendEntries

REPLIES_WAIT = promise(
    "replies-wait",
    "A reply waits for its Ready's write, even if the disk has all that it reports. "
    "The proof of the code relies on that.",
)
_WAITING = (messages.AppendReply, messages.VoteReply, messages.RequestVote)


def unexplained(search: RaftSearch, sent: Sequence[messages.Message]) -> list[messages.Message]:
    """The messages that report something on the disk, and that the spec has not sent."""
    waiting = ((m, search.translation.translate(m)) for m in sent if type(m) in _WAITING)
    return [m for m, found in waiting if found and found[1] not in search.run.peek(found[0])]


def count_without_writes(s: NodeState, batch: Sequence[NodeEvent]) -> int:
    """How many events at the start of a Ready have nothing to write."""

    def writes_nothing(e: NodeEvent) -> bool:
        may_restore = e.changed and type(e.message) is messages.InstallSnapshot
        return _stored_part(e.view) == _stored_part(s.view) and not may_restore

    return len([*takewhile(writes_nothing, batch)])


def _stored_part(view: View) -> tuple[int | None, ...]:
    return view.current_term, view.voted_for, view.last_index, view.last_term


def acknowledge_written(
    search: RaftSearch, s: NodeState, batch: Sequence[NodeEvent], sent: Sequence[messages.Message]
) -> None:
    """Let the spec answer each AppendEntries whose term and entries the disk has already."""
    run = search.run
    log = run.peek("log", s.node)
    for e in batch:
        found = type(e.message) is messages.AppendEntries and search.translation.translate(
            e.message
        )
        m = found[1] if found else None
        if isinstance(m, AppendEntries) and m.term == run.peek("current_term", s.node):
            if tuple(log[m.prev_log_index : m.entries.last]) == tuple(m.entries.entries):
                run.take("handle_append_entries", s.node, m)
            search.acknowledge_commit(s, e, sent)
    search.acknowledge(s, sent)


def worst_of(early: Sequence[messages.Message], s: NodeState, ready: Ready) -> EarlyMessage:
    """The first message for which the disk lacks something, else the first one."""
    found = [_compared_with_disk(m, s, ready) for m in early]
    return next((each for each in found if each.lacks is not None), found[0])


def _compared_with_disk(m: messages.Message, s: NodeState, ready: Ready) -> EarlyMessage:
    storage = s.host.disk.storage
    stored, first = storage.hard_state(), storage.last_index() + 1
    if type(m) is not messages.AppendReply:
        candidate = m.receiver if type(m) is messages.VoteReply else m.sender
        if (stored.current_term, stored.voted_for) == (m.term, candidate):
            return EarlyMessage(m)
        return EarlyMessage(m, Unwritten.VOTE, f"its vote for n{candidate} in term {m.term}")
    if ready.snapshot is not None and ready.snapshot.last_index <= m.match_index:
        what = f"the snapshot up to entry {ready.snapshot.last_index}"
        return EarlyMessage(m, Unwritten.ENTRIES, what)
    if ready.entries is not None:
        first = min(first, ready.entries.first_index)
    if first <= m.match_index:
        what = f"entry {first}" if first == m.match_index else f"entries {first} to {m.match_index}"
        return EarlyMessage(m, Unwritten.ENTRIES, what)
    if stored.current_term < m.term:
        return EarlyMessage(m, Unwritten.TERM, f"term {m.term}")
    return EarlyMessage(m)
