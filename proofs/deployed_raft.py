"""Why DeployedRaft is safe for any cluster size.

It is the proof of Raft with three changes:

- A vote counts when it is sent. `vote_in_silence` writes one without comparing logs.
- A leader that loses entries takes back its own acknowledgement of them.
- A term may have a log before it has a leader: committed entries that a follower has passed on.
"""

from __future__ import annotations

from proofs.raft import RaftProof
from proofs.raft_history import Vote
from spec.deployed_raft import DeployedRaft
from spec.language import action, is_quorum, lemma, quorums
from spec.raft import Node, RequestVote, Role
from spec.replicated_log import Index, Term


class DeployedRaftProof(RaftProof, DeployedRaft):
    """DeployedRaft with the history variables and lemmas of Raft, and a few more."""

    theorems = (
        "term_logs_match_committed",
        "known_entries_are_in_term_logs",
        "later_leaders_agree",
        "committed_matches_choosable",
        "later_logs_match_choosable",
        "later_logs_match_holders",
        *RaftProof.theorems[1:6],
        "winner_has_the_reason",
        *RaftProof.theorems[6:],
        "winner_extends_the_log",
    )

    # --- History

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        """Only a granted request is a vote, whatever `voted_for` says."""
        earlier = self.votes
        super().handle_request_vote(n, m)
        if not self.grants_vote(n, m):
            self.votes = earlier

    @action
    def lose_unwritten(self, n: Node, last: Index) -> None:
        """The leader has acknowledged only what it has written."""
        super().lose_unwritten(n, last)
        self.acked[n, self.current_term[n]] = last

    @action
    def acknowledge_committed(self, n: Node) -> None:
        """This is an acknowledgement."""
        super().acknowledge_committed(n)
        self.pass_on(n, self.commit_index[n])
        self.acked[n, self.current_term[n]] = max(self.acked[n, self.current_term[n]], self.commit_index[n])

    def pass_on(self, n: Node, last: Index) -> None:
        """Begin the log of a term without a leader. Whoever wins it will have these committed entries."""
        if not self.started(self.current_term[n]):
            self.leader_log[self.current_term[n]] = self.leader_log[self.current_term[n]].extend(self.log[n].window(Index(0), last))

    def wins(self, n: Node) -> bool:
        """Whether node n is a candidate with enough votes."""
        return self.role[n] == Role.CANDIDATE and is_quorum(self.votes_granted[n], Node)

    # --- Lemmas of Raft that are false here. Without a decorator, they are no lemmas any more.

    def remembered_vote_was_cast(self) -> bool:
        """False after `vote_in_silence`."""
        return True

    def append_entries_come_from_leaders(self) -> bool:
        """False after `share_snapshot`."""
        return True

    @lemma("terms and votes")
    def candidates_have_a_term(self) -> bool:
        """A candidate's term is not 0, and is later than the terms of its entries."""
        return all(
            self.current_term[n] > 0 and all(self.log[n][i].term < self.current_term[n] for i in self.log[n].indices())
            for n in Node
            if self.role[n] == Role.CANDIDATE
        )

    # --- Leaders that lose entries

    @lemma("acknowledgements")
    def only_followers_acknowledge(self) -> bool:
        """A node that has reported success in a term never leads that term. So no reply promises what `lose_unwritten` loses."""
        return all(
            m.term < self.current_term[m.follower] or (m.term == self.current_term[m.follower] and self.role[m.follower] == Role.FOLLOWER)
            for m in self.append_replies
            if m.success
        )

    @lemma("commitment")
    def commit_points_are_counted(self) -> bool:
        """A leader's `counted` covers every entry on which a commit point of its term rests, unless a quorum of the others has it."""
        return all(
            self.commit_point[t].by <= self.counted[n] or is_quorum({p for p in Node if p != n and self.commit_point[t].by <= self.match_index[n, p]}, Node)
            for t in Term
            if self.commit_point[t].index > 0
            for n in Node
            if self.role[n] == Role.LEADER and self.commit_point[t].term == self.current_term[n]
        )

    # --- Snapshots

    @lemma("commitment")
    def snapshots_know_commit_points(self) -> bool:
        """A snapshot holds only what was committed in the node's term or before."""
        return all(self.snapshot_index[n] <= self.commit_point[self.current_term[n]].index for n in Node)

    @lemma("commitment")
    def append_entries_keep_committed(self) -> bool:
        """No AppendEntries that a node accepts conflicts with its log up to its commit index or its snapshot."""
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
        """What a node knows to be committed is in the logs of its term and of later ones, unless they have no leader and are shorter."""
        return all(
            self.leader_log[t][i] == self.log[n][i] if i <= self.leader_log[t].last else not self.started(t)
            for n in Node
            for t in Term
            if self.current_term[n] <= t
            for i in self.log[n].indices()
            if i <= self.commit_index[n] or i <= self.snapshot_index[n]
        )

    # --- Terms without a leader

    @lemma("log shape")
    def no_leader_no_log(self) -> bool:
        """The log of a term without a leader has only entries that were committed before this term."""
        return all(
            i <= self.commit_point[t].index and i <= self.committed.last and self.leader_log[t][i] == self.committed[i]
            for t in Term
            if not self.started(t)
            for i in self.leader_log[t].indices()
        )

    @lemma("log shape")
    def own_entries_have_a_leader(self) -> bool:
        """A term with an entry has had a leader."""
        return all(self.started(t) for t in Term for i in self.leader_log[t].indices() if self.leader_log[t][i].term == t)

    @lemma("commitment")
    def term_logs_match_committed(self) -> bool:
        """Up to its commit point, the log of a term has only committed entries."""
        return all(
            i <= self.committed.last and self.leader_log[t][i] == self.committed[i]
            for t in Term
            for i in self.leader_log[t].indices()
            if i <= self.commit_point[t].index
        )

    @lemma("commitment")
    def winner_has_the_reason(self) -> bool:
        """A winner has the entry on which the commit point of its term rests."""
        return all(
            self.started(s)
            and self.commit_point[t].index <= min(self.commit_point[t].by, self.commit_point[s].index)
            and self.has(self.log[n], self.commit_point[t].by, s)
            for n in Node
            if self.wins(n)
            for t in Term
            if t == self.current_term[n] and self.commit_point[t].index > 0
            for s in Term
            if s == self.commit_point[t].term
        )

    @lemma("commitment")
    def winner_extends_the_log(self) -> bool:
        """A winner has all that the log of its term has so far."""
        return all(self.agrees(self.leader_log[t], self.log[n], self.leader_log[t].last) for n in Node if self.wins(n) for t in Term if t == self.current_term[n])

    @lemma("choosable entries")
    def committed_matches_choosable(self) -> bool:
        """No committed entry conflicts with the log up to a choosable entry."""
        return all(
            self.leader_log[t][k] == self.committed[k]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for u in Term
            for k in self.committed.indices()
            if k <= i and k <= self.commit_point[u].index and self.commit_point[u].term <= u
        )

    @lemma("choosable entries")
    def later_logs_match_choosable(self) -> bool:
        """No log of a later term conflicts with the log up to a choosable entry."""
        return all(
            self.leader_log[t][k] == self.leader_log[u][k]
            for t in Term
            for i in self.leader_log[t].indices()
            if self.leader_log[t][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for u in Term
            if t <= u
            for k in self.leader_log[u].indices()
            if k <= i
        )

    @lemma("choosable entries")
    def later_logs_match_holders(self) -> bool:
        """The same for the log of a node that has the entry. So `drop_conflict` keeps it."""
        return all(
            self.log[n][k].term == self.leader_log[u][k].term
            for t in Term
            for n in Node
            for i in self.log[n].indices()
            if self.log[n][i].term == t
            for q in quorums(Node)
            if self.choosable(t, i, q)
            for u in Term
            if t <= u
            for k in self.leader_log[u].indices()
            if k <= i
        )
