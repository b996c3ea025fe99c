"""Correct: a follower sends its committed entries to other followers, to take load off the leader.

It is safe: the entries are committed, so whatever conflicts with them can never be. The receiver
adopts the sender's term, so each leader that it can still follow has them. The leader's replication
is unchanged, so Raft still recovers.

The proof may be lost: entries now come from a node that has not led.
"""

from ionian import Recovery, Set, Window, action, record, require
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.raft import AppendEntries, Node, Raft, Role


@record
class CatchUp:
    term: Term
    entries: Window[Index, Entry]


class PeerCatchUp(Raft, variant=True):
    catch_ups: Set[CatchUp]

    recovery_check = Recovery(messages=("catch_ups",))

    def init(self) -> None:
        super().init()
        self.catch_ups = Set()

    @action
    def offer_entries(self, n: Node) -> None:
        require(self.role[n] == Role.FOLLOWER)
        require(self.commit_index[n] > 0)
        entries = self.log[n].window(Index(0), self.commit_index[n])
        self.catch_ups |= {CatchUp(self.current_term[n], entries)}

    @action
    def handle_catch_up(self, n: Node, m: CatchUp) -> None:
        require(m in self.catch_ups)
        require(m.term >= self.current_term[n])
        self.observe_term(n, m.term)
        require(self.role[n] == Role.FOLLOWER)
        self.store(n, AppendEntries(m.term, n, Index(0), Term(0), m.entries, m.entries.last))
