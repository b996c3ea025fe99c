"""Bugs in `impl/raft` that show only in rare situations, or against a promise of `Config`."""

from dataclasses import replace

from ionian.impl.raft import Members, NotLeader, Overloaded, ReadState, Role, election, membership
from ionian.impl.raft.messages import LIMIT, AppendReply, VoteReply
from tests.conformance.mutants.injection import Replacement, seeing, setting


def _trusts_the_whole_write_if(condition):
    """`advance` does not notice that the log has changed during the write."""

    def instead(advance, node):
        if node._writing is not None and condition(node):
            node.log.unchanged = LIMIT
        advance(node)

    return instead


def _has_newer_snapshot(node):
    return node.log.snapshot not in (None, node._writing[3])


def _keeps_only_applied_entries(advance, node):
    if node._writing is not None and node.log.unchanged < node._writing[0]:
        node.log.unchanged = min(node.log.unchanged, node.handed_index)
    advance(node)


REPLACED_WRITES = (
    Replacement(
        "applied entries of a replaced write stay unstable",
        "core.Raft.advance",
        _trusts_the_whole_write_if(
            lambda node: not _has_newer_snapshot(node) and node.handed_index >= node.log.offset
        ),
    ),
    Replacement(
        "entries behind a newer snapshot count as written",
        "core.Raft.advance",
        _trusts_the_whole_write_if(_has_newer_snapshot),
    ),
    Replacement(
        "acknowledged entries of a replaced write are written again",
        "core.Raft.advance",
        _keeps_only_applied_entries,
        rule="a write leaves unchanged entries alone",
    ),
)


def _only_voter_keeps_reads(answer, node, requester, context, read_index):
    if node.voters.nodes == (node.id,):
        node.read_states.append(ReadState(context, read_index))
    else:
        answer(node, requester, context, read_index)


def _learner_drops(handle, node, *arguments):
    if node.id not in node.members.learners:
        handle(node, *arguments)


def _answers_the_first_voter(kind, is_refusal):
    def instead(send, node, m):
        others = [n for n in node.config.voters if n != node.id]
        send(node, replace(m, receiver=others[0]) if type(m) is kind and is_refusal(m) else m)

    return instead


def _longer_log_wins(by):
    return lambda f, log, index, term: index - log.last_index > by or f(log, index, term)


def _takes_present_members(snapshot_data, node, index, state):
    return snapshot_data(node, node.handed_index, state)


def _needs_work(ready, node):
    idle = not node.has_ready()
    found = ready(node)
    if idle:
        node.handed_index = max(node.handed_index - 1, node.log.first_index() - 1)
    return found


def _hands_over_before_it_refuses(transfer, node, target):
    if node.role is Role.LEADER and target in node.progress:
        node.transfer_target = target
    else:
        transfer(node, target)


def _tracer_takes_the_vote(count_vote, node, voter, granted):
    count_vote(node, voter, granted or node.tracer is not None)


RARE_CALLS = (
    Replacement("the only voter keeps a learner's read", "reads._answer", _only_voter_keeps_reads),
    Replacement(
        "a learner drops the answer to its read", "reads.handle_read_reply", _learner_drops
    ),
    Replacement(
        "a refused vote goes to the first voter",
        "state.State.send_after_write",
        _answers_the_first_voter(VoteReply, lambda m: not m.vote_granted),
    ),
    Replacement(
        "a former leader's refusal goes to the first voter",
        "state.State.send_after_write",
        _answers_the_first_voter(AppendReply, lambda m: not m.success and not m.prev_log_index),
    ),
    Replacement("a log that is longer by 200 wins", "log.Log.is_up_to_date", _longer_log_wins(200)),
    Replacement(
        "a snapshot of an earlier entry has the members of the last applied one",
        "core.Raft.snapshot_data",
        _takes_present_members,
    ),
    Replacement("a Ready without work repeats an entry", "core.Raft.ready", _needs_work),
    Replacement(
        "a leader hands over to a learner",
        "transfer.transfer_leadership",
        _hands_over_before_it_refuses,
    ),
    Replacement("with a tracer, every vote counts", "election.count_vote", _tracer_takes_the_vote),
)


def _demoted_candidate_has_no_vote(count_vote, node, voter, granted):
    if voter != node.id or voter not in node.members.learners or voter in node.members.voters:
        count_vote(node, voter, granted)


def _learner_has_no_vote(handle, node, m):
    if node.id not in node.members.nodes or node.id in node.voters.nodes:
        handle(node, m)


INTERRUPTED_CHANGES = (
    Replacement(
        "a demoted candidate skips its own vote",
        "election.count_vote",
        _demoted_candidate_has_no_vote,
    ),
    Replacement("a learner does not vote", "election.handle_request_vote", _learner_has_no_vote),
)
"""After scylladb #10618 and tikv/raft-rs #57."""


def _with(**changes):
    """The function sees other options."""

    def changed(node, *_, **__):
        config = node.config
        return replace(config, **{name: change(config) for name, change in changes.items()})

    return seeing("config", changed)


def _names_no_leader(propose_batch, node, commands):
    try:
        return propose_batch(node, commands)
    except NotLeader:
        raise NotLeader(None) from None


def _refuses_early(take, node, commands):
    if node.uncommitted_bytes + sum(map(len, commands)) > node.config.max_uncommitted_bytes:
        raise Overloaded(node.uncommitted_bytes, node.config.max_uncommitted_bytes)
    take(node, commands)


def _skips_a_waiting_follower(send_heartbeats, node):
    send_heartbeats(node)
    for p in node.followers:
        p.append_due = p.append_due and p.flow.name != "SNAPSHOT"


def _applies_all_at_once(entries, log, first, last, max_bytes, *guess):
    return entries(log, first, last, max_bytes if last == log.last_index else LIMIT, *guess)


def _forwards_in_parts(propose_batch, node, commands):
    if node.role is not Role.LEADER and sum(map(len, commands)) > node.config.max_batch_bytes:
        for command in commands[:-1]:
            propose_batch(node, [command])
        commands = commands[-1:]
    return propose_batch(node, commands)


def _takes_what_fits(handle, node, m):
    for command in m.commands:
        handle(node, replace(m, commands=[command]))


def _changes_fixed_members(change_members, node, voters, learners):
    if node.role is Role.LEADER and not node.config.dynamic_members:
        membership._append(node, Members(node.config.voters))
    else:
        change_members(node, voters, learners)


def _without_the_last(inflight_bytes, progress):
    return inflight_bytes(progress) - sum(progress.batch_sizes[-1:])


def _status_with(**changes):
    def instead(status, node):
        true = status(node)
        return replace(true, **{name: change(true) for name, change in changes.items()})

    return instead


def _sent_entries_match(status):
    return {n: replace(p, match_index=p.next_index - 1) for n, p in status.followers.items()}


def _starts_with(change):
    def instead(start, node, *arguments, applied=0):
        start(node, *arguments, applied=applied)
        if applied:
            change(node)

    return instead


def _repeats_an_entry(node):
    node.handed_index = max(node.handed_index - 1, node.log.first_index() - 1)


def _commits_the_log(node):
    node.commit_index = node.log.last_index


def _campaigns_anyway(campaign, node):
    if node.role is Role.LEADER:
        node.become_follower(node.current_term, None)
    campaign(node)


OPERATOR_CALLS = (
    Replacement("campaign does nothing", "core.Raft.campaign", lambda *_: None),
    Replacement(
        "campaign skips the pre-vote", "core.Raft.campaign", _with(pre_vote=lambda _: False)
    ),
    Replacement("a leader campaigns", "core.Raft.campaign", _campaigns_anyway),
    Replacement(
        "a non-member campaigns",
        "core.Raft.campaign",
        lambda _, node: node.role is Role.LEADER or election._ask_for_pre_votes(node),
    ),
    Replacement(
        "a start repeats an applied entry", "state.State.__init__", _starts_with(_repeats_an_entry)
    ),
    Replacement(
        "a start commits the whole log", "state.State.__init__", _starts_with(_commits_the_log)
    ),
    Replacement(
        "status has the latest members as applied",
        "core.Raft.status",
        _status_with(applied_members=lambda status: status.members),
    ),
    Replacement(
        "status counts sent entries as matched",
        "core.Raft.status",
        _status_with(followers=_sent_entries_match),
    ),
)
"""Bugs in `campaign`, `applied` and `status`."""
OPTIONS = {
    "election_ticks": [
        Replacement(
            "the election timeout is a tick too short",
            "state.State.reset_election_timer",
            setting("timeout", lambda node: node.timeout - 1),
        ),
    ],
    "heartbeat_ticks": [
        Replacement(
            "heartbeats come a tick late",
            "replication.send_heartbeats",
            setting("heartbeat_elapsed", lambda node: -1),
        ),
        Replacement(
            "a follower that waits for a snapshot gets no heartbeat",
            "replication.send_heartbeats",
            _skips_a_waiting_follower,
        ),
    ],
    "pre_vote": [
        Replacement(
            "pre_vote is always on", "election.on_election_timeout", _with(pre_vote=lambda _: True)
        ),
        Replacement(
            "pre_vote is always off",
            "election.on_election_timeout",
            _with(pre_vote=lambda _: False),
        ),
    ],
    "check_quorum": [
        Replacement(
            "check_quorum is always on",
            "core.Raft._leader_tick",
            _with(check_quorum=lambda _: True),
        ),
        Replacement(
            "a voter that hears its leader ignores only pre-votes",
            "election.sticks_to_leader",
            _with(check_quorum=lambda _: False),
        ),
    ],
    "max_batch_bytes": [
        Replacement(
            "a batch that ends within the log has no limit",
            "log.Log.entries",
            _applies_all_at_once,
        ),
        Replacement("a forwarded batch is split", "core.Raft.propose_batch", _forwards_in_parts),
        Replacement("a leader takes what fits", "core.Raft._handle_proposal", _takes_what_fits),
    ],
    "max_inflight": [
        Replacement(
            "the window has one batch more",
            "replication._stream",
            _with(max_inflight=lambda config: config.max_inflight + 1),
        ),
    ],
    "max_inflight_bytes": [
        Replacement(
            "the last batch does not count", "progress.Progress.inflight_bytes", _without_the_last
        ),
        Replacement("no batch counts", "progress.Progress.inflight_bytes", lambda *_: 0),
    ],
    "max_uncommitted_bytes": [
        Replacement(
            "forwarded commands have no limit",
            "core.Raft._handle_proposal",
            _with(max_uncommitted_bytes=lambda _: LIMIT),
        ),
        Replacement(
            "a single larger batch is refused", "core.Raft._append_as_leader", _refuses_early
        ),
        Replacement(
            "inherited entries make room", "core.Raft.ready", seeing("term_start", lambda _: 0)
        ),
    ],
    "forward_proposals": [
        Replacement(
            "a follower always forwards",
            "core.Raft.propose_batch",
            _with(forward_proposals=lambda _: True),
        ),
        Replacement("a refusal names no leader", "core.Raft.propose_batch", _names_no_leader),
    ],
    "dynamic_members": [
        Replacement("fixed members change", "membership.change_members", _changes_fixed_members),
    ],
    "lease_ticks": [
        Replacement("a lease is never used", "reads._has_lease", lambda *_: False),
    ],
    "max_drift": [
        Replacement(
            "only the own clock may drift",
            "lease.Lease.__init__",
            setting("wait", lambda _, config, __: config.lease_ticks * (1 + config.max_drift)),
        ),
    ],
}
"""For each option: bugs that break what its documentation promises."""
