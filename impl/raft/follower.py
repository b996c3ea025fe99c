"""What a follower stores and answers: AppendEntries (Figure 2) and InstallSnapshot (Figure 13).

`replication.py` has the leader's side.
"""

from ionian.impl.raft.log import entries_from
from ionian.impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot
from ionian.impl.raft.state import State


def handle_append_entries(node: State, m: AppendEntries) -> None:
    """Store entries that follow on this log, and reply (Figure 2, AppendEntries RPC).

    `Raft.step` has already adopted a later term.
    """
    term = node.current_term
    # Rule: ignore stale-term messages.
    # A deposed leader could overwrite entries that its successor has committed.
    if m.term < term:
        _refuse_earlier_term(node, m)
        return
    if node.leader != m.sender:
        # A candidate of this term has lost (section 5.2).
        node.become_follower(term, m.sender)
    log = node.log
    prev_log_index = m.prev_log_index
    entries = m.entries
    # Rule: AppendEntries consistency check.
    # Equal terms at one index mean equal logs up to it. So the reply can vouch for the whole log.
    follows_on = log.term(prev_log_index) == m.prev_log_term
    # A compacted entry has no term any more. But it is committed, so every leader has it too.
    if not follows_on and prev_log_index >= log.first_index() - 1:
        _refuse_with_hint(node, m)
        node.election_elapsed = 0
        return
    match_index = prev_log_index + len(entries.terms)
    if match_index > prev_log_index:
        # Only committed entries can be compacted. This test spares most calls to the storage.
        if entries.first_index <= node.commit_index:
            entries = entries_from(entries, log.first_index())
        log.store(entries)
    node.election_elapsed = 0
    if node.commit_index < m.leader_commit:
        # Rule: clamp the leader's commit index.
        # Beyond match_index, this log may still hold entries of a deposed leader.
        node.commit_to(min(m.leader_commit, match_index))
    # Rule: an acknowledgement waits for the write.
    # The leader counts this copy for a commit. The reply to a heartbeat waits too, because it
    # acknowledges earlier entries, which may still be in a write.
    node.send_after_write(_acknowledgement(node, m, match_index))


def _acknowledgement(
    node: State, m: AppendEntries | InstallSnapshot, match_index: int
) -> AppendReply:
    """The reply that this log agrees with the leader's up to an index."""
    # Keywords would be slower. The last three fields are only for a refusal.
    term = node.current_term
    success = True
    return AppendReply(term, node.id, m.sender, success, match_index, m.read_round, 0, 0, 0)


def _refuse_with_hint(node: State, m: AppendEntries) -> None:
    """Refuse entries that do not follow on this log, and say where the logs may agree."""
    hint_index = node.log.last_match_candidate(m.prev_log_index, m.prev_log_term)
    hint_term = node.log.term(hint_index) or 0
    _refuse(node, m.sender, m.read_round, m.prev_log_index, hint_index, hint_term)


def _refuse_earlier_term(node: State, m: AppendEntries | InstallSnapshot) -> None:
    """Tell the leader of an earlier term the present term, and nothing else."""
    # Rule: confirm no earlier term.
    # When the reply arrives, its receiver may lead the present term. If the reply repeated the
    # old request's round or index, it would then confirm a read, or lower next_index.
    _refuse(node, m.sender, read_round=0, prev_log_index=0, hint_index=0, hint_term=0)


def _refuse(
    node: State, leader: int, read_round: int, prev_log_index: int, hint_index: int, hint_term: int
) -> None:
    refusal = AppendReply(
        node.current_term,
        node.id,
        leader,
        success=False,
        match_index=0,
        read_round=read_round,
        prev_log_index=prev_log_index,
        hint_index=hint_index,
        hint_term=hint_term,
    )
    node.send_after_write(refusal)


def handle_install_snapshot(node: State, m: InstallSnapshot) -> None:
    """Restore a snapshot, unless the log already has its last entry (Figure 13).

    Figure 13 sends a snapshot in chunks. Here it is one message, which a transport may split.
    """
    if m.term < node.current_term:
        _refuse_earlier_term(node, m)
        return
    if node.leader != m.sender:
        node.become_follower(node.current_term, m.sender)
    snapshot = m.snapshot
    match_index = snapshot.last_index
    if match_index <= node.commit_index:
        # The snapshot is old, and would set the state machine back. All committed entries agree
        # with the leader's, so the reply can acknowledge them.
        match_index = node.commit_index
    elif node.log.term(match_index) == snapshot.last_term:
        # The log stays, because the node may have acknowledged entries after the snapshot.
        node.commit_to(match_index)
    else:
        node.log.restore(snapshot)
        node.commit_to(match_index)
        node.handed_index = match_index
        node.restored_index = match_index
    node.election_elapsed = 0
    node.send_after_write(_acknowledgement(node, m, match_index))
