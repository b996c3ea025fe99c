"""Correct: a leader saves the term that it has won, and after a restart leads again without an
election.

It is safe: it resumes only while it is still in that term. The term has no other leader, so its log
is as it left it. It starts with fresh indices, like a new leader, so Raft still recovers.

The proof may be lost: no lemma is about the log of a former leader.
"""

from ionian import Map, action, require
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft import Node, Raft, Role


class ResumeLeadership(Raft, variant=True):
    won_term: Map[Node, Term]

    def init(self) -> None:
        super().init()
        self.won_term = Map({n: Term(0) for n in Node})

    @action
    def become_leader(self, n: Node) -> None:
        super().become_leader(n)
        self.won_term[n] = self.current_term[n]

    @action
    def resume_leadership(self, n: Node) -> None:
        require(self.role[n] == Role.FOLLOWER)
        require(self.won_term[n] > 0)
        require(self.won_term[n] == self.current_term[n])
        self.role[n] = Role.LEADER
        for p in Node:
            if p != n:
                self.next_index[n, p] = self.log[n].last + 1
