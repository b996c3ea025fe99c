"""Short runs in which one leader follows another, and each leaves unfinished work behind.

In longer runs, nearly every entry is committed, and a change of members is soon complete. Here a
leader's last requests reach few nodes or none. Its successor's entries or snapshot replace them,
and the same nodes lead again before a lease has ended.
"""

from __future__ import annotations

from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.conformance.scenarios.situations import elect_among, pass_time, reboot, rest, tell

IMPATIENT = {"election_ticks": 3, "heartbeat_ticks": 1}
"""The settings of these runs."""
_LEADERS = 4
"""The number of leaders that a run deposes."""
_LONGEST_LEASE = 12


class Successions:
    """Makes the events of one such run."""

    def __init__(self, cluster: ScriptedCluster, random: Random) -> None:
        self._cluster = cluster
        self._random = random
        self._requests = ["propose", *cluster.optional_events()]
        self._compacts = random.random() < 0.5 and hasattr(cluster, "compact")

    def play(self) -> None:
        """Depose leaders, until enough have gone or the others cannot elect one."""
        c = self._cluster
        leader = elect_among(c, rest(c))
        c.calm(2)
        if "reconfigure" in self._requests and self._random.random() < 0.5:
            c.call([("change_members", leader, tuple(c.hosts))])  # so snapshots hold members
            c.calm(8)
        former = None
        for _ in range(_LEADERS):
            self._leave_work(leader)
            others = rest(c, leader)
            comes_back = former in others and self._random.random() < 0.5
            wanted = former if comes_back else self._random.choice(others)
            successor = elect_among(c, others, wanted)
            if c.role(successor) != "leader":
                return
            if successor == former and "disturb_clock" in self._requests:
                pass_time(c, others, _LONGEST_LEASE)  # its first commit shows how long it waits
            self._go_on(successor, others)
            self._return(leader)
            former, leader = leader, successor

    def _leave_work(self, leader: int) -> None:
        """Requests arrive at the leader, and some followers hear of them. Then it is cut off."""
        c, random = self._cluster, self._random
        requests = random.choices(self._requests, k=random.choice([1, 2, 3]))
        c.call([(name, leader) for name in requests])
        c.work(leader)
        others = rest(c, leader)
        for follower in random.sample(others, random.choice([0, 0, 1, len(others) // 2])):
            tell(c, leader, follower)
        c.isolate(leader)
        if random.random() < 0.5:
            reboot(c, leader)
        c.tick(leader)

    def _go_on(self, leader: int, group: list[int]) -> None:
        """The new leader commits little or nothing."""
        c, random = self._cluster, self._random
        if random.random() < 0.3:
            c.call([(random.choice(self._requests), leader)])
        pass_time(c, group, random.randint(0, 2))
        if self._compacts:
            c.call([("compact", n) for n in group])

    def _return(self, former: int) -> None:
        """The former leader hears the others again, but nothing that they have sent so far."""
        c = self._cluster
        c.isolate(former)
        c.report_losses()
        pass_time(c, rest(c), self._random.randint(0, 3))
