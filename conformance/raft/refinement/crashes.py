"""Finds the steps of the spec for a crash.

The first part of an unfinished disk write may have survived.
"""

from collections.abc import Sequence
from dataclasses import replace

from ionian.conformance.raft.refinement.mapping import (
    NodeState,
    last_index,
    log,
    snapshot_index,
)
from ionian.conformance.raft.refinement.reasons import Append
from ionian.conformance.raft.refinement.steps import NodeEvent, RaftSearch
from ionian.impl.raft import Entries, messages
from ionian.model_check.traces.ionian.initial_disks import common_length
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.raft import AppendEntries, Role


def count_finished(search: RaftSearch, s: NodeState, writing: Sequence[NodeEvent]) -> int:
    """How many events of an interrupted Ready came before the last own entry that is on disk.

    A write keeps its order, so these events count as if their write had finished. That includes
    those that changed no variable: a vote or an acknowledgement may have allowed the entry.
    """
    stored = (number for number, e in enumerate(writing) if _stored_part(search, s, e) is not None)
    return max(stored, default=0)


def explain_crash(search: RaftSearch, s: NodeState, writing: Sequence[NodeEvent]) -> None:
    """Take the steps that lead to the state on the disk of a crashed node.

    Args:
        search: takes the steps.
        s: the node; its view is still the one before the crash.
        writing: the events of the interrupted Ready, after those of `count_finished`.
    """
    run, n = search.run, s.node
    if writing and (own := _stored_part(search, s, writing[0])) is not None:
        search.explain(s, replace(writing[0], appended=own))
    _store_received(search, s, [e for e in writing if e.changed])
    # Only a leader can lose entries, so this must come before the later term that deposes it.
    if last_index(s) < len(run.peek("log", n)):
        search.take("lose_unwritten", n, Index(last_index(s)))
    hard_state = s.host.disk.storage.hard_state()
    vote = s.numbering.vote(hard_state.voted_for)
    if (run.peek("current_term", n), run.peek("voted_for", n)) != (hard_state.current_term, vote):
        if vote is None:
            search.take("adopt_term", n, Term(hard_state.current_term))
        else:
            search.take("vote_in_silence", n, Term(hard_state.current_term), vote)
    if run.peek("role", n) is not Role.FOLLOWER or run.peek("commit_index", n) > 0:
        search.take("restart", n)
    if run.peek("commit_index", n) < run.peek("snapshot_index", n):
        search.take("recall_snapshot", n)


def _stored_part(search: RaftSearch, s: NodeState, e: NodeEvent) -> Entries | None:
    """The part on disk of the entries that a leader appended in an event; None if it is empty."""
    if e.appended is None:
        return None
    first = e.appended.first_index
    stored = log(s, search.translation, first - s.origin.last_index)
    count = common_length(search.translation.entries(e.appended), stored)
    return Entries(first, e.appended.terms[:count], e.appended.commands[:count]) if count else None


def _store_received(search: RaftSearch, s: NodeState, writing: Sequence[NodeEvent]) -> None:
    """Store the entries and snapshots of other leaders that survived."""
    run, n = search.run, s.node
    mark, refused = run.mark(), len(search.refusals)
    found = log(s, search.translation)

    def is_stored() -> bool:
        in_spec = run.peek("snapshot_index", n), run.peek("log", n)
        return in_spec == (snapshot_index(s), list(found))

    if is_stored():
        return
    # One AppendEntries may overwrite the entries of another. So try which of them left their
    # entries: all as far as they agree, or the last ones.
    for whole in range(len(writing)):
        for number, e in enumerate(writing):
            _store(search, s, e, found, whole=number < whole)
        if is_stored():
            return
        run.back(mark)
        del search.refusals[refused:]


def _store(
    search: RaftSearch, s: NodeState, e: NodeEvent, found: tuple[Entry, ...], whole: bool
) -> None:
    """Store the part of one event that is on disk."""
    run, n = search.run, s.node
    m = e.message
    translated = search.translation.translate(m) if isinstance(m, Append) else None
    if translated is None:
        return
    append = translated[1]
    assert isinstance(append, AppendEntries)
    log = run.peek("log", n)
    if type(m) is messages.InstallSnapshot:
        if s.host.disk.storage.first_index() > m.snapshot.last_index > s.origin.last_index:
            search.take("restore_in_silence", n, append)
        return
    prev = int(append.prev_log_index)
    last = (
        append.entries.last
        if whole
        else Index(prev + common_length(append.entries.entries, found[prev:]))
    )
    if last > prev and not (last <= len(log) and log[last - 1] == append.entries[last]):
        search.take("store_in_silence", n, append, last)
