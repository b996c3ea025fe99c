"""Correct: a promise reports only the ballot of the last vote, and the leader gets the value from a
voter.

It is safe: a ballot has one value, so any vote of the highest reported ballot has the right one.
The acceptor that has reported the ballot is such a voter, and the leader can read its vote at any
time. So Paxos still recovers.

The proof may be lost: no lemma is about the brief promises. A repair restores it.
"""

from ionian import Option, Quorum, Recovery, Set, action, record, require
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Accept, Paxos, Prepare


@record
class BriefPromise:
    acceptor: Acceptor
    ballot: Ballot
    voted_in: Option[Ballot]


class BriefPromises(Paxos, variant=True):
    briefs: Set[BriefPromise]

    recovery_check = Recovery(messages=("briefs",), durable=("accepteds",))

    def init(self) -> None:
        super().init()
        self.briefs = Set()

    @action
    def phase_1b(self, a: Acceptor, m: Prepare) -> None:
        require(m in self.prepares)
        require(self.below(self.max_bal[a], m.ballot))
        self.max_bal[a] = m.ballot
        vote = self.max_vote[a]
        self.briefs |= {BriefPromise(a, m.ballot, None if vote is None else vote.ballot)}

    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        require(all(m.ballot != b for m in self.accepts))
        require(all(any(m.acceptor == a and m.ballot == b for m in self.briefs) for a in q))
        is_free = all(m.voted_in is None for m in self.briefs if m.ballot == b and m.acceptor in q)
        adopts = any(x.value == v and self.is_highest(x.ballot, b, q) for x in self.accepteds)
        require(is_free or adopts)
        self.accepts |= {Accept(b, v)}

    def is_highest(self, c: Ballot, b: Ballot, q: Quorum[Acceptor]) -> bool:
        """Whether c is the highest ballot that q reports to ballot b."""
        return any(BriefPromise(a, b, c) in self.briefs for a in q) and all(
            self.at_most(m.voted_in, c) for m in self.briefs if m.ballot == b and m.acceptor in q
        )
