"""Unsafe: a follower reports the length of its log unasked, and the leader takes it as the match
index.

The follower's entries may be those of a deposed leader, so the leader commits an entry that only it
holds. Three nodes, three terms and one entry show a violation.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import Node, Raft, Role


@record
class Report:
    term: Term
    follower: Node
    last: Index


class LengthReports(Raft, variant=True):
    reports: Set[Report]

    recovery_check = Recovery(messages=("reports",))

    def init(self) -> None:
        super().init()
        self.reports = Set()

    @action
    def send_report(self, n: Node) -> None:
        require(self.role[n] == Role.FOLLOWER)
        require(self.log[n].last > 0)
        self.reports |= {Report(self.current_term[n], n, self.log[n].last)}

    @action
    def handle_report(self, n: Node, m: Report) -> None:
        require(m in self.reports)
        require(m.follower != n)
        require(self.role[n] == Role.LEADER)
        require(m.term == self.current_term[n])
        require(m.last <= self.log[n].last)
        self.match_index[n, m.follower] = max(self.match_index[n, m.follower], m.last)
        self.next_index[n, m.follower] = max(self.next_index[n, m.follower], m.last + 1)
