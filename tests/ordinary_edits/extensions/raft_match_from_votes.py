"""Correct: a voter reports the end of its log, so that the new leader need not probe for the match
index.

It is safe: the leader uses the report only if it has the same entry, so the logs match up to there.
For the rest of the term, only this leader changes the voter's log. So the leader never skips an
entry that the voter lacks, and Raft still recovers.

The proof may be lost: a match index now rests on no acknowledgement.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import Node, Raft, RequestVote, Role


@record
class VoterLog:
    term: Term
    voter: Node
    last_index: Index
    last_term: Term


class MatchFromVotes(Raft, variant=True):
    voter_logs: Set[VoterLog]

    recovery_check = Recovery(messages=("voter_logs",))

    def init(self) -> None:
        super().init()
        self.voter_logs = Set()

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        super().handle_request_vote(n, m)
        if self.grants_vote(n, m):
            self.voter_logs |= {VoterLog(m.term, n, self.log[n].last, self.last_term(n))}

    @action
    def use_voter_log(self, n: Node, m: VoterLog) -> None:
        require(m in self.voter_logs)
        require(m.voter != n)
        require(self.role[n] == Role.LEADER)
        require(m.term == self.current_term[n])
        require(self.match_index[n, m.voter] < m.last_index)
        require(m.last_index <= self.log[n].last)
        require(self.term_at(n, m.last_index) == m.last_term)
        self.match_index[n, m.voter] = m.last_index
        self.next_index[n, m.voter] = m.last_index + 1
