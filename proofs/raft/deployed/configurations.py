"""Why the configurations that decide at the same time have quorums that intersect.

A configuration is *near* an entry if it is in force there, or follows by a joint step, or is the
one change that the entry's author chose. Two configurations that are near one entry *meet*.
"""

from __future__ import annotations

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
        """Whether a group of voters in c and one in d differ in at most one node."""
        return (
            differ_in_one(c.voters, d.voters)
            or (is_joint(c) and differ_in_one(c.old_voters, d.voters))
            or (is_joint(d) and differ_in_one(c.voters, d.old_voters))
            or (is_joint(c) and is_joint(d) and differ_in_one(c.old_voters, d.old_voters))
        )

    def near(self, log: Seq[Index, Entry], b: Index, c: Configuration) -> bool:
        """Whether configuration c is near entry b of a log."""
        return b <= log.last and all(
            self.near_entry(t, b, c) for t in Term if self.term_in(log, b) == t
        )

    def entry_is_near(
        self, log: Seq[Index, Entry], b: Index, other: Seq[Index, Entry], e: Index
    ) -> bool:
        """Whether the configuration at index e of another log is near entry b of a log."""
        return b <= log.last and all(
            self.near_entry(t, b, self.configuration_from(u, e))
            for t in Term
            if self.term_in(log, b) == t
            for u in Term
            if self.term_in(other, e) == u
        )

    def near_entry(self, t: Term, b: Index, c: Configuration) -> bool:
        """Whether configuration c is near the entry of term t at index b."""
        there = self.configuration_from(t, b)
        has_no_rival = not is_single_change(there, c) or self.chosen[t, b] == c
        return c == there or (may_follow(there, c) and has_no_rival)

    # --- Proved by counting

    def quorums_intersect(
        self, c: Configuration, d: Configuration, q: Set[Node], r: Set[Node]
    ) -> bool:
        """Quorums of two configurations that meet share a node."""
        return not (self.meet(c, d) and self.decides(q, c) and self.decides(r, d)) or q & r != Set()

    def neighbours_meet(self, old: Configuration, c: Configuration, d: Configuration) -> bool:
        """A configuration and its successors all meet, except two single changes."""
        all_differ = c != d and c != old and d != old  # noqa: PLR1714  # a spec has no tuples
        rivals = all_differ and is_single_change(old, c) and is_single_change(old, d)
        neighbours = (c == old or may_follow(old, c)) and (d == old or may_follow(old, d))
        return rivals or not neighbours or self.meet(c, d)

    # --- Elections

    @lemma("terms and votes")
    def electors_are_a_quorum(self) -> bool:
        """The electors are a quorum of the winner's configuration."""
        return all(
            self.decides(self.electors[u], self.elected_in[u]) for u in Term if self.started(u)
        )

    @lemma("configurations")
    def elections_follow_the_log(self) -> bool:
        """A leader won in the last configuration of the log that it had then."""
        return all(
            self.elected_in[u] == self.configuration_in(self.leader_log[u], self.began[u])
            for u in Term
            if self.started(u)
        )

    # --- Configurations stay near

    @lemma("configurations")
    def changes_are_near(self) -> bool:
        """From its commit point on, a leader's log has at most one change.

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
        """A leader's chosen change is under way until it commits beyond the place of the choice."""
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
        """From its commit point on, a leader's configurations are near the committed log."""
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
        """A node's configuration is near the end of what it shares with the committed log."""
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
        """An entry's configuration is near each place from its author's commit point on."""
        return all(
            self.entry_is_near(self.leader_log[u], b, self.leader_log[u], e)
            for u in Term
            for e in self.leader_log[u].indices()
            for w in Term
            if self.leader_log[u][e].term == w
            for b in Index
            if self.commit_point[w].index <= b <= e
        )
