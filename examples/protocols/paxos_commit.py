"""Two-phase commit over Paxos: a silent participant blocks nobody.

Source: Gray and Lamport, "Consensus on transaction commit", 2006. An acceptor does not vote below
its promise, so its earlier votes represent its phase 1b message. A real system has three acceptors
or more: try `--acceptors 3`.
"""

from ionian import Map, Option, Ordered, Protocol, Quorum, Scope, Sort
from ionian import action, eventually, in_force, invariant, is_quorum, may_end, require


class Participant(Sort):
    """A resource manager. Each has an instance of Paxos, which chooses whether it is prepared."""


class Acceptor(Sort):
    """An acceptor of all instances."""


class Ballot(Ordered):
    """Ballot 0 belongs to the participant, all others to leaders that take over."""


class PaxosCommit(Protocol):
    """The transaction commits if every instance chooses "prepared", and aborts otherwise."""

    default_scope = Scope(participant=2, acceptor=2, ballot=2)
    weakly_fair = ("promise", "take_over", "accept", "learn(p)")  # a participant need not vote

    proposal: Map[tuple[Participant, Ballot], Option[bool]]  # True: prepared
    promised: Map[tuple[Participant, Acceptor], Ballot]
    accepted_by: Map[tuple[Participant, Ballot], set[Acceptor]]
    committed: set[Participant]
    aborted: set[Participant]

    def init(self) -> None:
        self.proposal = {(p, b): None for p in Participant for b in Ballot}
        self.promised = {(p, a): 0 for p in Participant for a in Acceptor}
        self.accepted_by = {(p, b): set() for p in Participant for b in Ballot}
        self.committed = set()
        self.aborted = set()

    @action("{p} {'is prepared' if prepared else 'aborts'}")
    def vote(self, p: Participant, prepared: bool) -> None:
        require(self.proposal[p, Ballot(0)] is None and p not in self.aborted)
        self.proposal[p, Ballot(0)] = prepared
        if not prepared:
            self.aborted.add(p)

    @action("{a} promises ballot {b} for {p}")
    def promise(self, a: Acceptor, p: Participant, b: Ballot) -> None:
        require(b > self.promised[p, a])
        self.promised[p, a] = b

    @action("ballot {b} proposes that {p} {'is prepared' if self.proposal[p, b] else 'aborts'}")
    def take_over(self, p: Participant, b: Ballot, q: Quorum[Acceptor]) -> None:
        require(b > 0 and self.proposal[p, b] is None and all(self.promised[p, a] >= b for a in q))
        voted = {c for c in Ballot if c < b and self.accepted_by[p, c] & q != set()}
        if voted != set() and in_force("adopt the highest vote"):
            self.proposal[p, b] = self.proposal[p, max(voted)]
        else:
            self.proposal[p, b] = False

    @action("{a} accepts ballot {b} for {p}")
    def accept(self, a: Acceptor, p: Participant, b: Ballot) -> None:
        require(self.proposal[p, b] is not None and a not in self.accepted_by[p, b])
        require(b >= self.promised[p, a], rule="keep the promise")
        self.promised[p, a] = max(b, self.promised[p, a])
        self.accepted_by[p, b].add(a)

    def chosen(self, p: Participant, prepared: bool) -> bool:
        return any(
            self.proposal[p, b] == prepared and is_quorum(self.accepted_by[p, b], Acceptor)
            for b in Ballot
        )

    @action("{p} {'commits' if commit else 'aborts'}")
    def learn(self, p: Participant, commit: bool) -> None:
        require(p not in self.committed | self.aborted)
        if commit:
            require(all(self.chosen(r, True) for r in Participant))
            self.committed.add(p)
        else:
            require(any(self.chosen(r, False) for r in Participant))
            self.aborted.add(p)

    @invariant
    def atomicity(self) -> bool:
        """No participant commits while another aborts."""
        return self.committed == set() or self.aborted == set()

    @eventually
    def all_decide(self, p: Participant) -> bool:
        """Every participant decides. The scope has a last ballot, so leaders stop competing."""
        return p in self.committed | self.aborted

    @may_end
    def decided(self) -> bool:
        return self.committed | self.aborted == set(Participant)
