"""Mutants that drop or starve a request, or that show only when operations overlap."""

from dataclasses import replace

from ionian.impl.raft.errors import NotLeader
from ionian.impl.raft.messages import ReadReply
from tests.conformance.mutants.injection import Replacement, keeping, seeing


def _answers_the_last_follower(confirm, node):
    known = len(node.outbox)
    confirm(node)
    del node.outbox[known:-1]


def _counts_only_the_latest_round(handle, node, m):
    handle(node, m if m.read_round == node.read_round else replace(m, read_round=0))


def _keeps_one_read_of_a_follower(begin, node, requester, context):
    if requester != node.id:
        node.reads = [read for read in node.reads if read[2] != requester]
    begin(node, requester, context)


def _drops_early_reads(begin, node, requester, context):
    if requester == node.id or node.commit_index >= node.term_start:
        begin(node, requester, context)


def _refuses_a_second_read(request, node, context):
    if any(type(m) is not ReadReply and hasattr(m, "context") for m in node.outbox):
        raise NotLeader(node.leader)
    request(node, context)


def _drops_while_changing(handle, node, m):
    if not node.changing:
        handle(node, m)


def _drops_beside_unwritten_entries(handle, node, m):
    if node.log.stable_index == node.log.last_index:
        handle(node, m)


def _waits_for_an_idle_log(proceed, node):
    if node.commit_index == node.log.last_index:
        proceed(node)


def _accepts_during_a_transfer(take, node, commands):
    seeing("transfer_target", lambda *_: None)(take, node, commands)


def _keeps_one_read(begin, reads, *arguments):
    reads._pending.clear()
    begin(reads, *arguments)


def _ages_quickly(tick, reads):
    for _ in range(reads._config.election_ticks):
        tick(reads)


def _drops_beside_a_queue(take_over, node, m):
    if node._leadership is None or not node._leadership.queue:
        take_over(node, m)


UNANSWERED = {
    Replacement(
        "only the last forwarded read of a round is answered",
        "reads.confirm_reads",
        _answers_the_last_follower,
    ): "has not answered it",
    Replacement(
        "only the latest round of reads counts",
        "replication.handle_append_reply",
        _counts_only_the_latest_round,
    ): "has not answered it",
    Replacement(
        "a follower's read replaces its last one", "reads._begin", _keeps_one_read_of_a_follower
    ): "has not answered it",
    Replacement(
        "a new leader drops forwarded reads", "reads._begin", _drops_early_reads
    ): "has not answered it",
    Replacement(
        "a new configuration drops the waiting reads",
        "reads.begin_again",
        lambda _, node: node.reads.clear(),
    ): "has not answered it",
    Replacement(
        "a follower refuses a second read", "reads.request_read", _refuses_a_second_read
    ): "refuses the read",
    Replacement(
        "forwarded commands are dropped during a change",
        "core.Raft._handle_proposal",
        _drops_while_changing,
    ): "not applied it",
    Replacement(
        "a writing leader drops forwarded commands",
        "core.Raft._handle_proposal",
        _drops_beside_unwritten_entries,
    ): "not applied it",
    Replacement(
        "a change waits for an idle log", "membership.proceed", _waits_for_an_idle_log
    ): "accepted a change",
    Replacement(
        "a leader accepts commands during a transfer",
        "core.Raft._append_as_leader",
        _accepts_during_a_transfer,
    ): "has not taken over",
    Replacement(
        "a read replaces the last one",
        "reads.QuorumReads.begin",
        _keeps_one_read,
        package="multi_paxos",
    ): "has not answered it",
    Replacement(
        "a read expires at the next tick",
        "reads.QuorumReads.tick",
        _ages_quickly,
        package="multi_paxos",
    ): "has not answered it",
    Replacement(
        "a leader with a queue drops forwarded commands",
        "node.Node._take_over",
        _drops_beside_a_queue,
        package="multi_paxos",
    ): "not applied it",
}
"""Each mutant, with a part of the reason in its report."""


def _ignores_the_transfer(proceed, node):
    seeing("transfer_target", lambda *_: None)(proceed, node)
    if node.transfer_target not in node.members.nodes:
        node.transfer_target = None


def _forgets_activity(function, node, *arguments):
    before = [(p, p.flow) for p in node.followers]
    function(node, *arguments)
    for p, flow in before:
        p.active &= p.flow is flow


def _tracks_afresh(track, node):
    track(node)
    for p in node.followers:
        p.active = False


def _sticks_only_as_a_follower(sticks, node, m):
    return (node.leader != node.id or m.pre_vote) and sticks(node, m)


def _leader_grants_pre_votes(sticks, node, m):
    return not (node.leader == node.id and m.pre_vote) and sticks(node, m)


def _stays_a_successor():
    successors = set()

    def instead(campaign, node, transfer):
        if transfer:
            successors.add(node)
        campaign(node, node in successors)

    return instead


OVERLAPS = {
    Replacement(
        "a transfer outlives the demotion of its target",
        "membership.proceed",
        _ignores_the_transfer,
    ): "is no voter",
    Replacement(
        "the report of a snapshot forgets that the follower was heard",
        "replication.snapshot_reported",
        _forgets_activity,
    ): "has heard a quorum",
    Replacement(
        "a new configuration forgets who was heard", "membership._track_followers", _tracks_afresh
    ): "has heard a quorum",
    Replacement(
        "a transfer is never given up", "transfer.transfer_tick", keeping("transfer_target")
    ): "became its successor",
}

SUPPORTED_CANDIDATES = {
    Replacement(
        "a leader does not stick to itself", "election.sticks_to_leader", _sticks_only_as_a_follower
    ): "leads, but takes the term",
    Replacement(
        "a leader grants pre-votes", "election.sticks_to_leader", _leader_grants_pre_votes
    ): "but grants",
    Replacement(
        "pre-votes ignore the leader without CheckQuorum",
        "election.sticks_to_leader",
        lambda sticks, node, m: node.config.check_quorum and sticks(node, m),
    ): "but grants",
    Replacement(
        "each election after a transfer is one", "election.campaign", _stays_a_successor()
    ): "has had no TimeoutNow",
    Replacement(
        "a leader promises to any candidate",
        "node.Node._sticks_to_leader",
        lambda sticks, node, m: node._leadership is None and sticks(node, m),
        package="multi_paxos",
    ): "leads, but promises",
    Replacement(
        "a promise ends the protection until the next tick",
        "node.Node._sticks_to_leader",
        lambda sticks, node, m: node._timer.has_ticked and sticks(node, m),
        package="multi_paxos",
    ): "but promises",
}
