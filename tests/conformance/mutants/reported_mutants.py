"""Bugs from public bug reports on other Rafts, and their variants, injected into `impl/raft`."""

import sys
from dataclasses import replace

from ionian.impl.raft import membership, reads
from ionian.impl.raft.configurations import Configurations
from ionian.impl.raft.messages import RequestVote
from ionian.impl.raft.quorum import Voters
from tests.conformance.mutants.injection import Replacement, seeing, setting


def _keeps_matches():
    earlier = {}

    def instead(become_leader, node):
        become_leader(node)
        for p in earlier.get(node, ()):
            if p.id in node.progress:
                node.progress[p.id].match_index = p.match_index
        earlier[node] = node.followers

    return instead


def _refusal_keeps_the_timer(handle, node, m):
    elapsed, leader = node.election_elapsed, node.leader
    handle(node, m)
    if leader == m.sender and not node.outbox_after_write[-1].success:
        node.election_elapsed = elapsed


def _restarts_if(condition):
    def instead(handle, node, m):
        if condition(node, m):
            node.reset_election_timer()
        return handle(node, m)

    return instead


def _takes_a_report_for_a_reply(reported, node, follower, delivered):
    p = node.progress.get(follower)
    if delivered and p is not None and p.flow.name == "SNAPSHOT":
        p.match_index = p.next_index - 1
    reported(node, follower, delivered)


BELIEFS_AND_TIMERS = (
    Replacement("match_index outlives the term", "election.become_leader", _keeps_matches()),
    Replacement(
        "a delivered snapshot counts as acknowledged",
        "replication.snapshot_reported",
        _takes_a_report_for_a_reply,
    ),
    Replacement(
        "a pre-vote for an earlier term counts",
        "election.handle_vote_reply",
        lambda f, node, m: f(node, replace(m, term=node.current_term + 1) if m.pre_vote else m),
    ),
    Replacement(
        "any reply confirms the latest round of reads",
        "replication.handle_append_reply",
        lambda f, node, m: f(node, replace(m, read_round=node.read_round) if m.success else m),
    ),
    Replacement(
        "a refusal keeps the election timer running",
        "follower.handle_append_entries",
        _refusal_keeps_the_timer,
    ),
    Replacement(
        "any vote request restarts the election timer",
        "election.handle_request_vote",
        _restarts_if(lambda node, m: node.leader is None),
    ),
    Replacement(
        "a refused candidate of a later term restarts the election timer",
        "core.Raft._meet_later_term",
        _restarts_if(lambda node, m: type(m) is RequestVote and not m.pre_vote and not node.leader),
    ),
    Replacement(
        "a former leader restarts the election timer",
        "follower._refuse_earlier_term",
        _restarts_if(lambda node, m: True),
    ),
)


def _promotes_the_next_at_once(proceed, node):
    """Learners become voters one by one, without a joint configuration, and without waiting."""
    members = node.members
    new = sorted({*members.next_voters} - {*members.voters})
    ready = node.commit_index >= node.term_start and membership.is_committed(node)
    if new[1:] and ready and membership.have_caught_up(node):
        for count in (1, 2):
            voters = tuple(sorted([*members.voters, *new[:count]]))
            membership._append(node, replace(members, voters=voters))
    else:
        proceed(node)


def _commits_alone(advance_commit, node):
    alone = node.log.configurations.at(node.commit_index).nodes == (node.id,)
    alone |= node.members.old_voters == (node.id,) and not membership.is_committed(node)
    if alone and node.read_lease is None and node.log.stable_index >= node.term_start:
        node.commit_to(node.log.stable_index)
        node.to_replicate = True
        reads.confirm_reads(node)
    advance_commit(node)


def _overlooks_snapshots(have_caught_up, node):
    """A learner counts only once it has acknowledged an entry after the snapshot that it got."""
    new = [
        p for p in node.followers if p.id in {*node.members.next_voters} - {*node.members.voters}
    ]
    by_snapshot = any(p.snapshot_term and p.match_index < node.log.first_index() for p in new)
    return have_caught_up(node) and not by_snapshot


def _asks_the_clock_at_ticks(tick, node):
    """The lease's end is noticed only at the next tick."""
    lease = node.read_lease
    if lease is not None:
        clock = getattr(lease._clock, "true", lease._clock)
        now = clock()

        def late():
            return now if sys._getframe(1).f_code.co_name == "covers_read" else clock()

        late.true, lease._clock = clock, late
    tick(node)


def _with_voters(function, node, voters, *arguments):
    configurations = node.log.configurations
    true, configurations.voters = configurations.voters, voters
    function(node, *arguments)
    configurations.voters = true


def _ignoring_old_voters(function, voters, *arguments):
    return function(Voters(voters._ids), *arguments)


MEMBERS_AND_LEASES = (
    Replacement(
        "a deleted configuration stays in use",
        "log.Log._truncate",
        seeing("configurations", lambda log, *_: Configurations(log.configurations.latest.voters)),
    ),
    Replacement(
        "a second learner is promoted before the first promotion is committed",
        "membership.proceed",
        _promotes_the_next_at_once,
        rule="one change at a time",
    ),
    Replacement(
        "the only voter commits alone, although an entry adds voters",
        "replication.advance_commit",
        _commits_alone,
    ),
    Replacement(
        "a learner that catches up by a snapshot waits for the next write",
        "membership.have_caught_up",
        _overlooks_snapshots,
    ),
    Replacement(
        "a timer checks the lease, not each read", "core.Raft.tick", _asks_the_clock_at_ticks
    ),
    Replacement(
        "a lease read asks only whether the node leads",
        "lease.Lease.covers_read",
        lambda f, lease: f(lease) or True,
        rule="read only within the lease",
    ),
    # --- Siblings
    Replacement(
        "old voters do not count for a commit",
        "quorum.Voters.reached_by_quorum",
        _ignoring_old_voters,
        rule="a joint configuration needs both majorities",
    ),
    Replacement(
        "old voters do not count in an election",
        "election.count_vote",
        lambda f, node, voter, granted: _with_voters(
            f, node, Voters(node.members.voters), voter, granted
        ),
    ),
    Replacement(
        "old voters do not count for a read",
        "reads.confirm_reads",
        lambda f, node: _with_voters(f, node, Voters(node.members.voters)),
    ),
    Replacement(
        "a snapshot has the latest configuration",
        "core.Raft.snapshot_data",
        lambda f, node, index, state: f(node, node.log.last_index, state),
    ),
    Replacement(
        "a learner stands for election",
        "membership.may_stand",
        lambda f, node: f(node) or node.id in node.members.learners,
    ),
    Replacement(
        "a removed voter never stands",
        "membership.may_stand",
        lambda f, node: node.id in node.voters.nodes,
    ),
    Replacement("a removed node disturbs the leader", "membership.is_outsider", lambda *_: False),
    Replacement("a removed leader never steps down", "membership.must_step_down", lambda *_: False),
    Replacement(
        "a new leader ignores drift",
        "lease.Lease.__init__",
        setting("wait", lambda lease, *_: lease.duration),
        rule="wait for old leases",
    ),
    Replacement(
        "a lease begins at the commit",
        "lease.Lease.commit",
        setting("end", lambda lease, _: lease._clock() + lease.duration),
    ),
)


def _restore_without_truncating(restore, configurations, snapshot):
    if snapshot.members is not None:
        restore(configurations, snapshot)


def _keeps_a_later_configuration(restore, configurations, snapshot):
    if snapshot.members is None or configurations.index <= snapshot.last_index:
        restore(configurations, snapshot)


def _sees_only_the_length(see, lease, last_index, last_term):
    if last_index != lease._last[0]:
        see(lease, last_index, last_term)


def _leaves_a_joint_configuration_at_once(proceed, node):
    members = node.members
    if members.old_voters and node.log.configurations.index < node.term_start:
        membership._append(node, replace(members, old_voters=()))
    else:
        proceed(node)


UNFINISHED_WORK = (
    Replacement(
        "a deleted configuration outlives a snapshot from before the first change",
        "configurations.Configurations.restore",
        _restore_without_truncating,
    ),
    Replacement(
        "a deleted configuration outlives a snapshot that ends before it",
        "configurations.Configurations.restore",
        _keeps_a_later_configuration,
    ),
    Replacement(
        "the wait for old leases overlooks a replaced last entry",
        "lease.Lease.see",
        _sees_only_the_length,
    ),
    Replacement(
        "a new leader leaves a joint configuration before it is committed",
        "membership.proceed",
        _leaves_a_joint_configuration_at_once,
    ),
)
"""Bugs in what a deposed leader leaves behind."""
