"""Fast Paxos (Lamport, 2006), in which ballot 0 is fast."""

from ionian import Quorum, Scope, Set, action, is_quorum, require
from ionian.spec.paxos import Accept, Accepted, Acceptor, Ballot, Paxos, Promise, Proposal, Value


class Fast(Quorum[Acceptor]):
    pass


class FastPaxos(Paxos, variant=True):
    default_scope = Scope(acceptor=4, ballot=2, value=2)
    meeting_quorums = ((Acceptor, Fast, Fast),)
    dropped_refinements = ("voting",)

    @action
    def propose_directly(self, v: Value) -> None:
        self.accepts |= {Accept(Ballot(0), v)}

    @action
    def phase_1a(self, b: Ballot) -> None:
        require(b > 0)
        super().phase_1a(b)

    @action
    def phase_2b(self, a: Acceptor, m: Accept) -> None:
        require(m.ballot > 0 or self.max_vote[a] is None)
        super().phase_2b(a, m)

    def may_be_chosen_fast(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        vote = Proposal(Ballot(0), v)
        voters = Set({a for a in Acceptor if a not in q or Promise(a, b, vote) in self.promises})
        return is_quorum(voters, Fast)

    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        reports = Set({m for m in self.promises if self.reports(m, b, q)})
        if any(m.highest_vote is not None and m.highest_vote.ballot > 0 for m in reports):
            return super().safe_by_reports(b, v, q)
        return self.may_be_chosen_fast(b, v, q) or not any(
            self.may_be_chosen_fast(b, w, q) for w in Value
        )

    def chosen_in(self, b: Ballot, v: Value) -> bool:
        voters = Set({a for a in Acceptor if Accepted(a, b, v) in self.accepteds})
        return is_quorum(voters, Fast) if b == 0 else super().chosen_in(b, v)
