"""Correct: a node that hears from the leader of its term, and has not voted, notes it as its vote.

That only refuses votes to candidates that have already lost. Later terms clear the vote as usual.
"""

from ionian import action, require
from ionian.spec.raft import AppendEntries, Node, Raft


class LoyalFollower(Raft, variant=True):
    @action
    def note_leader(self, n: Node, m: AppendEntries) -> None:
        require(m in self.append_requests)
        require(m.term == self.current_term[n])
        require(self.voted_for[n] is None)
        self.voted_for[n] = m.leader
