"""Why configurations that are in use at the same time have intersecting quorums.

A configuration is `near` an entry if it is in effect at that entry, or is one step of joint
consensus away, or is the one single-server change that the entry's leader chose. Two configurations
that are near the same entry `meet`, which implies that their quorums intersect.
"""

from ionian.proofs.raft.deployed.logs import DeployedLogs
from ionian.spec.abstract.replicated_log import Entry, Index, Term
from ionian.spec.language import Seq, Set, lemma
from ionian.spec.raft import Node, Role
from ionian.spec.raft_family.members import (
    Configuration,
    differ_in_one,
    is_joint,
    is_single_change,
    is_small,
    keeps_joint_order,
)


def may_follow(old: Configuration, new: Configuration) -> bool:
    """Whether `change_members` allows the step from one configuration to another."""
    return keeps_joint_order(old, new) and is_small(old, new)


class DeployedConfigurations(DeployedLogs, chapter=True):
    """Facts about quorums, and lemmas about the configurations in logs."""

    counting_facts = ("quorums_intersect", "neighbours_meet")

    def meet(self, c: Configuration, d: Configuration) -> bool:
        """Whether a set of voters of c and one of d differ in at most one node.

        Every quorum of c then intersects every quorum of d.
        """
        return (
            differ_in_one(c.voters, d.voters)
            or (is_joint(c) and differ_in_one(c.old_voters, d.voters))
            or (is_joint(d) and differ_in_one(c.voters, d.old_voters))
            or (is_joint(c) and is_joint(d) and differ_in_one(c.old_voters, d.old_voters))
        )

    def near(self, log: Seq[Index, Entry], b: Index, c: Configuration) -> bool:
        """Whether configuration c is at most one membership change away from entry b of a log.

        A single-server change counts only if the leader that created the entry chose it. So two
        configurations that are near the same entry have intersecting quorums.
        """
        return b <= log.last and all(
            self.near_entry(t, b, c) for t in Term if self.term_in(log, b) == t
        )

    def entry_is_near(
        self, log: Seq[Index, Entry], b: Index, other: Seq[Index, Entry], e: Index
    ) -> bool:
        """Whether the configuration at index e of `other` is `near` entry b of `log`.

        That is, it is at most one membership change away from the configuration at that entry.
        """
        return b <= log.last and all(
            self.near_entry(t, b, self.configuration_from(u, e))
            for t in Term
            if self.term_in(log, b) == t
            for u in Term
            if self.term_in(other, e) == u
        )

    def near_entry(self, t: Term, b: Index, c: Configuration) -> bool:
        """Whether configuration c is `near` the entry of term t at index b."""
        there = self.configuration_from(t, b)
        has_no_rival = not is_single_change(there, c) or self.chosen[t, b] == c
        return c == there or (may_follow(there, c) and has_no_rival)

    # --- Proved by counting

    def quorums_intersect(
        self, c: Configuration, d: Configuration, q: Set[Node], r: Set[Node]
    ) -> bool:
        """If two configurations `meet`, any two of their quorums share a node."""
        return not (self.meet(c, d) and self.decides(q, c) and self.decides(r, d)) or q & r != Set()

    def neighbours_meet(self, old: Configuration, c: Configuration, d: Configuration) -> bool:
        """A configuration and its successors all `meet`, except for two single-server changes."""
        all_differ = c != d and c != old and d != old  # noqa: PLR1714  # a spec has no tuples
        rivals = all_differ and is_single_change(old, c) and is_single_change(old, d)
        neighbours = (c == old or may_follow(old, c)) and (d == old or may_follow(old, d))
        return rivals or not neighbours or self.meet(c, d)

    # --- Elections

    @lemma("terms and votes")
    def electors_are_a_quorum(self) -> bool:
        """The nodes that elected a leader are a quorum of its configuration at that time."""
        return all(
            self.decides(self.electors[u], self.elected_in[u]) for u in Term if self.started(u)
        )

    @lemma("configurations")
    def elections_follow_the_log(self) -> bool:
        """A leader was elected under the last configuration that its log had at that time."""
        return all(
            self.elected_in[u] == self.configuration_in(self.leader_log[u], self.began[u])
            for u in Term
            if self.started(u)
        )

    # --- Configurations stay within one change of the committed log

    @lemma("configurations")
    def changes_are_near(self) -> bool:
        """From its commit point on, a leader's log has at most one membership change.

        This lemma needs all rules of `change_members`.
        """
        return all(
            self.entry_is_near(self.leader_log[w], b, self.leader_log[w], e)
            for w in Term
            if self.started(w)
            for e in self.leader_log[w].indices()
            for b in Index
            if self.commit_point[w].index <= b <= e
        )

    @lemma("configurations")
    def choices_are_pending(self) -> bool:
        """A leader's membership change is pending until it commits past where it was chosen."""
        return all(
            self.members
            and self.started(t)
            and all(
                b <= self.log[n].last
                and self.configuration_at(n, b) != self.latest_configuration(n)
                for n in Node
                if self.role[n] == Role.LEADER
                and self.current_term[n] == t
                and self.commit_index[n] <= b
            )
            for t in Term
            for b in Index
            if self.chosen[t, b] is not None
        )

    @lemma("configurations")
    def leader_logs_are_near(self) -> bool:
        """From its commit point on, a leader's configurations are `near` the committed log."""
        return all(
            self.entry_is_near(self.committed, b, self.leader_log[w], e)
            for w in Term
            if self.started(w)
            for e in self.leader_log[w].indices()
            for b in Index
            if self.commit_point[w].index <= b <= e and b <= self.shared[w]
        )

    @lemma("configurations")
    def logs_are_near(self) -> bool:
        """A node's configuration is `near` the last entry it shares with the committed log."""
        return all(
            self.entry_is_near(self.committed, b, self.log[n], self.log[n].last)
            for n in Node
            for w in Term
            if self.last_term(n) == w
            for b in Index
            if b <= self.shared[w]
            and b <= self.log[n].last
            and (self.commit_point[w].index <= b or b == self.log[n].last)
        )

    @lemma("configurations")
    def earlier_entries_are_near(self) -> bool:
        """An entry's configuration is `near` all entries back to the commit point of its term."""
        return all(
            self.entry_is_near(self.leader_log[u], b, self.leader_log[u], e)
            for u in Term
            for e in self.leader_log[u].indices()
            for w in Term
            if self.leader_log[u][e].term == w
            for b in Index
            if self.commit_point[w].index <= b <= e
        )
