"""Why logs keep their entries, with snapshots, lost writes and changing quorums.

An entry is `intact` up to a term if all leaders after the entry's term, up to that one, have it. A
lemma that replaces one of Raft's keeps its name, so read "intact" for "choosable" in the names. No
lemma here depends on quorums.

Snapshots and lost writes change three things from Figure 2:

- A vote counts when it is sent. A crash may leave one on the disk that nobody has heard of.
- A leader that loses unwritten entries withdraws its own acknowledgement. It cannot lose an entry
  if it needed its own copy to commit that entry.
- A term may have a log before it has a leader: committed entries that a follower has passed on.
"""

from ionian.proofs.raft.deployed.history import DeployedHistory
from ionian.proofs.raft.history import Vote
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import lemma
from ionian.spec.raft import Node, Role


class DeployedLogs(DeployedHistory, chapter=True):
    """Lemmas about terms, logs and intact entries."""

    # --- Elections

    @lemma("terms and votes", uses=("candidates_have_a_term",))
    def leaders_have_a_term(self) -> bool:
        """Term 0 has no leader."""
        return all(x.term > 0 for x in self.leaders)

    @lemma("terms and votes")
    def candidates_have_a_term(self) -> bool:
        """A candidate's term is not 0, and is later than the terms of its entries."""
        return all(
            self.current_term[n] > 0
            and all(self.log[n][i].term < self.current_term[n] for i in self.log[n].indices())
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    @lemma("terms and votes")
    def leaders_were_elected(self) -> bool:
        """Each node in a term's `electors` has voted for the leader of that term."""
        return all(
            Vote(x.term, v, x.node) in self.votes
            for x in self.leaders
            for v in self.electors[x.term]
        )

    @lemma("terms and votes")
    def terms_begin(self) -> bool:
        """The entries of a leader's own term are exactly those appended after its election."""
        return all(
            self.began[u] <= self.leader_log[u].last
            and all(
                self.leader_log[u][i].term < u
                if i <= self.began[u]
                else self.leader_log[u][i].term == u
                for i in self.leader_log[u].indices()
            )
            for u in Term
            if self.started(u)
        )

    @lemma("acknowledgements")
    def only_followers_acknowledge(self) -> bool:
        """A node that has reported success in a term never leads that term.

        So `lose_unwritten` never loses an entry that a reply has acknowledged.
        """
        return all(
            m.term < self.current_term[m.follower]
            or (m.term == self.current_term[m.follower] and self.role[m.follower] == Role.FOLLOWER)
            for m in self.append_replies
            if m.success
        )

    # --- Snapshots, and terms without a leader

    @lemma("commitment")
    def snapshots_know_commit_points(self) -> bool:
        """A snapshot holds only what was committed in the node's term or before."""
        return all(
            self.snapshot_index[n] <= self.commit_point[self.current_term[n]].index for n in Node
        )

    @lemma("commitment")
    def append_entries_keep_committed(self) -> bool:
        """Up to its commit index or snapshot, a node accepts no conflicting AppendEntries."""
        return all(
            m.entries[i].term == self.log[n][i].term
            for m in self.append_requests
            for n in Node
            if self.current_term[n] <= m.term
            for i in m.entries.indices()
            if i <= self.commit_index[n] or i <= self.snapshot_index[n]
        )

    @lemma("commitment")
    def known_entries_are_in_term_logs(self) -> bool:
        """A node's committed entries are in the logs of its term and of later terms.

        Only the log of a term without a leader may be shorter.
        """
        return all(
            self.leader_log[t][i] == self.log[n][i]
            if i <= self.leader_log[t].last
            else not self.started(t)
            for n in Node
            for t in Term
            if self.current_term[n] <= t
            for i in self.log[n].indices()
            if i <= self.commit_index[n] or i <= self.snapshot_index[n]
        )

    @lemma("log shape")
    def no_leader_no_log(self) -> bool:
        """The log of a term without a leader has only entries committed before this term."""
        return all(
            i <= self.commit_point[t].index
            and i <= self.committed.last
            and self.leader_log[t][i] == self.committed[i]
            for t in Term
            if not self.started(t)
            for i in self.leader_log[t].indices()
        )

    @lemma("log shape")
    def own_entries_have_a_leader(self) -> bool:
        """A term with an entry has had a leader."""
        return all(
            self.started(t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
        )

    @lemma("log shape")
    def own_entries_end_the_log(self) -> bool:
        """If a node has an entry of its current term, its log ends with one that its leader has.

        So a node that commits such an entry uses a configuration of that term's leader.
        """
        return all(
            self.last_term(n) == t
            and self.started(t)
            and self.has(self.leader_log[t], self.log[n].last, t)
            and self.has(self.leader_log[t], i, t)
            for n in Node
            for t in Term
            if t == self.current_term[n]
            for i in self.log[n].indices()
            if self.log[n][i].term == t
        )

    @lemma("commitment")
    def term_logs_match_committed(self) -> bool:
        """Up to its commit point, the log of a term has only committed entries."""
        return all(
            i <= self.committed.last and self.leader_log[t][i] == self.committed[i]
            for t in Term
            for i in self.leader_log[t].indices()
            if i <= self.commit_point[t].index
        )

    # --- Intact entries survive

    @lemma("intact entries")
    def choosable_stays_in_logs(self) -> bool:
        """A node keeps an entry that it acknowledged, if all leaders up to its term have it."""
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            if i <= self.acked[n, t]
            for u in Term
            if self.current_term[n] <= u and self.intact(t, i, u)
        )

    @lemma("intact entries")
    def choosable_is_in_candidates(self) -> bool:
        """A candidate has each entry that a voter acknowledged and no leader since has lacked."""
        return all(
            self.has(self.log[x.candidate], i, t)
            for x in self.votes
            if self.role[x.candidate] == Role.CANDIDATE and x.term == self.current_term[x.candidate]
            for t in Term
            if t < x.term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            and i <= self.acked[x.voter, t]
            and self.intact(t, i, x.term)
        )

    @lemma("intact entries")
    def choosable_is_in_later_leaders(self) -> bool:
        """All leaders between an entry's term and its `spoiler` have the entry.

        `spoiler` is the first later term whose leader lacks the entry.
        """
        return all(
            self.has(self.leader_log[u], i, t)
            for t in Term
            for u in Term
            if t < u and self.started(u)
            for i in Index
            if i > 0 and self.intact(t, i, u)
        )

    @lemma("intact entries")
    def spoilers_lack(self) -> bool:
        """An entry's `spoiler` is a later term, whose leader lacks the entry."""
        return all(
            t < u and i > 0 and self.started(u) and not self.has(self.leader_log[u], i, t)
            for t in Term
            for i in Index
            for u in Term
            if u > 0 and self.spoiler[t, i] == u
        )

    @lemma("intact entries")
    def electors_of_spoilers_refuse(self) -> bool:
        """No node that elected the first leader to lack an entry ever acknowledges that entry."""
        return all(
            t < self.current_term[v]
            and (self.acked[v, t] < i or not self.has(self.leader_log[t], i, t))
            for t in Term
            for i in Index
            for u in Term
            if i > 0 and u > 0 and self.spoiler[t, i] == u
            for v in self.electors[u]
        )

    @lemma("intact entries")
    def later_leaders_agree(self) -> bool:
        """Up to an entry that no leader since has lacked, these leaders have the same log."""
        return all(
            self.agrees(self.leader_log[t], self.leader_log[u], i)
            for t in Term
            for u in Term
            if t <= u and self.started(u)
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t and self.intact(t, i, u)
        )

    @lemma("intact entries")
    def leaders_commit_choosable(self) -> bool:
        """A leader with an `intact` entry commits nothing that conflicts with the log up to it."""
        return all(
            self.leader_log[t][k] == self.committed[k]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for u in Term
            if self.started(u) and self.intact(t, i, u)
            for k in self.committed.indices()
            if k <= i and k <= self.commit_point[u].index
        )

    @lemma("intact entries")
    def committed_matches_choosable(self) -> bool:
        """No committed entry conflicts with the log up to an `intact` entry."""
        return all(
            self.leader_log[t][k] == self.committed[k]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for u in Term
            if self.intact(t, i, u)
            for k in self.committed.indices()
            if k <= i and k <= self.commit_point[u].index and self.commit_point[u].term <= u
        )

    @lemma("intact entries")
    def later_logs_match_choosable(self) -> bool:
        """No log of a later term conflicts with the log up to an `intact` entry."""
        return all(
            self.leader_log[t][k] == self.leader_log[u][k]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for u in Term
            if t <= u and self.intact(t, i, u)
            for k in self.leader_log[u].indices()
            if k <= i
        )

    @lemma("intact entries")
    def later_logs_match_holders(self) -> bool:
        """No log of a later term conflicts with a node's log up to an `intact` entry."""
        return all(
            self.log[n][k].term == self.leader_log[u][k].term
            for t in Term
            for n in Node
            for i in self.log[n].indices()
            if self.log[n][i].term == t
            for u in Term
            if t <= u and self.intact(t, i, u)
            for k in self.leader_log[u].indices()
            if k <= i
        )

    @lemma("intact entries")
    def later_entries_imply_choosable(self) -> bool:
        """A log with an entry at least as recent as an `intact` entry also has the latter."""
        return all(
            self.has(self.log[n], i, t)
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for n in Node
            for j in self.log[n].indices()
            for u in Term
            if self.log[n][j].term == u and (t < u or (t == u and i <= j)) and self.intact(t, i, u)
        )

    @lemma("intact entries")
    def append_entries_keep_choosable(self) -> bool:
        """No AppendEntries conflicts with a log up to an `intact` entry."""
        return all(
            m.entries[k].term == self.log[n][k].term
            for m in self.append_requests
            for t in Term
            if t <= m.term
            for n in Node
            for i in self.log[n].indices()
            if self.log[n][i].term == t and self.intact(t, i, m.term)
            for k in m.entries.indices()
            if k <= i
        )

    @lemma("intact entries")
    def grants_keep_choosable(self) -> bool:
        """A candidate whose log is as up to date as a voter's has the voter's `intact` entries."""
        return all(
            self.has(self.log[m.candidate], i, t)
            for m in self.vote_requests
            if self.role[m.candidate] == Role.CANDIDATE and m.term == self.current_term[m.candidate]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t and self.intact(t, i, m.term)
            for n in Node
            if self.has(self.log[n], i, t) and self.up_to_date(n, m)
        )

    # --- What a log shares with the committed log

    @lemma("shared entries")
    def shared_is_committed(self) -> bool:
        """Up to `shared`, a leader's log equals the committed log."""
        return all(
            self.shared[w] <= self.leader_log[w].last
            and self.agrees(self.leader_log[w], self.committed, self.shared[w])
            for w in Term
            if self.started(w)
        )

    @lemma("shared entries")
    def shared_is_greatest(self) -> bool:
        """After `shared`, a leader's log has no committed entry."""
        return all(
            i <= self.shared[w]
            for w in Term
            if self.started(w)
            for i in self.committed.indices()
            for t in Term
            if self.committed[i].term == t and self.has(self.leader_log[w], i, t)
        )

    @lemma("shared entries")
    def committed_entries_exist(self) -> bool:
        """A committed entry is in the log of the leader that created it."""
        return all(
            self.has(self.leader_log[t], i, t)
            for i in self.committed.indices()
            for t in Term
            if self.committed[i].term == t
        )

    @lemma("shared entries")
    def commit_points_are_shared(self) -> bool:
        """A leader's log equals the committed log at least up to its commit point."""
        return all(self.commit_point[w].index <= self.shared[w] for w in Term if self.started(w))

    @lemma("shared entries")
    def committed_terms_reached(self) -> bool:
        """An entry is not committed before its term."""
        return all(
            self.committed[i].term <= t and self.commit_point[t].term <= t
            for t in Term
            for i in self.committed.indices()
            if i <= self.commit_point[t].index
        )

    @lemma("shared entries")
    def logs_share(self) -> bool:
        """A node's log equals the committed log up to `shared` of its last term, and no further."""
        return all(
            i <= self.committed.last and self.log[n][i] == self.committed[i]
            if i <= self.shared[w]
            else not self.has(self.committed, i, self.log[n][i].term)
            for n in Node
            for w in Term
            if self.last_term(n) == w
            for i in self.log[n].indices()
        )
