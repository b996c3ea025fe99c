"""Correct: PreVote with messages: a node starts an election only if a quorum has said that it would
vote.

It is safe: this only delays elections. A node that is behind learns the later term from the
refusal. So the live node with the best log can always collect its pre-votes, and Raft still
recovers.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft import Node, Raft, RequestVote, Role, VoteReply


@record
class PreVote:
    term: Term
    voter: Node
    candidate: Node


class PreVoteMessages(Raft, variant=True):
    pre_vote_requests: Set[RequestVote]
    """Each has the sender's current term, and asks about the next one."""
    pre_votes: Set[PreVote]

    recovery_check = Recovery(messages=("pre_vote_requests", "pre_votes"))

    def init(self) -> None:
        super().init()
        self.pre_vote_requests = Set()
        self.pre_votes = Set()

    @action
    def ask_for_pre_votes(self, n: Node) -> None:
        require(self.role[n] != Role.LEADER)
        request = RequestVote(self.current_term[n], n, self.log[n].last, self.last_term(n))
        self.pre_vote_requests |= {request}

    @action
    def handle_pre_vote_request(self, n: Node, m: RequestVote) -> None:
        require(m in self.pre_vote_requests)
        require(m.candidate != n)
        if m.term < self.current_term[n]:
            self.vote_replies |= {VoteReply(self.current_term[n], n, m.candidate, False)}
        elif self.up_to_date(n, m):
            self.pre_votes |= {PreVote(m.term, n, m.candidate)}

    @action
    def timeout(self, n: Node) -> None:
        term = self.current_term[n]
        supporters = Set({p for p in Node if p == n or PreVote(term, p, n) in self.pre_votes})
        require(self.has_quorum(n, supporters))
        super().timeout(n)
