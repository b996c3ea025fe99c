"""Runs that interrupt a node's pending work, and then give leftover state a chance to do harm.

A forgotten reset or a stale cache shows only if three things happen at one node, in this order:

1. **Something is pending**, such as votes, a read, or entries that are not written or committed.
2. **An event ends it**, such as a timeout, a later leader or a restart.
3. **The node uses that state again.** It campaigns or leads, and the old replies arrive.

Independent events rarely line up like this. So an *episode* draws each of the three parts for one
node, the *subject*. No part knows of the others, or of any bug. A step that is impossible in the
present state does nothing, and an episode demands nothing: the usual checks apply to its events.

`python -m benchmarks.pairs` counts the pairs of pending work and ending event that the runs reach.
"""

from collections.abc import Callable, Sequence
from random import Random
from typing import Any, NamedTuple

from ionian.conformance.oracles.liveness import leader_of
from ionian.conformance.scenarios.log_cluster import LogCluster

type Choices = dict[Callable[[], object], float]
"""Steps with their weights."""

_EPISODES = 3
"""The end of one episode often prepares the next, which saves an election."""
_ATTEMPTS = 3
"""A candidate may have to learn the present term, and its voters to forget their leader."""
_LATE_MESSAGES = 4
"""For each link."""


class _Late(NamedTuple):
    """A message that was held back, by its number in the history of its link."""

    sender: int
    receiver: int
    number: int


class PendingWork[C: LogCluster]:
    """The episodes of one run of a replicated log. Raft's subclass has further steps."""

    def __init__(self, cluster: C, random: Random) -> None:
        self.c = cluster
        self.random = random
        self.subject = random.choice(cluster.ids)
        self.others = cluster.others(self.subject)
        self.config = cluster.hosts[self.subject].config
        self.leader = self.subject
        """The node that gets the requests."""
        self.witness = self.others[0]
        """The only follower that hears of them. One of these two nodes is the subject."""
        self._late: list[_Late] = []

    @classmethod
    def draw_settings(cls, random: Random, drawn: dict[str, Any]) -> dict[str, Any]:
        """Elections take few events, and most runs have room for several requests."""
        limits = {name: value for name, value in drawn.items() if random.random() < 0.5}
        timers = {"election_ticks": 3, "heartbeat_ticks": 1}
        return limits | timers | {"check_quorum": random.random() < 0.5}

    def play(self) -> None:
        """Play all episodes."""
        for _ in range(_EPISODES):
            self.random.shuffle(self.others)
            self._one_of(self._beginnings())
            self._hold_messages()
            # An ending may leave new work pending, such as a snapshot or an election.
            for _ in range(self.random.choice([1, 1, 2])):
                self._one_of(self._endings())
            self._come_back()

    def _one_of(self, choices: Choices) -> None:
        self.random.choices([*choices], [*choices.values()])[0]()

    def _chance(self, probability: float) -> bool:
        return self.random.random() < probability

    # --- Something is pending

    def _beginnings(self) -> Choices:
        # With three nodes, a candidate has won as soon as it has another node's vote.
        candidates = 2 if len(self.c.ids) == 3 else 4
        return {self._as_leader: 5, self._as_follower: 3, self._as_candidate: candidates}

    def _as_leader(self) -> None:
        c = self.c
        self._establish(self.subject, self.others[0])
        self._prepare()
        if self._chance(0.25):
            self._elect_rival()  # the subject takes its requests without knowing that it is deposed
        self._make_requests()
        if self._chance(0.8):
            c.work(self.subject)
            if self._chance(0.7):
                c.receive(self.subject, self.witness)
            if self._chance(0.5 if len(c.ids) > 3 else 0.1):  # two of three would be a quorum
                c.deliver_all(self.witness, self.subject)
            self._one_of(self._requests())
        self._write_partly()

    def _as_follower(self) -> None:
        c = self.c
        leader = leader_of(c)
        self._establish(leader if leader in self.others else self.others[0], self.subject)
        self._prepare()
        self._make_requests()
        c.begin(self.leader)
        c.deliver_all(self.leader, self.subject)
        c.tick(self.subject)
        self._write_partly()
        if self._chance(0.8):
            c.reboot(self.leader)  # now only the subject has the last entries, so they can be lost

    def _as_candidate(self) -> None:
        """The voters answer, but too few of their answers arrive."""
        c = self.c
        self._one_of({self._settle: 1, self._as_follower: 1})
        self._hold_messages()
        self._forget_leader(self.others)
        self._time_out(self.subject)
        if c.role(self.subject) == "pre-candidate" and self._chance(0.3):
            c.round_trip(self.subject, *self.others)
        if self._chance(0.25):
            c.begin(self.subject)
            return
        for voter in self.others[: self.random.choice([0, len(c.ids), len(c.ids)])]:
            c.tell(self.subject, voter)
        for voter in self.others[: len(c.ids) // 2 - 1]:
            c.deliver_all(voter, self.subject)

    def _establish(self, leader: int, witness: int) -> None:
        self.leader = leader
        self.witness = witness
        self._settle()
        if self.c.role(leader) != "leader" and self._elect(leader, self.c.others(leader)):
            self._commit(leader, self.c.ids)

    def _settle(self) -> None:
        """End what the last episode has left open."""
        self.c.calm(2)

    def _prepare(self) -> None:
        """Begin the work that needs a quorum."""
        c = self.c
        if not self.config.check_quorum and self._chance(0.4):
            # The times that this leader notes are far ahead of the clock of its next ballot.
            self._tick(self.leader, timeouts=5)
            c.work(self.leader)
            c.mute(self.leader)
            self._commit(self.leader, c.ids)
        if self._chance(0.25):  # the witness falls behind, and says so
            c.replicate(self.leader, c.others(self.witness))
            c.isolate(self.witness)
            c.tick(self.leader)
            c.round_trip(self.leader, self.witness)

    def _requests(self) -> Choices:
        c = self.c
        return {
            lambda: c.propose_batch(self.leader, self.random.choice([1, 1, 2, 5])): 4,
            lambda: c.read(self.leader): 3,
            lambda: c.tick(self.leader): 1,
            lambda: self._forward(c.read): 1.5,
            lambda: self._forward(c.propose): 0.5,
        }

    def _make_requests(self) -> None:
        for _ in range(self.random.randint(2, 4)):
            self._one_of(self._requests())
            self._ask_for_ready(self.leader)

    def _forward(self, request: Callable[[int], object]) -> None:
        request(self.witness)
        self._ask_for_ready(self.witness)
        self.c.work(self.witness)
        self.c.deliver_all(self.witness, self.leader)

    def _ask_for_ready(self, n: int) -> None:
        """Only a Ready shows whether a node that claims to be idle has messages to send."""
        if n not in self.c.writing:
            self.c.begin_idle(n)
            self.c.finish(n)

    def _write_partly(self) -> None:
        """The subject's last changes stay in memory, are being written, or are on the disk."""
        for step in (self.c.begin, self.c.finish)[: self.random.choice([0, 0, 1, 1, 2])]:
            step(self.subject)

    def _hold_messages(self) -> None:
        """The messages to and from the subject will arrive late. All others are lost."""
        c = self.c
        self._late.clear()
        for link, waiting in c.links.items():
            if self.subject in link:
                # Some have arrived already, so they will be duplicates.
                numbers = range(len(c.history[link]))[-min(len(waiting) + 1, _LATE_MESSAGES) :]
                self._late += [_Late(*link, number) for number in numbers]
            c.cut(*link)

    # --- An event ends it

    def _endings(self) -> Choices:
        may_step_down = self.config.check_quorum and self.c.role(self.subject) == "leader"
        return {
            self._silence: 5 if may_step_down else 1.5,
            self._restart: 1,
            self._later_candidate: 2,
            self._later_leader: 5,
        }

    def _silence(self) -> None:
        self._tick(self.subject, timeouts=self.random.choice([1, 2, 2, 3]))

    def _tick(self, n: int, timeouts: int) -> None:
        for _ in range(timeouts * self.config.election_ticks):
            self.c.tick(n)

    def _restart(self) -> None:
        self.c.reboot(self.subject, self.random.randrange(3))

    def _later_candidate(self) -> None:
        """The subject learns of a later election, from a request or a refusal. Its log stays."""
        c = self.c
        rival = self._rival()
        self._elect(rival, c.others(self.subject, rival))
        if self._chance(0.7):
            c.deliver_all(rival, self.subject)
        c.reboot(rival)
        c.mute(rival)
        if c.role(self.subject) == "leader":
            c.tick(self.subject)
            c.round_trip(self.subject, rival)

    def _later_leader(self) -> None:
        """Any message of a later leader may be the first that the subject gets."""
        rival = self._elect_rival()
        waiting = self.c.links[rival, self.subject]
        if self._chance(0.6):
            self.c.carry([rival, self.subject], lambda m: not hasattr(m, "commands"))
        for _ in waiting[:_LATE_MESSAGES]:
            self.c.deliver(rival, self.subject, self.random.randrange(len(waiting)))

    def _rival(self) -> int:
        """If possible, a node that has not heard of the pending work."""
        return min(self.others, key=lambda n: (self.c.role(n) != "leader", n == self.witness))

    def _elect_rival(self) -> int:
        """The other nodes elect a leader and commit, without the subject."""
        rival = self._rival()
        if self._elect(rival, self.c.others(self.subject, rival)):
            self._commit(rival, self.others)
        return rival

    # --- The node uses its state again

    def _come_back(self) -> None:
        c = self.c
        c.finish(self.subject)
        self._deliver_late(0.15)
        c.report_losses()
        self._catch_up()
        if self.config.lease_ticks and self._chance(0.6):
            self._end_leases()
        if c.role(self.subject) != "leader":
            self._time_out(self.subject)
            self._deliver_late(0.4)
        # A leftover vote shows only if other voters answer first this time.
        if not self._elect(self.subject, self.others[::-1]):
            return
        self.leader = self.subject
        self.witness = self.random.choice(self.others)
        if self._chance(0.5):
            c.read(self.subject)
            c.propose(self.subject)
        c.work(self.subject)
        if not self.config.check_quorum and self._chance(0.25):  # it must repeat what is lost
            c.mute(self.subject)
            self._tick(self.subject, timeouts=3)
            c.work(self.subject)
        self._deliver_late(0.5)
        # A leftover vote or acknowledgement completes a quorum one reply too early.
        for n in self.random.sample(self.others, len(c.ids) // 2):
            c.round_trip(self.subject, n)
        if self.config.lease_ticks:
            c.read(self.subject)
            self._commit(self.subject, c.ids)
        self._make_requests()
        self._deliver_late(0.2)

    def _catch_up(self) -> None:
        for n in self.others:
            if self.c.role(n) == "leader" and self._needs_entries():
                self.c.cut(n, self.subject)
                self.c.tick(n)
                self.c.talk([n, self.subject], 5)

    def _needs_entries(self) -> bool:
        """Whether the subject catches up before its election. In Paxos, it need not."""
        return self.c.role(self.subject) == "leader" or self._chance(0.5)

    def _deliver_late(self, probability: float) -> None:
        if self._chance(probability):
            for late in self._late:
                if late.receiver == self.subject or self._chance(0.3):
                    self.c.redeliver(*late)
            self._ask_for_ready(self.subject)

    # --- Elections and commits in few events

    def _elect(self, n: int, voters: Sequence[int]) -> bool:
        """Returns whether the node leads. If it has just won, it has sent nothing as leader."""
        c = self.c
        for attempt in range(_ATTEMPTS):
            if c.role(n) == "leader":
                return True
            self._forget_leader(voters, surely=attempt == _ATTEMPTS - 1)
            if attempt or c.role(n) == "follower":
                self._time_out(n)
            for voter in [*voters, *voters]:  # pre-votes, and then votes
                if c.role(n) not in ("leader", "follower"):
                    c.round_trip(n, voter)
        return c.role(n) == "leader"

    def _forget_leader(self, voters: Sequence[int], surely: bool = False) -> None:
        """Voters may ignore a candidate while they know a leader. A restart takes fewest events."""
        if surely or self._voters_ignore_candidates():
            for n in voters:
                if n != self.subject and (surely or self.c.hosts[n].node.leader is not None):
                    self.c.reboot(n)

    def _voters_ignore_candidates(self) -> bool:
        return bool(self.config.check_quorum)

    def _time_out(self, n: int) -> None:
        c = self.c
        c.finish(n)
        c.work(n)
        if c.role(n) == "leader" and not self.config.check_quorum:
            c.reboot(n)
        for _ in range(4 * self.config.election_ticks):
            c.tick(n)
            if c.role(n) not in ("leader", "follower") and c.hosts[n].has_work():
                return

    def _end_leases(self) -> None:
        """The margin is for the drift and the error of the clocks."""
        self.c.call([("pause", 2 * self.config.lease_ticks + 4)])

    def _commit(self, leader: int, group: Sequence[int]) -> None:
        """A leader waits for old leases, and commits a command."""
        c = self.c
        if self.config.lease_ticks:
            self._end_leases()
            c.tick(leader)
        c.replicate(leader, group, 4)
