"""Correct: a follower whose log is too short says where it ends, and the leader backs off in one
step.

It is safe: the hint only lowers next_index, and never to an acknowledged entry. The consistency
check still decides. A leader can send from any such index, so Raft still recovers.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.raft import AppendEntries, Node, Raft, Role


@record
class LogEnd:
    term: Term
    follower: Node
    last: Index


class ShortLogHint(Raft, variant=True):
    log_ends: Set[LogEnd]

    recovery_check = Recovery(messages=("log_ends",))

    def init(self) -> None:
        super().init()
        self.log_ends = Set()

    @action
    def handle_append_entries(self, n: Node, m: AppendEntries) -> None:
        super().handle_append_entries(n, m)
        if m.term == self.current_term[n] and self.log[n].last < m.prev_log_index:
            self.log_ends |= {LogEnd(m.term, n, self.log[n].last)}

    @action
    def handle_log_end(self, n: Node, m: LogEnd) -> None:
        require(m in self.log_ends)
        require(m.follower != n)
        require(self.role[n] == Role.LEADER)
        require(m.term == self.current_term[n])
        wanted = min(self.next_index[n, m.follower], m.last + 1)
        self.next_index[n, m.follower] = max(wanted, self.match_index[n, m.follower] + 1)
