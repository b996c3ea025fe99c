"""The action `overlap`: an operation begins while others are under way.

A transfer, a membership change, a snapshot and a read each end within a few rounds of messages, so
two rarely meet by chance. Here one node lags, and all of them concern that node: it is the
successor, the member that changes, the receiver of the snapshot, and the reader. They stay open
while it hears nothing, or while only the messages that would end them are slow.
"""

from collections.abc import Callable
from random import Random

from ionian.conformance.oracles.liveness import leader_of
from ionian.conformance.raft.actions.situations import lose_all, snapshot_under_way
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.refinement.mapping import members_of
from ionian.conformance.scenarios.random_runs.leader_changes import ROUNDS
from ionian.impl.liveness_oracle.guarantee import decides
from ionian.impl.raft.messages import InstallSnapshot, ReadReply, TimeoutNow

_SLOW = (InstallSnapshot, ReadReply, TimeoutNow)


def overlap(c: RaftCluster, random: Random) -> None:
    """Begin two or more operations, in any order. Then they end, or the leader is cut off."""
    c.pass_time(c.ids, 1)
    leader = leader_of(c) or c.elect_among(c.ids)
    if c.role(leader) == "leader":
        _Overlap(c, leader, random).play()


class _Overlap:
    def __init__(self, cluster: RaftCluster, leader: int, random: Random) -> None:
        self._cluster, self._leader, self._random = cluster, leader, random
        voters = [n for n in members_of(cluster.hosts[leader]).voters if n != leader]
        others = voters if voters and random.random() < 0.7 else cluster.others(leader)
        self._lagging = random.choice(others)
        self._talking = random.choice([cluster.others(), cluster.others(self._lagging)])

    def play(self) -> None:
        c, random = self._cluster, self._random
        operations = [self._transfer, self._snapshot, self._read, self._change]
        # The longer an operation lasts, the more often it is the first.
        (first,) = random.choices(operations, [2, 4, 1, 4])
        operations.remove(first)
        if first == self._change:
            self._free_a_node()
        c.submit(self._leader)
        for begin in (first, *random.sample(operations, random.choice([1, 2, 2, 3]))):
            begin()
            c.talk(self._talking, random.choice([0, 0, 0, 1, 2, 4]), _SLOW)
        c.talk(self._talking, random.choice([0, ROUNDS, ROUNDS]), _SLOW)
        c.propose(self._leader)
        endings = [self._go_on, self._need_it, self._campaign, self._replace_leader]
        random.choices(endings, [2, 8 if first == self._snapshot else 3, 2, 1])[0]()
        c.report_losses()

    def _free_a_node(self) -> None:
        """Only a change that adds a voter has all stages."""
        c, leader = self._cluster, self._leader
        others = c.others(leader, self._lagging)
        is_full = len(members_of(c.hosts[leader]).voters) == len(c.ids)
        if is_full and others:
            c.change_members(leader, tuple(c.others(self._random.choice(others))))
            c.calm(6)

    # --- Operations

    def _transfer(self) -> None:
        self._cluster.transfer(self._leader, self._lagging)

    def _change(self) -> None:
        """The lagging node gains or loses its vote. Other nodes may, too."""
        c, random = self._cluster, self._random
        present = {*members_of(c.hosts[self._leader]).voters}
        voters = {n for n in c.ids if random.random() < 0.85}
        voters = voters - {self._lagging} | {self._lagging} - present
        learners = [n for n in c.ids if n not in voters and random.random() < 0.75]
        c.change_members(self._leader, tuple(sorted(voters)), tuple(learners))

    def _snapshot(self) -> None:
        snapshot_under_way(self._cluster, self._leader, self._lagging)

    def _read(self) -> None:
        c = self._cluster
        c.read(self._leader)
        c.submit_read(self._lagging)
        c.deliver_all(self._lagging, self._leader)

    # --- Endings

    def _go_on(self) -> None:
        for request in ("read", "propose"):
            self._cluster.calm(3)
            self._cluster.call([(request, self._leader)])

    def _campaign(self) -> None:
        """The lagging node times out, while the others hear their leader."""
        c = self._cluster
        c.pass_time(c.others(self._lagging), 1)
        c.campaign(self._lagging)
        c.round_trip(self._lagging, *c.others(self._lagging))
        self._go_on()

    def _replace_leader(self) -> None:
        c = self._cluster
        others = c.others(self._leader)
        c.talk([self._leader, self._lagging], self._random.randrange(3))
        c.replicate(c.elect_among(others, self._random.choice(others)), others, 4)
        if self._random.random() < 0.5:  # a snapshot then replaces what the old leader has begun
            c.call([("compact", n) for n in others])
            c.isolate(self._leader)
        c.pass_time(c.ids, 2)

    def _need_it(self) -> None:
        """For a timeout, the leader's quorum needs the lagging node. Then the leader hears nobody.

        It must still stay for a timeout. So no last event may make it forget whom it has heard.
        """
        c, leader, lagging = self._cluster, self._leader, self._lagging
        quorum = c.others()
        for n in c.others(leader, lagging):
            if decides(members_of(c.hosts[leader]), {*quorum} - {n}):
                quorum.remove(n)
        timeout = c.hosts[leader].config.election_ticks
        for _ in range(timeout + self._random.randrange(timeout)):
            c.tick(leader)
            c.talk(quorum, 2, _SLOW)
        last_events: list[Callable[[], object]] = [
            lambda: lose_all(c, leader, lagging),
            lambda: c.report(leader, lagging, delivered=True),
            lambda: c.carry([leader, lagging], lambda m: m.sender != leader),
            lambda: c.compact(leader),
            self._transfer,
            self._change,
            self._read,
        ]
        for event in self._random.sample(last_events, 3):
            event()
        c.pass_time([leader], timeout)
