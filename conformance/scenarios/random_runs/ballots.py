"""For Single-Decree Paxos: a series of ballots that end while some of their work is pending.

Code that forgets to reset something fails only if two things meet: work is pending, and an event
ends it. Single random events rarely do that before a value is chosen, and afterwards few mistakes
matter. So each round here draws both halves. Replies arrive one by one, and only as many acceptors
are asked as necessary, because a spare reply would make a miscounted quorum a real one.
"""

from enum import Enum, auto
from random import Random

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.impl.paxos import Accept, Phase, Prepare, Proposer

_ATTEMPTS = 3
"""A proposer that is refused on its way gets this many ballots."""


class Goal(Enum):
    """How far a ballot gets."""

    SOME_PROMISES = auto()
    SOME_VOTES = auto()
    CHOICE = auto()


_UNFINISHED = (Goal.SOME_PROMISES, Goal.SOME_VOTES, Goal.SOME_VOTES)


class InterruptedBallots:
    """Makes the events. It demands nothing, so it suits any change of the core."""

    def __init__(self, cluster: ScriptedCluster, random: Random) -> None:
        self._c = cluster
        self._random = random
        self._config = cluster.hosts[cluster.ids[0]].config
        self._delay = random.choice([0, 0.1, 0.3])
        """The probability that a write or a reply is left for later."""

    def play(self) -> None:
        """Interrupt some ballots, and then let the last proposer finish."""
        random = self._random
        n = random.choice(self._config.proposers)
        for _ in range(random.choice([1, 2, 3, 6])):
            if random.random() < 0.3:
                n = random.choice(self._config.proposers)
            self._lead(n, random.choice(_UNFINISHED))
            random.choice([self._outbid, self._outbid, self._restart])(n)
            if random.random() < 0.4:
                for a in self._shuffled_acceptors():
                    self._c.deliver_all(a, n)
        self._lead(n, Goal.CHOICE)

    # --- Pending work

    def _lead(self, n: int, goal: Goal) -> None:
        for _ in range(_ATTEMPTS):
            self._begin_ballot(n)
            self._collect(n, Phase.PREPARING, stops_short=goal is Goal.SOME_PROMISES)
            if goal is not Goal.SOME_PROMISES:
                self._collect(n, Phase.ACCEPTING, stops_short=goal is Goal.SOME_VOTES)
            if self._proposer(n).phase is not Phase.BACKING_OFF:
                return

    def _begin_ballot(self, n: int) -> None:
        c = self._c
        c.tick_until(n, lambda: self._proposer(n).phase is not Phase.BACKING_OFF)
        phase = self._proposer(n).phase
        if phase in (Phase.PREPARING, Phase.ACCEPTING):
            return
        # A host that knows the chosen value would answer its client without a ballot.
        if phase is not Phase.IDLE or c.hosts[n].node.chosen is not None:
            c.reboot(n)
        c.propose(n, b"" if self._random.random() < 0.1 else None)

    def _collect(self, n: int, phase: Phase, *, stops_short: bool) -> None:
        """Ask one acceptor after the other, until the phase ends or one more would be a quorum."""
        config = self._config
        is_first = phase is Phase.PREPARING
        is_quorum = config.is_phase_1_quorum if is_first else config.is_phase_2_quorum
        asked: set[int] = set()
        order = self._order_in(phase)
        if is_first and self._random.random() < 0.4:
            self._ask(n, order[-1], is_reply_late=True)
        for a in order:
            asked.add(a)
            if self._proposer(n).phase is not phase or (stops_short and is_quorum(asked)):
                return
            self._deliver_late_messages(n)
            self._ask(n, a)
            if stops_short and self._random.random() < 0.3:
                return

    def _order_in(self, phase: Phase) -> list[int]:
        """Different values compete only as long as phase 1 can miss the votes so far.

        So phase 1 often begins with the acceptors that have not voted, and phase 2 with the others.
        """
        order = self._shuffled_acceptors()
        if self._random.random() < 0.6:
            voters = {a for a in order if self._c.hosts[a].disk.storage.acceptor.max_vote}
            order.sort(key=voters.__contains__, reverse=phase is Phase.ACCEPTING)
        return order

    def _ask(self, n: int, a: int, *, is_reply_late: bool = False) -> None:
        """The proposer's latest request reaches an acceptor. Mostly, the reply arrives at once."""
        c = self._c
        c.finish(n)
        c.work(n)
        requests = [at for at, m in enumerate(c.links[n, a]) if isinstance(m, Prepare | Accept)]
        if not requests:
            return
        c.deliver(n, a, requests[-1], again=True)  # the copy can be refused later
        older = len(c.links[a, n])
        for step in (c.finish, c.begin, c.finish):
            if self._random.random() < self._delay / 2:
                return
            step(a)
        for _ in c.links[a, n][older:]:
            if not is_reply_late and self._random.random() >= self._delay:
                c.deliver(a, n, older)

    def _deliver_late_messages(self, n: int) -> None:
        """Any messages that have waited may arrive, most of them at this proposer."""
        c = self._c
        random = self._random
        while random.random() < 0.2 + self._delay:
            receiver = random.choice([n, random.choice(c.ids)])
            if senders := [sender for sender in c.ids if c.links[sender, receiver]]:
                sender = random.choice(senders)
                position = random.randrange(len(c.links[sender, receiver]))
                c.deliver(sender, receiver, position, again=random.random() < 0.3)

    def _leave_unwritten(self, n: int) -> None:
        """Often, a node gets a tick and all waiting requests, and finishes no write for them."""
        c = self._c
        if self._random.random() < 0.5:
            c.tick(n)
            c.carry(c.ids, lambda m: m.receiver != n or not isinstance(m, Prepare | Accept))
            if self._random.random() < 0.5:
                c.begin(n)

    # --- What ends it

    def _outbid(self, n: int) -> None:
        """Another proposer leads a higher ballot, and an acceptor then refuses this one."""
        rivals = [other for other in self._config.proposers if other != n]
        if not rivals:
            self._restart(n)
            return
        self._lead(
            self._random.choice(rivals), self._random.choice([*_UNFINISHED * 3, Goal.CHOICE])
        )
        ballot = self._proposer(n).ballot
        for a in self._shuffled_acceptors():
            promised = self._c.hosts[a].disk.storage.acceptor.max_bal
            if ballot and promised and promised > ballot:
                self._ask(n, a, is_reply_late=True)
                self._leave_unwritten(n)
                self._c.deliver_all(a, n)
                if self._random.random() < 0.7:
                    return

    def _restart(self, n: int) -> None:
        """The proposer or some other nodes restart, perhaps in the middle of a write."""
        random = self._random
        for node in random.choice([[n], random.choices(self._c.ids, k=2)]):
            self._leave_unwritten(node)
            self._c.reboot(node, random.randrange(3))

    def _proposer(self, n: int) -> Proposer:
        proposer: Proposer = self._c.hosts[n].node.proposer
        return proposer

    def _shuffled_acceptors(self) -> list[int]:
        acceptors = [*self._config.acceptors]
        self._random.shuffle(acceptors)
        return acceptors
