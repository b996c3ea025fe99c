"""The action `interrupt_changes`: a node crashes at some stage of a membership change.

A stage lasts only one round of messages, so a crash at a random moment nearly always misses it.
"""

from random import Random

from ionian.conformance.oracles.liveness import World, leader_of
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.conformance.scenarios.random_runs.leader_changes import ROUNDS, reach_next_stage
from ionian.impl.liveness_oracle.membership_changes import draw_members

_CHANGES = 3


def interrupt_changes(c: RaftCluster, random: Random) -> None:
    """Ask for some changes, and interrupt each. Raises Stuck if the cluster does not recover."""
    for _ in range(_CHANGES):
        leader = leader_of(c)
        if leader is None:
            return
        goal = draw_members(random, c.ids, members_of(c.hosts[leader]))
        c.change_members(leader, goal.voters, goal.learners)
        c.work(leader)
        for _ in range(random.choice([0, 1, 1, 2])):
            reach_next_stage(c, leader, c.ids)
        victim = random.choice([leader, random.choice(goal.nodes)])
        c.crash(victim)
        c.isolate(victim)
        if victim != leader:
            c.talk(c.others(victim), ROUNDS)
        # The node comes back, and the leader goes if the others can do without it.
        down = () if victim == leader else (leader,)
        c.recover(World(down=down, in_flight_lost=True, brief=True, same_members=True))
