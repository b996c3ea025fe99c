"""Correct: a voter tells the candidate its last committed entry, and the candidate commits up to
it.

It is safe: the candidate must hold an entry of that index and term, so its log matches up to there.
It also adopts the voter's term, so no leader that lacks the entry can overwrite it. No step is
removed, so Raft still recovers.

The proof may be lost: no lemma says that the reported entry is committed. A repair restores it.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import Node, Raft, RequestVote


@record
class CommitHint:
    term: Term
    candidate: Node
    index: Index
    entry_term: Term


class CommitInVotes(Raft, variant=True):
    commit_hints: Set[CommitHint]

    recovery_check = Recovery(messages=("commit_hints",))

    def init(self) -> None:
        super().init()
        self.commit_hints = Set()

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        super().handle_request_vote(n, m)
        i = self.commit_index[n]
        if i > 0:
            hint = CommitHint(self.current_term[n], m.candidate, i, self.term_at(n, i))
            self.commit_hints |= {hint}

    @action
    def handle_commit_hint(self, n: Node, m: CommitHint) -> None:
        require(m in self.commit_hints)
        require(m.candidate == n)
        require(m.term >= self.current_term[n])
        self.observe_term(n, m.term)
        if m.index <= self.log[n].last and self.term_at(n, m.index) == m.entry_term:
            self.commit_index[n] = max(self.commit_index[n], m.index)
