"""Bugs in `impl/raft` and `impl/host`, for the rules that no other mutant breaks."""

from ionian.impl.raft import Entries, HardState, Members, Role, election, membership, reads
from tests.conformance.mutants.injection import Replacement, seeing


def _counts_a_sent_entry(advance_commit, node):
    """An entry counts as written once a Ready holds it."""
    stable, node.log.offset = node.log.offset, max(node.log.offset, node.log.unchanged + 1)
    held = {p.id: p.match_index for p in node.followers} | {node.id: node.log.stable_index}
    node.log.offset = stable
    index = node.voters.reached_by_quorum(held)
    if node.read_lease is None and node.log.term(index) == node.current_term:
        node.commit_to(index)
    advance_commit(node)


def _changes_within_a_joint(proceed, node):
    members = node.members
    if members.old_voters and members.learners and membership.is_committed(node):
        voters = tuple(sorted({*members.voters, *members.learners}))
        membership._append(node, Members(voters, members.voters))
    else:
        proceed(node)


def _skips_the_joint(append, node, members):
    append(
        node, Members(members.voters, learners=members.learners) if members.old_voters else members
    )


def _reads_at_the_last_applied(answer, node, requester, context, read_index):
    answer(node, requester, context, min(read_index, max(node.handed_index, node.term_start)))


def _leases_from_the_election(begin, node, requester, context):
    lease = node.read_lease
    if lease is not None and node.commit_index < node.term_start:
        reads._answer(node, requester, context, node.commit_index)
    else:
        begin(node, requester, context)


def _counts_its_vote_at_once(campaign, node, transfer):
    campaign(node, transfer)
    if node.role is Role.CANDIDATE:
        election.count_vote(node, node.id, granted=True)


def _writes_the_hard_state_last(begin_write, host):
    messages = begin_write(host)
    host.disk.unsynced.sort(key=lambda write: type(write) is HardState)
    return messages


def _does_not_sync(kind):
    def instead(finish_write, host):
        late = [write for write in host.disk.unsynced if type(write) is kind]
        host.disk.unsynced = [write for write in host.disk.unsynced if type(write) is not kind]
        messages = finish_write(host)
        host.disk.unsynced += late
        return messages

    return instead


def _compacts_all_that_is_written(compact, host, index, state=None):
    last = host.disk.storage.last_index()
    seeing("applied_index", lambda *_: last)(compact, host, last, state)


BREAKING_RULES = (
    Replacement(
        "a leader counts an entry that it is still writing",
        "replication.advance_commit",
        _counts_a_sent_entry,
        rule="leader counts what it has written",
    ),
    Replacement(
        "a joint configuration is followed by another one",
        "membership.proceed",
        _changes_within_a_joint,
        rule="end the joint configuration first",
    ),
    Replacement(
        "all voters change in one entry",
        "membership._append",
        _skips_the_joint,
        rule="a simple change concerns one voter",
    ),
    Replacement(
        "a read waits only for what the leader has applied",
        "reads._answer",
        _reads_at_the_last_applied,
        rule="read at the commit index or later",
    ),
    Replacement(
        "a lease begins with the election",
        "reads._begin",
        _leases_from_the_election,
        rule="a lease needs an entry of the term",
    ),
    Replacement(
        "a candidate counts its own vote before the write",
        "election.campaign",
        _counts_its_vote_at_once,
        rule="a leader's term is on disk",
    ),
    Replacement(
        "the hard state is written after the entries",
        "raft_host.RaftHost.begin_write",
        _writes_the_hard_state_last,
        package="host",
        rule="the hard state is written first",
    ),
    Replacement(
        "the hard state is synced with the next write",
        "raft_host.RaftHost.finish_write",
        _does_not_sync(HardState),
        package="host",
        rule="a write ends with the hard state on disk",
    ),
    Replacement(
        "entries are synced with the next write",
        "raft_host.RaftHost.finish_write",
        _does_not_sync(Entries),
        package="host",
        rule="a write ends with the log on disk",
    ),
    Replacement(
        "a snapshot covers all written entries",
        "raft_host.RaftHost.compact",
        _compacts_all_that_is_written,
        package="host",
        rule="a snapshot is of entries handed out",
    ),
)
