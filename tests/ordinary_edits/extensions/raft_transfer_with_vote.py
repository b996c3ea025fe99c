"""Unsafe: in a leadership transfer, the target counts the TimeoutNow as the old leader's vote.

The old leader steps down but records no vote, so it can vote for another candidate in the next
term. Three nodes and two terms violate election_safety.
"""

from ionian import Recovery, Set, action, record, require
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.raft import Node, Raft, Role


@record
class TimeoutNow:
    term: Term
    leader: Node
    target: Node


class TransferWithVote(Raft, variant=True):
    timeout_nows: Set[TimeoutNow]

    recovery_check = Recovery(messages=("timeout_nows",), faults=("transfer",))

    def init(self) -> None:
        super().init()
        self.timeout_nows = Set()

    @action
    def transfer(self, n: Node, target: Node) -> None:
        require(self.role[n] == Role.LEADER)
        require(target != n)
        require(self.match_index[n, target] == self.log[n].last)
        self.timeout_nows |= {TimeoutNow(self.current_term[n], n, target)}
        self.step_down(n)

    @action
    def handle_timeout_now(self, n: Node, m: TimeoutNow) -> None:
        require(m in self.timeout_nows)
        require(m.target == n)
        require(m.term == self.current_term[n])
        super().timeout(n)
        self.votes_granted[n] |= {m.leader}
