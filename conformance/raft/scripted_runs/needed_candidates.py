"""Scripted runs after which only one node can win an election, and that node is not a voter.

It has the newest log, so it refuses its vote, and the others need that vote. If it does not start
an election, a connected quorum stays leaderless. `spec/raft_family/candidates.py` has the rules.
"""

from collections.abc import Callable, Sequence
from functools import partial

from ionian.conformance.oracles.liveness import World
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.conformance.scenarios.scenario_settings import with_settings
from ionian.impl.raft import Members

_ROUNDS = 40
"""One entry of a change takes a few rounds. A leader that is only slow gets many more."""
_changing = partial(with_settings, election_ticks=4, pre_vote=False, check_quorum=False)


def _append_alone(
    c: RaftCluster, followers: Sequence[int], is_it: Callable[[Members], bool]
) -> None:
    """n1 leads a change until it has written some configuration. No other node gets that entry."""
    for _ in range(_ROUNDS):
        c.pass_time([1], 1)
        if is_it(members_of(c.hosts[1])):
            break
        c.answer(1, *followers)
    c.reboot(1)
    c.isolate(1)


def _demand_service(c: RaftCluster, *down: int) -> None:
    c.recover(World(down=down, in_flight_lost=True, brief=True, same_members=True))


def _n1_leaves(c: RaftCluster, is_last_written: Callable[[Members], bool]) -> None:
    c.elect(1)
    c.pass_time((1, 2), 2)
    c.change_members(1, (2,))
    _append_alone(c, [2], is_last_written)
    _demand_service(c)


@_changing(spares=1)
def only_an_old_voter_can_win(c: RaftCluster) -> None:
    """One of two voters leaves. It restarts while it alone holds the joint configuration."""
    _n1_leaves(c, lambda members: not members.is_settled)


@_changing(spares=1)
def only_a_removed_voter_can_win(c: RaftCluster) -> None:
    """The same, but it alone holds the configuration without it (dissertation, figure 4.6)."""
    _n1_leaves(c, lambda members: members.is_settled)


def _n4_gets_ahead(c: RaftCluster, is_cancelled: bool) -> None:
    """n1 alone holds the joint configuration that adds n4. Only n4 hears of its successor n2."""
    c.elect(1)
    c.pass_time((1, 2, 3), 2)
    c.change_members(1, (1, 2, 3, 4))
    c.pass_time((1, 2, 3), 3)
    _append_alone(c, [2, 3, 4], lambda members: bool(members.old_voters))
    c.campaign(2)
    c.round_trip(2, 3)
    if is_cancelled:
        c.change_members(2, (1, 2, 3))
    for _ in range(3):  # an acknowledgement would let n2 continue with the change
        c.tick(2)
        c.tell(2, 4)
    _demand_service(c, 2)


@_changing(spares=2)
def only_a_next_voter_can_win(c: RaftCluster) -> None:
    """A new voter is still catching up, but a former leader already needs its vote."""
    _n4_gets_ahead(c, is_cancelled=False)


@_changing(spares=2)
def only_a_cancelled_voter_can_win(c: RaftCluster) -> None:
    """The same, but the new voter alone holds the entry that cancels its change."""
    _n4_gets_ahead(c, is_cancelled=True)


NEEDED_CANDIDATES = {
    3: (only_an_old_voter_can_win, only_a_removed_voter_can_win),
    5: (only_a_next_voter_can_win, only_a_cancelled_voter_can_win),
}
"""The runs, by the number of nodes."""
