"""The lemmas that the proof of `impl/raft` imports, about a node and its incoming messages.

That proof evaluates them on one node's symbolic state. So each is a conjunction of `all(...)` over
messages and nodes, with at most one index variable. None reads a history variable of the proof.
Each is a theorem: it follows from the other lemmas.
"""

from ionian.proofs.raft.durable.reads import DurableReads
from ionian.spec.language import lemma
from ionian.spec.raft import Leadership, Node, Role
from ionian.spec.raft_family.durable_raft import DurableRaft


class FactsForTheCode(DurableReads, chapter=True):
    """What holds for a node, and for every message that can reach it."""

    optional_parts = DurableRaft.optional_parts

    @lemma("for the code")
    def logs_end_in_reached_terms(self) -> bool:
        """A node has reached the term of its last entry, in memory and on its disk."""
        return all(self.last_term(n) <= self.current_term[n] for n in Node) and all(
            self.disk_log[n][self.disk_log[n].last].term <= self.disk_term[n]
            for n in Node
            if self.disk_log[n].last > 0
        )

    @lemma("for the code")
    def leaders_are_recorded(self) -> bool:
        """A node in the role of leader was elected in its current term."""
        return all(
            Leadership(self.current_term[n], n) in self.leaders
            for n in Node
            if self.role[n] == Role.LEADER
        )

    @lemma("for the code")
    def received_requests_are_of_later_terms(self) -> bool:
        """The `last_log_term` of a RequestVote is lower than the request's own term."""
        return all(m.last_log_term < m.term for m in self.vote_requests)

    @lemma("for the code")
    def received_votes_follow_the_write(self) -> bool:
        """A vote from another node is for a term that the candidate has on its disk."""
        return all(
            m.term <= self.disk_term[m.candidate]
            for m in self.vote_replies
            if m.vote_granted and m.voter != m.candidate
        )

    @lemma("for the code")
    def received_acks_are_within_the_log(self) -> bool:
        """No node acknowledges more than the leader of the term has."""
        return all(
            m.match_index <= self.log[n].last
            for m in self.append_replies
            for n in Node
            if m.success and self.role[n] == Role.LEADER and self.current_term[n] == m.term
        )

    @lemma("for the code")
    def received_entries_are_from_leaders(self) -> bool:
        """An AppendEntries comes from the leader of its term, and this term is not 0."""
        return all(
            Leadership(m.term, m.leader) in self.leaders and m.term > 0
            for m in self.append_requests
        )

    @lemma("for the code")
    def received_entries_are_ordered(self) -> bool:
        """In an AppendEntries, terms never decrease from `prev_log_term` to the leader's term."""
        return all(
            (m.prev_log_index == 0) == (m.prev_log_term == 0)
            and m.prev_log_term <= m.term
            and all(
                m.entries[i].term > 0
                and m.prev_log_term <= m.entries[i].term
                and m.entries[i].term <= m.term
                and (i - 1 == m.entries.after or m.entries[i - 1].term <= m.entries[i].term)
                for i in m.entries.indices()
            )
            for m in self.append_requests
        )

    @lemma("for the code")
    def received_entries_follow_committed(self) -> bool:
        """An AppendEntries that starts within the committed entries passes the consistency check.

        This holds unless its term is stale.
        """
        return all(
            self.follows_on(n, m)
            for m in self.append_requests
            for n in Node
            if self.current_term[n] <= m.term and m.prev_log_index <= self.commit_index[n]
        )

    @lemma("for the code")
    def received_entries_keep_committed(self) -> bool:
        """An AppendEntries whose term is not stale agrees with the node's committed entries."""
        return all(
            self.log[n][i] == m.entries[i]
            for m in self.append_requests
            for n in Node
            if self.current_term[n] <= m.term
            for i in m.entries.indices()
            if i <= self.commit_index[n]
        )

    @lemma("for the code")
    def received_snapshots_match(self) -> bool:
        """A log that has the last entry of an AppendEntries has all entries of that message."""
        return all(
            self.log[n][i] == m.entries[i]
            for m in self.append_requests
            if m.entries.after < m.entries.last
            for n in Node
            if self.has(self.log[n], m.entries.last, m.entries[m.entries.last].term)
            for i in m.entries.indices()
        )

    @lemma("for the code")
    def received_echoes_were_sent(self) -> bool:
        """A heartbeat reply in a leader's term has no higher round than the leader has sent."""
        return not self.reads or all(
            m.round <= self.sent_round[n]
            for m in self.echoes
            for n in Node
            if self.role[n] == Role.LEADER and self.current_term[n] == m.term
        )
