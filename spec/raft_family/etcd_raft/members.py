"""Membership changes, and the snapshots that carry them. Extends `replication.py`.

Sections are those of Ongaro's dissertation (2014).
"""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Option, Set, action, first, require
from ionian.spec.raft_family.etcd_raft.records import (
    Change,
    Config,
    ConfigAt,
    Entry,
    Kind,
    Message,
    Node,
    Progress,
    Role,
    log_of,
)
from ionian.spec.raft_family.etcd_raft.replication import EtcdLogs


class EtcdMembers(EtcdLogs):
    """A node gets a new configuration from an entry or from a snapshot."""

    # --- Membership changes (chapter 4)

    @action
    def propose_change(
        self, n: Node, voters: Set[Node], learners: Set[Node], removed: Set[Node], joint: bool
    ) -> None:
        """Leader n appends a membership change."""
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(self.is_member(n, n))
        require(voters & learners == Set())
        require(voters & removed == Set())
        require(learners & removed == Set())
        # The next change begins where this one ends.
        require(self.may_change(n), rule="one change at a time")
        require(self.config[n].outgoing == Set(), rule="one change at a time")
        self.log[n] = self.log[n].append(
            Entry(self.term[n], Change(voters, learners, removed, joint, False))
        )
        self.pending_change[n] = self.log[n].last

    @action
    def propose_leave(self, n: Node) -> None:
        """Leader n appends the end of a joint configuration (section 4.3)."""
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(self.is_member(n, n))
        require(self.config[n].outgoing != Set())
        require(self.may_change(n), rule="one change at a time")
        self.log[n] = self.log[n].append(
            Entry(self.term[n], Change(Set(), Set(), Set(), False, True))
        )
        self.pending_change[n] = self.log[n].last

    @action
    def refuse_change(self, n: Node) -> None:
        """Leader n drops a change because too many entries are uncommitted.

        It then waits as if it had appended the change.
        """
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(self.may_change(n), rule="one change at a time")
        require(self.config[n].outgoing == Set(), rule="one change at a time")
        self.pending_change[n] = self.log[n].last + 1

    @action
    def apply_change(self, n: Node) -> None:
        """Node n applies the next membership change in its log.

        A leader then checks again what is committed.
        """
        require(self.idle(n))
        i = self.next_change(n)
        require(i is not None)
        # The application applies only entries that it was handed, and these are all committed.
        require(i <= self.handed_out[n], rule="apply committed changes only")
        change = self.log[n][i].change
        require(change is not None)
        # Otherwise the library panics, because the application has a bug.
        require(self.config[n].outgoing == Set() or change.leave)
        require(self.config[n].outgoing != Set() or not change.leave)
        after = self.changed(self.config[n], change)
        require(after.incoming != Set())
        # The old and new majorities intersect if only one voter joins or leaves. Bootstrap entries
        # change nothing.
        moved = (after.incoming - self.config[n].incoming) | (
            self.config[n].incoming - after.incoming
        )
        require(
            change.joint or i <= self.founding.last or all(p == q for p in moved for q in moved),
            rule="a simple change concerns one voter",
        )
        self.install(n, i, after)

    @action
    def reject_change(self, n: Node) -> None:
        """The application of node n rejects a committed change, as every other node then does."""
        require(self.idle(n))
        i = self.next_change(n)
        require(i is not None)
        # The initial members are agreed on beforehand.
        require(i > self.founding.last)
        # An empty change ends a joint configuration, and is the only change allowed in one.
        require(self.config[n].outgoing == Set())
        require(i <= self.handed_out[n], rule="apply committed changes only")
        self.install(n, i, self.config[n])

    @action
    def ignore_change(self, n: Node) -> None:
        """The application of node n rejects a committed change by not applying it.

        Every other node then does the same.
        """
        require(self.idle(n))
        i = self.next_change(n)
        require(i is not None)
        require(i <= self.handed_out[n], rule="apply committed changes only")
        require(i > self.founding.last)
        require(all(c.index != i or c.config == self.config[n] for c in self.configs))
        self.applied[n] = i
        self.configs |= {ConfigAt(i, self.config[n])}

    @action
    def skip_founding_change(self, n: Node) -> None:
        """The application of node n skips a bootstrap entry.

        The node started with all bootstrap entries in effect.
        """
        i = self.next_change(n)
        require(i is not None)
        require(i <= self.founding.last)
        require(i <= self.handed_out[n])
        require(self.config[n] == self.founders)
        self.applied[n] = i

    # --- Snapshots (chapter 5)

    @action
    def compact(self, n: Node, i: Index) -> None:
        """The application of node n replaces entries that it has applied with a snapshot."""
        require(self.compacted[n] < i)
        require(i <= self.handed_out[n])
        self.compacted[n] = i

    @action
    def send_snapshot(self, n: Node, p: Node, last: Index) -> None:
        """Leader n sends member p a snapshot, because it no longer has the entries that p needs."""
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(p != n)
        require(self.is_member(n, p))
        require(self.progress[n, p] != Progress.SNAPSHOT)
        require(self.next_index[n, p] <= self.compacted[n])
        require(self.compacted[n] <= last)
        require(last <= self.handed_out[n] or last == self.compacted[n])
        self.progress[n, p] = Progress.SNAPSHOT
        self.pending_snapshot[n, p] = last
        self.next_index[n, p] = last + 1
        self.queued |= {
            Message(
                Kind.SNAPSHOT,
                self.term[n],
                n,
                p,
                Index(0),
                Term(0),
                self.log[n].window(Index(0), last),
                Index(0),
                False,
                Index(0),
            )
        }

    @action
    def send_later_snapshot(self, n: Node, m: Message, last: Index) -> None:
        """The application of node n sends its own, later snapshot in place of the library's."""
        require(m in self.network)
        require(m.source == n)
        require(m.kind == Kind.SNAPSHOT)
        require(m.entries.last < last)
        # Only what is committed is given to the application.
        require(last <= self.handed_out[n])
        self.network |= {
            Message(
                Kind.SNAPSHOT,
                m.term,
                n,
                m.target,
                Index(0),
                Term(0),
                self.log[n].window(Index(0), last),
                Index(0),
                False,
                Index(0),
            )
        }

    @action
    def report_snapshot(self, n: Node, p: Node, arrived: bool) -> None:
        """Leader n learns whether a snapshot reached member p.

        If so, it resumes after the snapshot, and otherwise after p's last acknowledged entry.
        """
        require(self.idle(n))
        require(self.role[n] == Role.LEADER)
        require(self.progress[n, p] == Progress.SNAPSHOT)
        self.progress[n, p] = Progress.PROBE
        self.next_index[n, p] = (
            max(self.match_index[n, p], self.pending_snapshot[n, p] if arrived else Index(0)) + 1
        )
        self.pending_snapshot[n, p] = Index(0)

    @action
    def restore(self, n: Node, c: ConfigAt) -> None:
        """Follower n replaces its log with a snapshot; c is the configuration in it."""
        require(c in self.configs)
        m = self.handling[n]
        require(m is not None)
        require(self.wants_snapshot(n, m))
        require(self.belongs_to(c, m.entries.last, m))
        require(self.names(c.config, n))
        self.lead[n] = m.source
        self.log[n] = log_of(m.entries)
        self.compacted[n] = m.entries.last
        self.commit[n] = m.entries.last
        self.config[n] = c.config
        self.applied[n] = c.index
        self.handed_out[n] = m.entries.last

    @action
    def answer_snapshot(self, n: Node) -> None:
        """Follower n answers a snapshot.

        It has restored the snapshot, already had its last entry, or did not need it.
        """
        m = self.handling[n]
        require(m is not None)
        require(m.kind == Kind.SNAPSHOT)
        require(m.term == self.term[n])
        require(self.role[n] == Role.FOLLOWER)
        # A node does not restore a snapshot that its log matches, or in which it is no member.
        require(
            not self.wants_snapshot(n, m)
            or any(
                self.belongs_to(c, m.entries.last, m) and not self.names(c.config, n)
                for c in self.configs
            )
        )
        self.handling[n] = None
        self.lead[n] = m.source
        if self.matches_snapshot(n, m):
            self.commit[n] = max(self.commit[n], m.entries.last)
        self.queued |= {
            self.message(
                Kind.APPEND_REPLY, self.term[n], n, m.source, self.commit[n], Term(0), Index(0)
            )
        }

    # --- Helpers

    def install(self, n: Node, i: Index, after: Config) -> None:
        """Make a configuration take effect at node n.

        A leader forgets removed members, and begins to probe new ones.
        """
        # All nodes apply the same changes. Bootstrap entries are applied a second time, on top of
        # the initial members.
        require(
            i <= self.founding.last or all(c.index != i or c.config == after for c in self.configs)
        )
        if self.role[n] == Role.LEADER:
            for p in Node:
                if self.names(after, p):
                    if not self.is_member(n, p):
                        self.next_index[n, p] = max(self.log[n].last, Index(0) + 1)
                else:
                    self.match_index[n, p] = Index(0)
                    self.next_index[n, p] = Index(0)
                    self.progress[n, p] = Progress.PROBE
                    self.pending_snapshot[n, p] = Index(0)
            self.recount[n] = n in after.incoming or n in after.outgoing
        self.config[n] = after
        self.applied[n] = i
        self.configs |= {ConfigAt(i, after)}

    # --- Conditions

    def wants_snapshot(self, n: Node, m: Message) -> bool:
        """Whether follower n has to replace its log with the snapshot that it has received."""
        timely = (
            m.kind == Kind.SNAPSHOT and m.term == self.term[n] and self.role[n] == Role.FOLLOWER
        )
        return timely and m.entries.last > self.commit[n] and not self.matches_snapshot(n, m)

    def matches_snapshot(self, n: Node, m: Message) -> bool:
        """Whether node n holds the last entry of a snapshot."""
        return (
            m.entries.last <= self.log[n].last
            and self.term_at(n, m.entries.last) == m.entries[-1].term
        )

    def belongs_to(self, c: ConfigAt, last: Index, m: Message) -> bool:
        """Whether a configuration is that of the snapshot's last position."""
        return c.index <= last and all(
            i <= c.index or m.entries[i].change is None for i in m.entries.indices()
        )

    def next_change(self, n: Node) -> Option[Index]:
        """The next change in node n's log that it has not applied."""
        return first(
            i
            for i in self.log[n].indices()
            if i > self.applied[n] and self.log[n][i].change is not None
        )

    def may_change(self, n: Node) -> bool:
        """Whether leader n has applied every entry that may be a membership change."""
        return self.pending_change[n] <= self.handed_out[n] and not any(
            i > self.applied[n]
            and i <= self.pending_change[n]
            and self.log[n][i].change is not None
            for i in self.log[n].indices()
        )

    def changed(self, config: Config, change: Change) -> Config:
        """The configuration after a change.

        A node that still counts as a voter becomes a learner only when the joint configuration
        ends.
        """
        outgoing = config.incoming if change.joint else Set()
        incoming = (config.incoming | change.voters) - change.removed - change.learners
        demoted = change.learners & outgoing
        learners = (config.learners - change.voters - change.removed) | (change.learners - outgoing)
        if change.leave:
            return Config(config.incoming, Set(), config.learners | config.learners_next, Set())
        return Config(incoming, outgoing, learners, demoted)
