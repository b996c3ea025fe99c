"""Rare states of Raft. Each invariant denies one, so its counterexample leads there."""

from ionian.spec.language import invariant
from ionian.spec.raft import AppendEntries, Node, Raft, Role


class Goals(Raft):
    """Raft, with invariants that are false."""

    def has_replaced(self, n: Node, m: AppendEntries) -> bool:
        """Whether node n holds another entry where a request has one."""
        return any(
            i <= self.log[n].last and self.log[n][i] != m.entries[i] for i in m.entries.indices()
        )

    @invariant
    def leads_again_after_a_truncation(self) -> bool:
        """A node leads again, and has lost an entry that it sent in its earlier term."""
        return not any(
            self.role[m.leader] == Role.LEADER and self.has_replaced(m.leader, m)
            for m in self.append_requests
        )

    @invariant
    def leads_again_after_a_commit(self) -> bool:
        """A node leads again, and another one has committed in between."""
        return not any(
            self.role[x.node] == Role.LEADER
            and x.term < y.term
            and y.term < self.current_term[x.node]
            for x in self.leaders
            for y in self.leaders
            if x.node != y.node
            and any(self.commit_terms[i] == y.term for i in self.committed.indices())
        )

    @invariant
    def leads_again_after_a_restart(self) -> bool:
        """A node leads again, and has forgotten what it committed."""
        return not any(
            self.role[x.node] == Role.LEADER and self.commit_index[x.node] < i
            for x in self.leaders
            for i in self.committed.indices()
            if self.commit_terms[i] == x.term
        )

    @invariant
    def leads_while_another_commits(self) -> bool:
        """A node considers itself the leader, while a later one has committed."""
        return not any(
            self.role[n] == Role.LEADER and self.current_term[n] < self.commit_terms[i]
            for n in Node
            for i in self.committed.indices()
        )

    @invariant
    def commits_an_earlier_term(self) -> bool:
        """A leader commits an entry of an earlier term."""
        return not any(
            self.committed[i].term < self.commit_terms[i] for i in self.committed.indices()
        )
