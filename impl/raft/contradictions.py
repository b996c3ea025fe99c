"""Refuses well-formed messages that contradict what the node knows. No correct node sends them.

The paper assumes that there are none. Here they raise an error before they have any effect, so that
a fault of one node does not spread. `checks.py` has the checks that need no state.
"""

from ionian.impl.raft.errors import LostLog, MessageError
from ionian.impl.raft.log import entries_from
from ionian.impl.raft.messages import AppendEntries, AppendReply, InstallSnapshot
from ionian.impl.raft.state import LEADER, State


def refuse_contradiction(node: State, m: AppendEntries | InstallSnapshot) -> None:
    """Reject a leader's message that violates a guarantee of Figure 3."""
    leader = node.leader
    if leader != m.sender and leader is not None and m.term == node.current_term:
        fault = f"node {m.sender} leads term {m.term}, but so does node {leader} (election safety)"
        raise MessageError(type(m).__name__, "sender", fault)
    if type(m) is AppendEntries and m.prev_log_index < node.commit_index:
        # A deposed leader may well differ from committed entries, so its messages pass here.
        timely = m.term >= node.current_term
        if timely:
            _refuse_uncommitting(node, m)
    elif type(m) is InstallSnapshot and m.term >= node.current_term:
        index = m.snapshot.last_index
        if index <= node.commit_index and node.log.term(index) not in (None, m.snapshot.last_term):
            fault = f"it differs at {index}, which is committed (leader completeness)"
            raise MessageError("InstallSnapshot", "snapshot", fault)


def _refuse_uncommitting(node: State, m: AppendEntries) -> None:
    """Reject an AppendEntries that differs from a committed entry."""
    log = node.log
    own_term = log.term(m.prev_log_index)
    if own_term not in (None, m.prev_log_term):
        fault = f"{m.prev_log_term} at {m.prev_log_index}, where term {own_term} is committed"
        raise MessageError("AppendEntries", "prev_log_term", fault)
    if not m.entries.terms:
        return
    conflict = log.conflict(entries_from(m.entries, log.first_index()))
    if conflict is not None and conflict <= node.commit_index:
        fault = f"they differ at {conflict}, which is committed (leader completeness)"
        raise MessageError("AppendEntries", "entries", fault)


def refuse_what_was_not_sent(node: State, m: AppendReply) -> None:
    """Reject a reply to a message that this leader never sent."""
    if node.role is LEADER and m.term == node.current_term:
        if m.match_index > node.log.last_index:
            fault = f"{m.match_index} was never sent; the log ends at {node.log.last_index}"
            raise MessageError("AppendReply", "match_index", fault)
        if m.read_round > node.read_round:
            fault = f"{m.read_round} was never sent; the last one is {node.read_round}"
            raise MessageError("AppendReply", "read_round", fault)
        if not m.success:
            _refuse_lost_log(node, m)


def _refuse_lost_log(node: State, m: AppendReply) -> None:
    """Report a follower that lacks an entry, if it was asked after it had acknowledged it."""
    p = node.progress.get(m.sender)
    if p is not None and p.has_lost(m.prev_log_index, m.read_round):
        raise LostLog(m.sender, m.prev_log_index)
