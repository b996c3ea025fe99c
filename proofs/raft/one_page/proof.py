"""Why Leader Completeness holds in Raft without messages, for any size.

The lemmas form an inductive invariant of `spec/abstract/one_page_raft.py`. Most have a namesake in
the proof of `spec/raft.py`. `proofs/chapters/3-leader-completeness.md` explains them.
"""

from ionian.spec.abstract.one_page_raft import Node, OnePageRaft
from ionian.spec.abstract.replicated_log import Entry, Index, Term, Value
from ionian.spec.language import Quorum, Seq, lemma, quorums


class OnePageRaftProof(OnePageRaft):
    """Raft without messages, with the lemmas of its proof."""

    order = (Term, Node, Index, Value)
    theorems = (
        "later_entries_imply_choosable",
        "better_logs_have_choosable",
        "leader_completeness",
    )

    # --- Definitions

    def has(self, log: Seq[Index, Entry], i: Index, t: Term) -> bool:
        """Whether a log has an entry of term t at index i."""
        return i <= log.last and log[i].term == t

    def choosable(self, t: Term, i: Index, q: Quorum[Node]) -> bool:
        """Whether each member of q has acknowledged term t's log up to i, or still can."""
        return all(i <= self.acked[v, t] or self.current_term[v] <= t for v in q)

    # --- One log for each term

    @lemma("one log per term")
    def a_term_starts_once(self) -> bool:
        """If a term has had a leader, every quorum has a member that has reached this term.

        `elect` moves a quorum into the term, that quorum overlaps all others, and no node's term
        decreases. So no quorum can elect a second leader of the term.
        """
        return all(
            t > 0 and any(t <= self.current_term[v] for v in q)
            for t in Term
            if self.started(t)
            for q in quorums(Node)
        )

    @lemma("one log per term")
    def no_leader_no_log(self) -> bool:
        """If a term has had no leader, its log is empty.

        `elect` and `append` write the log of a term, and after either the term has a leader.
        """
        return all(self.leader_log[t].last == 0 for t in Term if not self.started(t))

    @lemma("one log per term")
    def leader_has_its_log(self) -> bool:
        """A term's leader has reached the term, and has the term's log until it leaves the term.

        `elect` and `append` write both logs. `copy` gives the leader its own log again, or moves
        it to a later term.
        """
        return all(
            t <= self.current_term[n]
            and (t < self.current_term[n] or self.log[n] == self.leader_log[t])
            for t in Term
            for n in Node
            if self.leader[t] == n
        )

    @lemma("one log per term")
    def logs_follow_leaders(self) -> bool:
        """A node has reached the term of each of its entries, and has that term's log up to there.

        `append` extends the leader's log and the term's log alike. `copy` takes the log of a term,
        for which `leader_logs_follow_leaders` says the same.
        """
        return all(
            self.log[n][i].term <= self.current_term[n]
            and self.agrees(self.log[n], self.leader_log[self.log[n][i].term], i)
            for n in Node
            for i in self.log[n].indices()
        )

    @lemma("one log per term")
    def leader_logs_follow_leaders(self) -> bool:
        """Up to each of its entries, a term's log equals the log of the entry's term.

        `elect` starts the term with the winner's log, for which `logs_follow_leaders` says the
        same. After that, the log only gains entries of its own term.
        """
        return all(
            self.agrees(self.leader_log[t], self.leader_log[self.leader_log[t][i].term], i)
            for t in Term
            for i in self.leader_log[t].indices()
        )

    @lemma("one log per term")
    def leader_log_terms_ordered(self) -> bool:
        """The terms in a term's log never decrease, and are between 1 and that term.

        The winner of `elect` has only entries of earlier terms, and `append` adds entries of the
        new term after them.
        """
        return all(
            0 < self.leader_log[t][j].term <= self.leader_log[t][i].term <= t
            for t in Term
            for i in self.leader_log[t].indices()
            for j in self.leader_log[t].indices()
            if j <= i
        )

    # --- Choosable entries survive

    @lemma("choosable entries")
    def acknowledgements_are_real(self) -> bool:
        """A node has acknowledged only entries that exist, and only in terms that it has reached.

        Each action that writes `acked` leaves the node in that term, with that term's log.
        """
        return all(
            self.acked[n, t] <= self.leader_log[t].last
            and (self.acked[n, t] == 0 or t <= self.current_term[n])
            for n in Node
            for t in Term
        )

    @lemma("choosable entries")
    def choosable_stays_in_logs(self) -> bool:
        """A node that has acknowledged a choosable entry still has this entry in its log.

        Only `copy` removes entries. The node copies no log of a term before the entry's, and the
        log of every later term has the entry (`choosable_is_in_later_leaders`).
        """
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for n in Node
            if i <= self.acked[n, t]
        )

    @lemma("choosable entries")
    def choosable_is_in_later_leaders(self) -> bool:
        """Every choosable entry is in the logs of the leaders of all later terms.

        The quorum of `elect` shares a node with the quorum that can choose the entry. That node
        leaves the entry's term, so the entry stays choosable only if the node has acknowledged it.
        Then the winner has the entry too (`better_logs_have_choosable`).
        """
        return all(
            self.has(self.leader_log[u], i, t)
            # Take an entry that the leader of term t created, at index i.
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            # Suppose that it is choosable.
            for q in quorums(Node)
            if self.choosable(t, i, q)
            # Take a later term u that has had a leader.
            for u in Term
            if t < u and self.started(u)
        )

    @lemma("choosable entries")
    def later_entries_imply_choosable(self) -> bool:
        """A log with an entry at least as recent as a choosable entry also has the choosable one.

        Up to the recent entry, the log is that of the recent entry's term (`logs_follow_leaders`).
        This term either created the choosable entry, or began with it
        (`choosable_is_in_later_leaders`).
        """
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for n in Node
            for j in self.log[n].indices()
            if t < self.log[n][j].term or (t == self.log[n][j].term and i <= j)
        )

    @lemma("choosable entries")
    def better_logs_have_choosable(self) -> bool:
        """If a node has acknowledged a choosable entry, each log at least as up to date has it.

        The node still has the entry (`choosable_stays_in_logs`). So the other log ends in an entry
        that is at least as recent, and `later_entries_imply_choosable` applies.
        """
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for v in Node
            for n in Node
            if i <= self.acked[v, t] and self.up_to_date(n, v)
        )

    # --- Commitment

    @lemma("commitment")
    def commits_are_choosable(self) -> bool:
        """The last entry that a leader has committed is of its term, and a quorum acknowledged it.

        `commit` requires both, and no acknowledgement is ever taken back. So the entry stays
        choosable forever.
        """
        return all(
            self.has(self.leader_log[t], self.committed[t], t)
            and self.acknowledged(t, self.committed[t])
            for t in Term
            if self.committed[t] > 0
        )
