"""Correct: a follower whose log ends in its current term may send that log to a peer.

Such a log is a prefix of the leader's, so the peer stores what the leader could have sent. All
steps of Raft remain.
"""

from ionian import action, require
from ionian.spec.raft import AppendEntries, Index, Node, Raft, Role, Term


class Relay(Raft, variant=True):
    @action
    def relay(self, n: Node) -> None:
        require(self.role[n] == Role.FOLLOWER)
        require(self.log[n].last > 0)
        require(self.last_term(n) == self.current_term[n])
        entries = self.log[n].window(Index(0), self.log[n].last)
        self.append_requests |= {
            AppendEntries(self.current_term[n], n, Index(0), Term(0), entries, self.commit_index[n])
        }
