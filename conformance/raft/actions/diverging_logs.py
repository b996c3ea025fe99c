"""The action `diverge_logs`: logs diverge, as in Figure 8 of the paper, while a disk is slow.

Leaders follow each other, and former ones return. Their entries reach few nodes, so logs differ in
several terms, and sometimes by thousands of entries. One node hears all of these leaders, but none
hears it. Each of its writes outlasts some of them, so entries are replaced while they are written.
Between two writes it may compact, and within the next one it may crash.
"""

from random import Random

from ionian.conformance.oracles.liveness import bare_majority
from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.scenarios.random_runs.actions import Action, Player

_ELECTIONS = 3
"""A candidate may need one election to learn the term, and one to get past a former leader."""
_BURSTS = {4: 15, 40: 2, 500: 2, 2_000: 1}
"""The most commands that arrive together in a run, and how often each size is drawn."""
_ROOM = 100
"""A burst has at most one command per this many bytes of a batch, to need few messages."""


class DivergingLogs:
    """Generates the events of one such action."""

    def __init__(self, cluster: RaftCluster, random: Random) -> None:
        self._cluster = cluster
        self._random = random
        self._player = Player(cluster)
        self._slow = random.choice(cluster.ids)
        self._rivals = cluster.others(self._slow)
        self._majority = len(cluster.hosts) // 2 + 1
        self._config = cluster.hosts[self._slow].config
        (burst,) = random.choices([*_BURSTS], [*_BURSTS.values()])
        self._burst = min(burst, max(min(_BURSTS), self._config.max_batch_bytes // _ROOM))
        self._former: list[int] = []

    def play(self) -> None:
        """Make one or two slow writes. Sometimes a bare majority must then serve a client."""
        c, random = self._cluster, self._random
        for _ in range(random.choice([1, 1, 2])):
            self._slow_write()
        c.work(self._slow)
        c.isolate(self._slow)
        if random.random() < 0.05:
            c.recover(bare_majority(random, c))

    def _slow_write(self) -> None:
        """The write begins under one leader, and ends under a later one."""
        c, random, slow = self._cluster, self._random, self._slow
        c.work(slow)
        self._lead_one_term(commits=random.random() < 0.6)
        c.begin(slow)
        if random.random() < 0.6:
            self._lead_one_term(commits=random.random() < 0.15)
        self._lead_one_term(commits=random.random() < 0.7)
        c.finish(slow)
        if random.random() < 0.5:
            c.compact(slow, random.choice([0, 0, 0, 1]))
        c.begin(slow)
        if random.random() < 0.5:
            c.reboot(slow, random.randint(1, 3))

    # --- Elections

    def _elect(self) -> int | None:
        """A node that can win campaigns. Before it, one that must lose may try."""
        random = self._random
        hopeless = [n for n in self._former if not self._can_win(n)]
        if hopeless and self._campaign(candidate := random.choice(hopeless), 2):
            return candidate
        able = [n for n in self._rivals if self._can_win(n)]
        others = [n for n in able if [n] != self._former[-1:]] or able
        returning = [n for n in others if n in self._former]
        candidate = random.choice(returning if returning and random.random() < 0.7 else others)
        return candidate if self._campaign(candidate, _ELECTIONS) else None

    def _can_win(self, candidate: int) -> bool:
        ends = {}
        for n in self._rivals:
            storage = self._cluster.hosts[n].disk.storage
            ends[n] = storage.term(storage.last_index()), storage.last_index()
        return sum(end <= ends[candidate] for end in ends.values()) >= self._majority

    def _campaign(self, candidate: int, elections: int) -> bool:
        """Only votes travel. Returns whether the candidate leads."""
        c = self._cluster
        rivals = self._rivals
        positions = {n: position for position, n in enumerate(c.ids, 1)}
        for _ in range(elections):
            voters = tuple(map(positions.__getitem__, self._random.sample(rivals, len(rivals))))
            self._player.play(Action("elect", positions[candidate], voters, len(voters), hops=0))
            if c.role(candidate) == "leader":
                return True
            if not self._config.pre_vote and not self._config.check_quorum:
                if not self._can_win(candidate):
                    break
                continue
            for n in self._rivals:  # they have heard a leader; a restart is quicker than a wait
                c.reboot(n)
        return False

    # --- Leaders

    def _lead_one_term(self, commits: bool) -> None:
        """A new leader commits some entries or none, and leaves others behind. Then it restarts."""
        c, random = self._cluster, self._random
        leader = self._elect()
        if leader is None:
            return
        # Former leaders come last, so their logs stay apart for longest.
        others = [n for n in self._rivals if n != leader]
        others.sort(key=lambda n: (n in self._former, random.random()))
        self._former.append(leader)
        if commits:
            self._commit(leader, others[: self._majority - 1])
        if random.random() < 0.8:
            c.propose_batch(leader, random.randint(1, self._burst))
        c.work(leader)
        if random.random() < 0.15:
            c.talk([leader, random.choice(others)], 2)
        self._tell_the_slow_node(leader)
        c.isolate(leader)
        c.report_losses()
        c.reboot(leader)

    def _commit(self, leader: int, followers: list[int]) -> None:
        """A bare majority commits the leader's log. The leader may compact any part of it."""
        c, random = self._cluster, self._random
        host = c.hosts[leader]
        if random.random() < 0.5:
            c.propose_batch(leader, random.randint(1, min(_BURSTS)))
        for _ in range(8):
            c.talk([leader, *followers], 1)
            if host.applied_index == host.disk.storage.last_index():
                break
        if host.can_compact() and random.random() < 0.6:
            most = host.applied_index - host.disk.storage.first_index()
            c.compact(leader, random.randint(0, most))

    def _tell_the_slow_node(self, leader: int) -> None:
        """It gets what the leader has sent. Mostly, it is also offered the whole log."""
        c, random, slow = self._cluster, self._random, self._slow
        if random.random() < 0.2:
            c.offer_any(leader, slow)
        if random.random() < 0.9:
            c.work(leader)
            c.offer_snapshot(leader, slow)
            c.offer(leader, slow, 1, c.hosts[leader].disk.storage.last_index())
        c.deliver_all(leader, slow)
