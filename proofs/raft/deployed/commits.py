"""Why committed entries survive membership changes.

Take the first committed entry that a winning candidate would lack. The candidate's voters intersect
the quorum that committed it. Likewise, take the first later leader that would lack an entry. Its
voters intersect every quorum that could commit the entry.

A *commit record* (`Count`) says that a leader has raised its commit point because a quorum had a
certain entry. A *winning candidate* has the votes of a quorum, but is not leader yet.

The history variables `shared` and `spoiler` identify that first entry and that first leader, so
the proof needs no second induction.
"""

from ionian.proofs.raft.deployed.configurations import DeployedConfigurations
from ionian.proofs.raft.deployed.history import Count
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Set, lemma
from ionian.spec.raft import Node


class DeployedCommits(DeployedConfigurations, chapter=True):
    """Lemmas about commit records, winning candidates and commits."""

    def has_reason(self, b: Index) -> bool:
        """Always true. In a goal, it makes the prover give names to the fields of a record."""
        return self.reason[b].term >= 0

    # --- Commit records

    @lemma("commitment")
    def commit_points_are_justified(self) -> bool:
        """The commit point of a term was reached by the leader of that or an earlier term."""
        return all(
            self.commit_point[t].term <= t
            and self.commit_point[t].index <= self.commit_point[self.commit_point[t].term].index
            and self.started(self.commit_point[t].term)
            for t in Term
            if self.commit_point[t].index > 0
        )

    @lemma("counts")
    def commits_were_counted(self) -> bool:
        """Each index up to a term's commit point has a commit record of that term or before.

        A commit record (`Count`) says which replicated entry let a leader raise its commit point.
        """
        return all(
            self.reason[b].term <= t
            and Count(self.reason[b].term, b, self.reason[b].by, self.reason[b].end) in self.counts
            for t in Term
            for b in Index
            if b < self.commit_point[t].index
        )

    @lemma("counts")
    def counts_name_entries(self) -> bool:
        """A commit record names an entry of the leader's own term, beyond the old commit point.

        The commit point of that term has since moved past the old one.
        """
        return all(
            self.started(x.term)
            and x.after < x.by
            and x.after < self.commit_point[x.term].index
            and self.has(self.leader_log[x.term], x.by, x.term)
            for x in self.counts
        )

    @lemma("counts", uses=("counts_name_entries", "leader_has_its_log", "winner_is_first"))
    def counts_end_in_the_log(self) -> bool:
        """The configuration used for a commit is in the leader's log, so it never changes."""
        return all(x.end <= self.leader_log[x.term].last for x in self.counts)

    @lemma("counts")
    def counts_are_intact(self) -> bool:
        """If a leader committed by counting an entry's replicas, all later leaders have it."""
        return all(self.spoiler[x.term, x.by] == 0 for x in self.counts)

    @lemma("counts")
    def counts_are_near(self) -> bool:
        """A commit's configuration is `near` each entry that the commit covers.

        These reach from the old commit point to the entry whose replicas the leader counted.
        """
        return all(
            self.near(self.leader_log[x.term], b, self.counted_in(x))
            for x in self.counts
            for b in Index
            if x.after <= b <= x.by
        )

    @lemma("counts")
    def counts_have_quorums(self) -> bool:
        """A quorum has acknowledged the entry that a commit record names.

        No member of that quorum, not even the leader, can lose its copy in a crash (`has_stored`).
        """
        return all(
            self.decides(
                Set({v for v in Node if self.has_stored(v, x.term, x.by)}),
                self.counted_in(x),
            )
            for x in self.counts
        )

    # --- A winning candidate has all committed entries

    @lemma("winners")
    def winner_meets_near_counts(self) -> bool:
        """A winning candidate has the entry of each earlier commit whose quorums overlap its own.

        Some node has then both acknowledged the entry and voted for the candidate.
        """
        return all(
            self.has(self.log[n], x.by, x.term)
            for n in Node
            if self.wins(n)
            for x in self.counts
            if x.term < self.current_term[n]
            and self.meet(self.latest_configuration(n), self.counted_in(x))
        )

    @lemma("winners")
    def counts_are_near_committed(self) -> bool:
        """The configuration used for a commit is `near` the committed entries that it covers."""
        return all(
            self.near(self.committed, b, self.counted_in(x))
            for x in self.counts
            for b in Index
            if x.after <= b <= x.by and b <= self.commit_point[x.term].index
        )

    @lemma("winners")
    def counted_entries_lie_beyond(self) -> bool:
        """A log with the entry of a commit record has all entries committed through that entry."""
        return all(
            k <= self.shared[w]
            for x in self.counts
            for n in Node
            if self.has(self.log[n], x.by, x.term)
            for w in Term
            if self.last_term(n) == w
            for k in self.log[n].indices()
            if k <= x.by and k <= self.commit_point[x.term].index
        )

    @lemma("winners")
    def logs_meet_counts_at_their_end(self) -> bool:
        """A node's quorums intersect those that committed the first entry that the node lacks."""
        return all(
            self.meet(self.latest_configuration(n), self.counted_in(x))
            for n in Node
            for w in Term
            if self.last_term(n) == w
            for x in self.counts
            if x.after == min(self.shared[w], self.log[n].last) and x.after <= self.committed.last
            for t in Term
            if self.term_in(self.committed, x.after) == t
        )

    @lemma("winners")
    def winner_is_not_at_a_count(self) -> bool:
        """No leader of an earlier term committed the first entry that a winning candidate lacks."""
        return all(
            x.after != min(self.shared[w], self.log[n].last)
            for n in Node
            if self.wins(n)
            for w in Term
            if self.last_term(n) == w
            for x in self.counts
            if x.term < self.current_term[n]
        )

    @lemma("winners")
    def winner_shares_commit_points(self) -> bool:
        """A winning candidate's `shared` prefix reaches the commit points of all earlier terms.

        That prefix is the part of its log that equals the committed log.
        """
        return all(
            self.commit_point[t].index <= min(self.shared[w], self.log[n].last)
            and self.has_reason(min(self.shared[w], self.log[n].last))
            for n in Node
            if self.wins(n)
            for w in Term
            if self.last_term(n) == w
            for t in Term
            if t < self.current_term[n]
        )

    @lemma("winners")
    def winner_has_earlier_commits(self) -> bool:
        """A winning candidate has every entry up to the commit points of earlier terms."""
        return all(
            self.agrees(self.committed, self.log[n], self.commit_point[t].index)
            and self.last_term(n) < self.current_term[n]
            for n in Node
            if self.wins(n)
            for t in Term
            if t < self.current_term[n]
        )

    @lemma("winners")
    def winner_is_near(self) -> bool:
        """A winning candidate's configuration is `near` the commit points of recent terms.

        These are the earlier terms from that of its last entry on.
        """
        return all(
            self.entry_is_near(
                self.committed, self.commit_point[t].index, self.log[n], self.log[n].last
            )
            for n in Node
            if self.wins(n)
            for t in Term
            if self.last_term(n) <= t < self.current_term[n]
        )

    @lemma("winners")
    def elections_follow_commits(self) -> bool:
        """At its election, a leader's log reached the commit points of all earlier terms."""
        return all(
            self.commit_point[t].index <= self.began[u]
            for u in Term
            if self.started(u)
            for t in Term
            if t < u
        )

    @lemma("winners")
    def elections_were_near(self) -> bool:
        """A leader was elected in a configuration `near` the commit points of recent terms.

        These are the earlier terms, from that of its last entry at the election on.
        """
        return all(
            self.near(self.committed, self.commit_point[t].index, self.elected_in[u])
            for u in Term
            if self.started(u)
            for t in Term
            if t < u and self.began_by(u, t)
        )

    @lemma("winners")
    def rivals_meet(self) -> bool:
        """If two candidates won the same term, their quorums would intersect."""
        return all(
            self.meet(self.latest_configuration(n), self.elected_in[u]) and self.point_is_older(t)
            for n in Node
            if self.wins(n)
            for u in Term
            if u == self.current_term[n] and self.started(u)
            for t in Term
            if t < u and self.last_term(n) <= t and self.began_by(u, t)
        )

    @lemma("winners")
    def winner_is_first(self) -> bool:
        """If a candidate has the votes of a quorum, its term has had no leader yet.

        With membership changes, Election Safety depends on Leader Completeness.
        """
        return all(not self.started(self.current_term[n]) for n in Node if self.wins(n))

    @lemma("winners")
    def idle_terms_inherit_their_point(self) -> bool:
        """A term without a leader has the commit point of an earlier one."""
        return all(
            s < t and self.commit_point[t].index <= self.commit_point[s].index
            for t in Term
            if self.commit_point[t].index > 0 and not self.started(t)
            for s in Term
            if s == self.commit_point[t].term
        )

    @lemma("winners")
    def winner_has_committed(self) -> bool:
        """A winning candidate has every entry up to the commit point of its term."""
        return all(
            i <= self.log[n].last
            and self.log[n][i] == self.committed[i]
            and self.commit_point[self.current_term[n]].term < self.current_term[n]
            for n in Node
            if self.wins(n)
            for i in self.committed.indices()
            if i <= self.commit_point[self.current_term[n]].index
        )

    @lemma("commitment")
    def winner_extends_the_log(self) -> bool:
        """A winning candidate has all entries that `leader_log` already has for its term."""
        return all(
            self.agrees(self.leader_log[t], self.log[n], self.leader_log[t].last)
            for n in Node
            if self.wins(n)
            for t in Term
            if t == self.current_term[n]
        )

    @lemma("winners")
    def winner_meets_open_counts(self) -> bool:
        """A winning candidate's quorums intersect those of an earlier term's latest commits.

        This concerns commit records whose entry is at or beyond the commit point of their term, and
        candidates that have no entry of a later term than that.
        """
        return all(
            self.meet(self.latest_configuration(n), self.counted_in(x))
            and self.point_is_older(x.term)
            for n in Node
            if self.wins(n)
            for x in self.counts
            if self.last_term(n) <= x.term
            and x.term < self.current_term[n]
            and self.commit_point[x.term].index <= x.by
        )

    @lemma("winners")
    def winner_has_counted(self) -> bool:
        """A winning candidate has the entry of every commit record of an earlier term."""
        return all(
            self.has(self.log[n], x.by, x.term)
            for n in Node
            if self.wins(n) and self.last_term(n) < self.current_term[n]
            for x in self.counts
            if x.term < self.current_term[n]
        )

    # --- A node commits only what later leaders have

    @lemma("commitment")
    def leader_is_near(self) -> bool:
        """A leader's configuration is `near` the entry at its commit point.

        Like the next lemmas about a leader's quorums, this also holds for any node that follows
        the leader's log past that point (`uses_leaders_quorums`). So such a node may commit, too.
        """
        return all(
            self.entry_is_near(
                self.committed, self.commit_point[t].index, self.log[n], self.log[n].last
            )
            for n in Node
            if self.uses_leaders_quorums(n)
            for t in Term
            if t == self.current_term[n]
        )

    @lemma("commitment")
    def spoilers_have_old_logs(self) -> bool:
        """The first later leader that lacks an entry of term t won with no entry later than t."""
        return all(
            self.began_by(u, t)
            for t in Term
            for i in Index
            for u in Term
            if u > 0 and self.spoiler[t, i] == u
        )

    @lemma(
        "commitment",
        uses=(
            "leader_is_near",
            "elections_were_near",
            "neighbours_meet",
            "terms_begin",
            "committed_terms_reached",
        ),
    )
    def leader_meets_successors(self) -> bool:
        """A leader's quorums intersect those that elect a later leader with no later entries.

        A later entry is one whose term is higher than that of the first leader.
        """
        return all(
            self.meet(self.latest_configuration(n), self.elected_in[u]) and self.point_is_older(t)
            for n in Node
            if self.uses_leaders_quorums(n)
            for t in Term
            if t == self.current_term[n]
            for u in Term
            if t < u and self.started(u) and self.began_by(u, t)
        )

    @lemma("commitment")
    def leader_meets_spoilers(self) -> bool:
        """A leader's quorums intersect those that elected the first leader to lack its entry."""
        return all(
            self.meet(self.latest_configuration(n), self.elected_in[u])
            for n in Node
            if self.uses_leaders_quorums(n)
            for t in Term
            if t == self.current_term[n]
            for i in Index
            for u in Term
            if u > 0 and self.spoiler[t, i] == u
        )

    @lemma("commitment")
    def counted_entries_are_intact(self) -> bool:
        """If a node may commit an entry, no later leader lacks that entry.

        The redundant `<=` makes the prover introduce a constant for the value of `spoiler`.
        """
        return all(
            self.spoiler[t, i] == 0 and self.spoiler[t, i] <= t
            for n in Node
            for i in self.log[n].indices()
            if self.has_quorum_for_entry(n, i)
            for t in Term
            if t == self.current_term[n]
        )

    @lemma("commitment")
    def counted_entries_are_agreed(self) -> bool:
        """If a node may commit an entry, later leaders have the same log up to this entry."""
        return all(
            self.agrees(self.log[n], self.leader_log[u], i)
            for n in Node
            for i in self.log[n].indices()
            if self.has_quorum_for_entry(n, i)
            for u in Term
            if self.current_term[n] <= u and self.started(u)
        )

    @lemma("commitment")
    def counted_entries_match_committed(self) -> bool:
        """If a node may commit an entry, its log up to there agrees with the committed log."""
        return all(
            self.log[n][k] == self.committed[k]
            for n in Node
            for i in self.log[n].indices()
            if self.has_quorum_for_entry(n, i)
            for k in self.committed.indices()
            for t in Term
            if k <= i and self.commit_terms[k] == t
        )
