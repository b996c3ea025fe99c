"""Correct: a follower reports the length of its log unasked, which makes up for lost
acknowledgements.

It is safe: it reports only if its last entry is of the current term. Its whole log is then a prefix
of the leader's. No step is removed, and a report is true, so Raft still recovers.

The proof may be lost: no lemma says that a report is an acknowledgement. A repair restores it.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import Node, Raft, Role


@record
class Report:
    term: Term
    follower: Node
    last: Index


class ProgressReports(Raft, variant=True):
    reports: Set[Report]

    recovery_check = Recovery(messages=("reports",))

    def init(self) -> None:
        super().init()
        self.reports = Set()

    @action
    def send_report(self, n: Node) -> None:
        require(self.role[n] == Role.FOLLOWER)
        require(self.log[n].last > 0)
        require(self.last_term(n) == self.current_term[n])
        self.reports |= {Report(self.current_term[n], n, self.log[n].last)}

    @action
    def handle_report(self, n: Node, m: Report) -> None:
        require(m in self.reports)
        require(m.follower != n)
        require(self.role[n] == Role.LEADER)
        require(m.term == self.current_term[n])
        self.match_index[n, m.follower] = max(self.match_index[n, m.follower], m.last)
        self.next_index[n, m.follower] = max(self.next_index[n, m.follower], m.last + 1)
