"""The leader announces its commit index in a message of its own."""

from ionian import Set, action, record, require
from ionian.spec.raft import Index, Node, Raft, Role, Term


@record
class Notice:
    term: Term
    index: Index


class Edit(Raft, variant=True):
    notices: Set[Notice]

    def init(self) -> None:
        super().init()
        self.notices = Set()

    @action
    def announce(self, n: Node) -> None:
        require(self.role[n] == Role.LEADER)
        self.notices |= {Notice(self.current_term[n], self.commit_index[n])}

    @action
    def handle_notice(self, n: Node, m: Notice) -> None:
        require(m in self.notices)
        require(m.term == self.current_term[n])
        require(self.commit_index[n] < m.index and m.index <= self.log[n].last)
        require(self.log[n][m.index].term == m.term)
        self.commit_index[n] = m.index
