"""The action `change_leader`: a leader is elected, leaves unfinished work behind, and is cut off.

Among single events, nearly every entry is committed, and a membership change is soon complete.
Here a leader's last entries reach few nodes or none. So logs and configurations diverge, former
leaders may not know that they are deposed, and the same nodes lead again before a lease has ended.
"""

from collections.abc import Sequence
from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster

ROUNDS = 12
"""Without faults, a membership change ends within this many rounds of messages."""
_LONGEST_LEASE = 12


class LeaderChanges:
    """The leader changes of one run."""

    def __init__(self, cluster: ScriptedCluster, random: Random) -> None:
        self._cluster, self._random = cluster, random
        self._requests = ["propose", *cluster.optional_events()]
        self._compacts = random.random() < 0.5 and "compact" in cluster.weights
        self._commit_rate = random.choice([0, 1, 1] if self._requests[1:] else [0, 0, 0, 0.3, 1])
        self._is_abrupt = self._commit_rate == 1 and random.random() < 0.7
        """Whether a leader's last requests reach no other node."""
        self._former: list[int] = []

    def change(self) -> None:
        """Cut the next leader off, if the nodes can elect one without its predecessor."""
        c, random = self._cluster, self._random
        group = c.others(*self._former[-1:])
        leader = self._elect(group, random.choice([*group, *self._former[-2:-1] * len(group)]))
        if leader is None:
            return
        if random.random() < self._commit_rate:
            self._commit(leader, group)
        # The last node is a spare one, if there is any.
        reached = random.choice([random.choice(c.others(leader)), c.others(leader)[-1]])
        if not self._former or random.random() < 0.85:
            self._request(leader, group, reached)
        if not self._is_abrupt:
            self._spread(leader, reached)
        c.begin(leader)
        for n in c.hosts:
            c.isolate(n)
        if random.random() < 0.4:
            c.reboot(leader, random.randrange(4))
        c.tick(leader)
        if not self._is_abrupt and random.random() < 0.3:
            c.pass_time([reached], 6)  # that node is the first to miss its leader
        self._former.append(leader)

    def _spread(self, leader: int, reached: int) -> None:
        """One node hears the leader, or each gets some of its messages, which leaves gaps."""
        c, random = self._cluster, self._random
        if random.random() < 0.4:
            c.tick(leader)
            c.talk([leader, reached], random.choice([0, 0, 2, 4]))
        else:
            c.carry(c.ids, lambda message: message.sender != leader or random.random() < 0.8)

    def _elect(self, group: list[int], favourite: int) -> int | None:
        """A leader of the group. If it is new, it has sent nothing yet."""
        c = self._cluster
        for ticking in [favourite, favourite, *group] * 12:
            for _ in range(2):
                if leaders := [n for n in group if c.role(n) == "leader"]:
                    return leaders[0]
                c.talk(group, 1)
            c.tick(ticking)
        return None

    def _commit(self, leader: int, group: list[int]) -> None:
        """The leader's entries or its snapshot may replace the work of its predecessor."""
        c, random = self._cluster, self._random
        waits = leader in self._former and "disturb_clock" in self._requests
        c.pass_time(group, _LONGEST_LEASE if waits else random.randint(1, 2))
        if self._compacts:
            c.call([("compact", n) for n in group])
        for n in self._former[-1:]:
            c.isolate(n)
        c.report_losses()
        c.pass_time(c.ids, random.randint(0, 3))

    def _request(self, leader: int, group: list[int], reached: int) -> None:
        c, random = self._cluster, self._random
        if "reconfigure" in self._requests and not self._former and random.random() < 0.6:
            c.call([("change_members", leader, tuple(c.hosts))])
            # Without one node, the change stays open, and the next request replaces it.
            c.talk(group if self._is_abrupt else c.others(reached), 8)
        for request in random.choices(self._requests, k=random.randint(1, 3)):
            c.call([(request, leader)])
            c.work(leader)
        for _ in range(0 if self._is_abrupt else random.choice([0, 0, 1, 2])):
            reach_next_stage(c, leader, group)


def reach_next_stage(c: ScriptedCluster, leader: int, group: Sequence[int]) -> None:
    """A group talks, until the leader has written the next configuration. No other node has it."""
    before = c.stage(leader)
    for _ in range(ROUNDS):
        if before is None or c.stage(leader) != before:
            return
        c.talk(group, 1)
        c.work(leader)
