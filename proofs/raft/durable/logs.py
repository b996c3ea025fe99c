"""Why committed entries survive, although a crash may tear a write.

A leader counts only acknowledgements that are on a disk, and no write touches an intact entry
that the disk has acknowledged.
"""

from ionian.proofs.raft.durable.votes import DurableVotes
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import action_property, lemma
from ionian.spec.raft import Node, Role
from ionian.spec.raft_family.durable_raft import DurableRaft


class DurableLogs(DurableVotes, chapter=True):
    """Lemmas about logs and acknowledgements in memory, in the Ready and on the disk."""

    optional_parts = DurableRaft.optional_parts

    # --- Logs

    @lemma("disk: logs")
    def stored_terms_reached(self) -> bool:
        """In a Ready and on a disk, no entry has a later term than the stored current term."""
        return all(
            all(
                self.ready_log[n][i].term <= self.ready_term[n] for i in self.ready_log[n].indices()
            )
            and all(
                self.disk_log[n][i].term <= self.disk_term[n] for i in self.disk_log[n].indices()
            )
            for n in Node
        )

    @lemma("disk: logs")
    def ready_logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a Ready's log equals that of the entry's leader.

        This is `logs_follow_leaders` for the Ready.
        """
        return all(self.follows_leaders(self.ready_log[n]) for n in Node)

    @lemma("disk: logs")
    def disk_logs_follow_leaders(self) -> bool:
        """Up to each of its entries, the log on a disk equals that of the entry's leader.

        This is `logs_follow_leaders` for the disk.
        """
        return all(self.follows_leaders(self.disk_log[n]) for n in Node)

    @action_property
    def configurations_stay(self, after: DurableLogs) -> bool:
        """An entry keeps the configuration that its leader has given it, even across crashes.

        So the code may carry a configuration in the entry itself. The first configuration stays,
        too: `bootstrap` is possible only while all terms are 0, so before any write or message.
        """
        return not self.members or all(
            after.configuration[t, i] == self.configuration[t, i]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
        )

    # --- Acknowledgements

    @lemma("disk: acknowledgements")
    def acks_reach_the_disk_in_order(self) -> bool:
        """An acknowledgement is first in memory, then in a Ready, and then on the disk."""
        return all(
            self.disk_acked[n, t] <= self.ready_acked[n, t] <= self.acked[n, t]
            for n in Node
            for t in Term
        )

    @lemma("disk: acknowledgements")
    def stored_acks_in_reached_terms(self) -> bool:
        """A Ready or a disk has acknowledged entries only in terms that it has reached.

        This is `acked_in_reached_terms` for the Ready and the disk.
        """
        return all(
            (self.ready_acked[n, t] == 0 or t <= self.ready_term[n])
            and (self.disk_acked[n, t] == 0 or t <= self.disk_term[n])
            for n in Node
            for t in Term
        )

    @lemma("disk: acknowledgements")
    def acks_wait(self) -> bool:
        """An acknowledgement is sent only after its entries are on the disk.

        Likewise, it enters a Ready no earlier than its entries do.
        """
        return all(
            m.match_index <= self.ready_acked[m.follower, m.term]
            for m in self.ready_acks
            if m.success
        ) and all(
            m.match_index <= self.disk_acked[m.follower, m.term]
            for m in self.released_acks
            if m.success
        )

    @lemma("disk: acknowledgements")
    def matches_are_on_disk(self) -> bool:
        """A leader's `match_index` counts only acknowledgements that are on a disk."""
        return all(
            self.match_index[n, p] <= self.disk_acked[p, self.current_term[n]]
            for n in Node
            if self.role[n] == Role.LEADER
            for p in Node
        )

    @lemma("disk: acknowledgements")
    def leader_holds_its_copies(self) -> bool:
        """A leader's Ready and disk each acknowledge the entries of its term that they hold."""
        return all(
            all(
                i <= self.ready_acked[n, self.current_term[n]]
                for i in self.ready_log[n].indices()
                if self.ready_log[n][i].term == self.current_term[n]
            )
            and all(
                i <= self.disk_acked[n, self.current_term[n]]
                for i in self.disk_log[n].indices()
                if self.disk_log[n][i].term == self.current_term[n]
            )
            for n in Node
            if self.role[n] == Role.LEADER
        )

    # --- Intact entries survive a torn write

    @lemma("disk: intact entries")
    def choosable_stays_in_readys(self) -> bool:
        """A Ready keeps its acknowledged `intact` entries, and the next write leaves them alone.

        The memory may already follow a later leader that lacks the entry. So the memory, the Ready
        and the disk each require the entry to be intact up to their own term.
        """
        return all(
            self.has(self.ready_log[n], i, t)
            and (u < self.current_term[n] or i <= self.unchanged[n])
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            if i <= self.ready_acked[n, t]
            for u in Term
            if self.ready_term[n] <= u and self.intact(t, i, u)
        )

    @lemma("disk: intact entries")
    def choosable_stays_on_disks(self) -> bool:
        """A disk keeps its acknowledged `intact` entries; the current write leaves them alone."""
        return all(
            self.has(self.disk_log[n], i, t) and (u < self.ready_term[n] or i <= self.written[n])
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            if i <= self.disk_acked[n, t]
            for u in Term
            if self.disk_term[n] <= u and self.intact(t, i, u)
        )

    # --- Commitment

    @lemma("disk: commitment")
    def snapshots_follow_commits(self) -> bool:
        """A snapshot contains only entries that a Ready has reported as committed."""
        return all(
            self.snapshot_index[n] <= self.ready_commit[n] <= self.commit_index[n] for n in Node
        )

    @lemma("disk: commitment")
    def copies_know_commit_points(self) -> bool:
        """A Ready's commit index and a stored snapshot never exceed their term's commit point.

        This is `nodes_know_commit_points` for the Ready and the disk.
        """
        return all(
            self.ready_commit[n] <= self.commit_point[self.ready_term[n]].index
            and self.snapshot_index[n] <= self.commit_point[self.disk_term[n]].index
            for n in Node
        )
