"""Leadership transfer (Ongaro's dissertation, section 3.10)."""

from ionian import Set, action, invariant, record, require
from ionian.spec.raft import Node, Raft, Role, Term


@record
class TimeoutNow:
    term: Term
    target: Node


class Transfer(Raft, variant=True):
    transfers: Set[TimeoutNow]

    def init(self) -> None:
        super().init()
        self.transfers = Set()

    @action
    def hand_over(self, n: Node, target: Node) -> None:
        require(self.role[n] == Role.LEADER and target != n)
        require(self.match_index[n, target] == self.log[n].last)
        self.transfers |= {TimeoutNow(self.current_term[n], target)}

    @action
    def handle_timeout_now(self, m: TimeoutNow) -> None:
        require(m in self.transfers)
        require(m.term == self.current_term[m.target])
        super().timeout(m.target)

    @invariant
    def only_leaders_hand_over(self) -> bool:
        return all(any(w.term == m.term for w in self.leaders) for m in self.transfers)
