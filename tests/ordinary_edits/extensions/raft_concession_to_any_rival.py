"""Unsafe: to end a split vote, a candidate withdraws and gives its votes to any rival of the same
term.

Nobody has compared the rival's log with those of these voters, so it can win without a committed
entry. Three nodes, two terms and one entry violate leader_completeness.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft import Node, Raft, RequestVote, Role


@record
class Concession:
    term: Term
    rival: Node
    votes: Set[Node]


class ConcedingToAnyone(Raft, variant=True):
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
        self.concessions |= {Concession(m.term, m.candidate, self.votes_granted[n])}
        self.step_down(n)

    @action
    def handle_concession(self, n: Node, m: Concession) -> None:
        require(m in self.concessions)
        require(m.rival == n)
        require(self.role[n] == Role.CANDIDATE)
        require(m.term == self.current_term[n])
        self.votes_granted[n] |= m.votes
