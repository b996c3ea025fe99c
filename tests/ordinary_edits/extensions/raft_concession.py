"""Correct: to end a split vote, a candidate withdraws and gives its votes to a rival of the same
term.

It is safe: it withdraws once and for the whole term, so each vote counts for at most one remaining
candidate. The rival's log is at least as up to date as its own, and hence as those of its voters. A
node that has withdrawn can time out again, so Raft still recovers.

The proof may be lost: a node now counts votes that were cast for another.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft import Node, Raft, RequestVote, Role


@record
class Concession:
    term: Term
    rival: Node
    votes: Set[Node]


class Conceding(Raft, variant=True):
    concessions: Set[Concession]

    recovery_check = Recovery(messages=("concessions",))

    def init(self) -> None:
        super().init()
        self.concessions = Set()

    @action
    def concede(self, n: Node, m: RequestVote) -> None:
        require(m in self.vote_requests)
        require(m.candidate != n)
        require(self.role[n] == Role.CANDIDATE)
        require(m.term == self.current_term[n])
        require(self.up_to_date(n, m))
        self.concessions |= {Concession(m.term, m.candidate, self.votes_granted[n])}
        self.step_down(n)

    @action
    def handle_concession(self, n: Node, m: Concession) -> None:
        require(m in self.concessions)
        require(m.rival == n)
        require(self.role[n] == Role.CANDIDATE)
        require(m.term == self.current_term[n])
        self.votes_granted[n] |= m.votes
