"""Membership changes: a part of `deployed_raft.py`.

Raft paper, section 6, and Ongaro's dissertation, chapter 4, with its correction of July 2015.
A node uses the latest configuration in its log, committed or not. A learner is a node that votes
in no configuration, so it needs no rule. Nodes answer all senders, members or not.
"""

from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import (
    Map,
    Set,
    Switch,
    action,
    configuration,
    in_force,
    inline,
    is_majority,
    is_quorum,
    require,
    witness,
)
from ionian.spec.raft import Node, Raft, Role


@configuration
class Configuration:
    """Who votes. A joint configuration also has old voters."""

    voters: Set[Node]
    old_voters: Set[Node]


def all_nodes() -> Configuration:
    """The configuration in which every node votes."""
    return Configuration(Set(Node), Set())


def is_joint(c: Configuration) -> bool:
    """Whether two groups of voters decide together."""
    return c.old_voters != Set()


def differ_in_one(some: Set[Node], others: Set[Node]) -> bool:
    """Whether two groups differ in at most one node."""
    return len(some ^ others) <= 1


def keeps_joint_order(old: Configuration, new: Configuration) -> bool:
    """Whether a joint configuration begins with the current voters, and ends with its new ones."""
    if is_joint(old):
        return new.voters == old.voters and not is_joint(new)
    return new.old_voters == old.voters or not is_joint(new)


def is_single_change(old: Configuration, new: Configuration) -> bool:
    """Whether the voters change without a joint configuration."""
    return not is_joint(old) and not is_joint(new) and old.voters != new.voters


def is_small(old: Configuration, new: Configuration) -> bool:
    """Whether a change is joint, or concerns at most one voter."""
    return not is_single_change(old, new) or differ_in_one(old.voters, new.voters)


class RaftWithMembers(Raft):
    """Raft in which a node's quorums follow from its log."""

    members: Switch
    """Membership changes."""

    configuration: Map[tuple[Term, Index], Configuration]
    """The configuration from an entry on. Term and index identify an entry; 0, 0 is the start."""

    def init(self) -> None:
        """All nodes vote."""
        super().init()
        self.configuration = Map.filled((Term, Index), all_nodes())

    @action("the cluster begins with the voters {voters}")
    def bootstrap(self, voters: Set[Node]) -> None:
        """The operator chooses the first voters, before the first election."""
        require(self.members)
        require(voters != Set())
        require(all(self.current_term[n] == 0 for n in Node))
        first = Configuration(voters, Set())
        self.configuration = Map.filled((Term, Index), first)

    @action
    def client_request(self, n: Node, v: Value) -> None:
        """Leader n appends a client's command to its log (section 5.3; Figure 2, Leaders)."""
        super().client_request(n, v)
        if self.members:
            last = self.log[n].last
            self.configuration[self.current_term[n], last] = self.configuration_at(n, last - 1)

    @action("{n} {'begins a joint change' if joint else 'changes the voters'} to {voters}")
    def change_members(self, n: Node, v: Value, voters: Set[Node], joint: bool) -> None:
        """Leader n appends a configuration as command v (dissertation, 4.1).

        It uses the new configuration at once.
        """
        require(self.members)
        require(self.role[n] == Role.LEADER)
        require(voters != Set())
        old = self.latest_configuration(n)
        new = Configuration(voters, old.voters if joint else Set())
        # Quorums of consecutive configurations intersect. Two steps apart, they need not.
        require(self.is_settled(n), rule="one change at a time")
        require(keeps_joint_order(old, new), rule="end the joint configuration first")
        require(is_small(old, new), rule="a simple change concerns one voter")
        # An earlier leader may have begun another single change from the same voters.
        require(
            self.has_committed_in_its_term(n) or not is_single_change(old, new),
            rule="commit before a change",
        )
        self.log[n] = self.log[n].append(Entry(self.current_term[n], v))
        self.configuration[self.current_term[n], self.log[n].last] = new

    # --- Helpers

    @inline
    def append_next_entry(self, n: Node, v: Value) -> None:
        """The new entry keeps the configuration, as in `client_request`."""
        super().append_next_entry(n, v)
        if self.members:
            last = self.log[n].last
            self.configuration[self.current_term[n], last] = self.configuration_at(n, last - 1)

    def has_quorum(self, n: Node, supporters: Set[Node]) -> bool:
        """Whether supporters are a quorum."""
        return self.decides(supporters, self.latest_configuration(n))

    def decides(self, supporters: Set[Node], c: Configuration) -> bool:
        """Whether supporters are a quorum."""
        if not self.members:
            # A fixed membership may use any quorum system, such as weights.
            return is_quorum(supporters, Node)
        both = is_joint(c) and in_force("a joint configuration needs both majorities")
        return is_majority(supporters, c.voters) and (
            not both or is_majority(supporters, c.old_voters)
        )

    def configuration_from(self, t: Term, i: Index) -> Configuration:
        """The configuration from the entry of term t at index i on."""
        return self.configuration[t, i] if self.members else all_nodes()

    def configuration_at(self, n: Node, i: Index) -> Configuration:
        """The latest configuration in node n's log up to an index."""
        return self.configuration_from(self.term_at(n, i), i)

    def latest_configuration(self, n: Node) -> Configuration:
        """The configuration that node n uses. A truncation brings back the one before."""
        return self.configuration_at(n, self.log[n].last)

    def is_settled(self, n: Node) -> bool:
        """Whether all changes in node n's log are committed."""
        latest = self.latest_configuration(n)
        return self.configuration_at(n, self.commit_index[n]) == latest and all(
            self.configuration_at(n, i) == latest
            for i in self.log[n].indices()
            if self.commit_index[n] < i
        )

    def has_committed_in_its_term(self, n: Node) -> bool:
        """Whether the last committed entry of node n is of its current term."""
        return self.term_at(n, self.commit_index[n]) == self.current_term[n]

    # --- Witnesses: what must be reachable

    @witness
    def a_change_of_members_is_committed(self) -> bool:
        """A node commits a configuration other than the first."""
        return self.members and any(
            self.configuration_at(n, self.commit_index[n]) != self.configuration_at(n, Index(0))
            for n in Node
        )

    # Which nodes must stay up depends on the logs here. And the leader of `deployed-raft` may
    # abdicate or choose any `next_index`, which would hide most ways to get stuck.
    recovery_check = None
