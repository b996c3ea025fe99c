"""The switch `pre_vote` of Raft: what a deployed Raft needs for liveness.

Ongaro, "Consensus: Bridging Theory and Practice" (2014), sections 9.6 and 6.4. With the switch off,
the class has exactly the states and steps of `raft.py`. With it on, there are two changes:

- **PreVote.** A node starts an election only if a quorum would vote for it. A pre-vote changes
  nothing at the voter, so the question and its answers are one step here.
- **The no-op entry.** A new leader appends an entry without waiting for a client. Otherwise it
  might never commit the entries of earlier terms (section 5.4.2 of the paper).

Each step is also one of `deployed_raft.py`: a `timeout`, an `adopt_term` or a `client_request`.
`ionian prove raft --liveness` shows what they are for.
"""

from ionian.spec.abstract.replicated_log import Entry, Value
from ionian.spec.language import Set, Switch, action, in_force, require
from ionian.spec.raft import Node, Raft, Role


class RaftWithPreVote(Raft, variant=True):
    """Raft, with PreVote and a new leader's no-op entry if the scope has `pre_vote=1`."""

    pre_vote: Switch
    """PreVote, and a new leader's no-op entry."""

    @action
    def timeout(self, n: Node) -> None:
        """Node n starts an election. With PreVote, a quorum has said that it would vote for n."""
        may_stand = not self.pre_vote or self.has_quorum(n, self.pre_voters(n))
        super().timeout(n)
        require(may_stand)

    @action("{voter} refuses {n} a pre-vote, term {self.current_term[voter]}")
    def refuse_pre_vote(self, n: Node, voter: Node) -> None:
        """Node n asks for a pre-vote, and learns of a later term from the refusal."""
        require(self.pre_vote)
        require(self.role[n] != Role.LEADER)
        require(self.current_term[n] < self.current_term[voter])
        self.observe_term(n, self.current_term[voter])

    @action("{n} opens term {self.current_term[n]} with an entry")
    def open_term(self, n: Node, v: Value) -> None:
        """Leader n appends the first entry of its term. A no-op is a value like any other."""
        require(self.pre_vote)
        require(self.role[n] == Role.LEADER)
        require(not self.has_opened_term(n))
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))

    def pre_voters(self, n: Node) -> Set[Node]:
        """The nodes that would vote for n in its next term. A leader would not."""
        return Set(
            {
                p
                for p in Node
                if self.role[p] != Role.LEADER and self.current_term[p] <= self.current_term[n]
                if self.has_log_as_recent(n, p) or not in_force("a pre-vote compares the logs")
            }
        )

    def has_log_as_recent(self, n: Node, p: Node) -> bool:
        """Whether the log of n is at least as up to date as that of p (section 5.4.1)."""
        return self.last_term(p) < self.last_term(n) or (
            self.last_term(p) == self.last_term(n) and self.log[p].last <= self.log[n].last
        )

    def has_opened_term(self, n: Node) -> bool:
        """Whether the log of n ends with an entry of its current term."""
        return self.log[n].last > 0 and self.last_term(n) == self.current_term[n]
