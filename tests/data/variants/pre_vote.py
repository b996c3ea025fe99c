"""Pre-Vote (Ongaro's dissertation, section 9.6)."""

from ionian import Map, Recovery, Set, Volatile, action, is_quorum, record, require
from ionian.spec.raft import Node, Raft, RequestVote, Role, Term


@record
class PreVote:
    term: Term
    voter: Node
    candidate: Node


class WithPreVote(Raft, variant=True):
    recovery_check = Recovery(messages=("polls", "pre_votes"))

    polls: Set[RequestVote]
    pre_votes: Set[PreVote]
    backers: Volatile[Map[Node, Set[Node]]]

    def init(self) -> None:
        super().init()
        self.polls = Set()
        self.pre_votes = Set()
        self.backers = Map({n: Set() for n in Node})

    @action
    def poll(self, n: Node) -> None:
        require(self.role[n] != Role.LEADER)
        self.polls |= {RequestVote(self.current_term[n], n, self.log[n].last, self.last_term(n))}

    @action
    def answer_poll(self, n: Node, m: RequestVote) -> None:
        require(m in self.polls)
        require(n != m.candidate and m.term >= self.current_term[n] and self.up_to_date(n, m))
        self.pre_votes |= {PreVote(m.term, n, m.candidate)}

    @action
    def learn_term(self, n: Node, m: RequestVote) -> None:
        """Without this step, a better log and a later term would refuse each other forever."""
        require(m in self.polls)
        require(m.term > self.current_term[n])
        self.observe_term(n, m.term)

    @action
    def count_pre_vote(self, n: Node, m: PreVote) -> None:
        require(m in self.pre_votes)
        require(m.candidate == n and m.term == self.current_term[n])
        self.backers[n] |= {m.voter}

    @action
    def timeout(self, n: Node) -> None:
        require(is_quorum(self.backers[n] | {n}, Node))
        self.backers[n] = Set()
        super().timeout(n)

    def step_down(self, n: Node) -> None:
        super().step_down(n)
        self.backers[n] = Set()
