"""Scripted runs for `campaign`, `applied` and `max_inflight_bytes`. The checker has their rules."""

from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.scenario_settings import with_settings


@with_settings(spares=1)
def each_node_is_told_to_campaign(c: RaftCluster) -> None:
    """A voter wins at once. Then the leader, a follower and a non-member are told the same."""
    for n in (1, 1, 2, 3):
        c.campaign_now(n)
        c.calm(6)


@with_settings(spares=1)
def state_machines_survive_a_change(c: RaftCluster) -> None:
    """A node restarts with each stage of a change applied, with and without a snapshot."""
    c.campaign_now(1)
    c.calm(6)
    c.keep_state(2)
    c.change_members(1, (1, 2, 3))
    for number in range(8):
        c.propose(1)
        c.pass_time(c.ids, 1)
        if number == 3:
            c.compact(2, 2)
        c.reboot(2)


@with_settings(max_inflight_bytes=50)
def follower_answers_late(c: RaftCluster) -> None:
    """A leader has more commands than may be in flight, in its memory and then in its storage."""
    c.elect(1)
    c.calm(2)
    for _ in range(12):
        c.submit(1)
    c.calm(8)


OPERATOR_CALLS = (
    each_node_is_told_to_campaign,
    state_machines_survive_a_change,
    follower_answers_late,
)
"""The runs, for three nodes."""
