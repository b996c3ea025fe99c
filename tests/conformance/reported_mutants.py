"""Mistakes from public bug reports on other Rafts, and their siblings, planted in `impl/raft`."""

from dataclasses import replace

from impl.raft.messages import RequestVote
from tests.conformance.planting import Replacement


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
        "replication.handle_append_entries",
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
        "replication._refuse_earlier_term",
        _restarts_if(lambda node, m: True),
    ),
)
