"""Correct answers to each exercise, in other forms than the printed solution."""

CORRECT = {
    "acting_leaders": [
        """all(any(x.node == n and x.term == self.current_term[n] for x in self.leaders)
            for n in Node if self.role[n] == Role.LEADER)""",
        """not any(self.role[n] == Role.LEADER
            and Leadership(self.current_term[n], n) not in self.leaders for n in Node)""",
        """all(is_quorum({v for v in Node if Vote(self.current_term[n], v, n) in self.votes}, Node)
            for n in Node if self.role[n] == Role.LEADER)""",
    ],
    "single_entries": [
        """all(0 < m.index <= self.leader_log[m.term].last
            and self.leader_log[m.term][m.index] == m.entry_term
            and (m.index == 1 or self.leader_log[m.term][m.index - 1] == m.prev_term)
            for m in self.messages)""",
        """all(0 < m.index <= self.leader_log[m.term].last for m in self.messages)
            and all(m == Append(m.term, i, self.leader_log[m.term][i],
                                self.term_before(self.leader_log[m.term], i))
            for m in self.messages for i in self.leader_log[m.term].indices() if i == m.index)""",
        """all(m.index <= self.leader_log[m.term].last
            and self.leader_log[m.term][m.index] == m.entry_term
            and self.term_before(self.leader_log[m.term], m.index) == m.prev_term
            for m in self.messages if m.index > 0)""",
        """all(m.index in self.leader_log[m.term].indices()
            and self.leader_log[m.term][m.index] == m.entry_term
            and m.prev_term == (self.leader_log[m.term][m.index - 1] if m.index > 1 else 0)
            for m in self.messages)""",
        """all(any(m == Append(m.term, i, self.leader_log[m.term][i],
                               self.term_before(self.leader_log[m.term], i))
                for i in self.leader_log[m.term].indices())
            for m in self.messages)""",
        """all(any(i == m.index and self.leader_log[m.term][i] == m.entry_term
                and self.term_before(self.leader_log[m.term], i) == m.prev_term
                for i in self.leader_log[m.term].indices())
            for m in self.messages)""",
        """all(any(m == Append(t, i, self.leader_log[t][i], self.term_before(self.leader_log[t], i))
                for t in Term for i in self.leader_log[t].indices())
            for m in self.messages)""",
    ],
    "one_start": [
        """all(any(all(t <= self.current_term[v] for v in q) for q in quorums(Node))
            for t in Term if self.started(t))""",
        """all(is_quorum({v for v in Node if self.current_term[v] >= t}, Node)
            for t in Term if self.leader[t] is not None)""",
        """not any(self.started(t) and all(self.current_term[v] < t for v in q)
            for t in Term for q in quorums(Node))""",
        """all(not is_quorum({v for v in Node if self.current_term[v] < t}, Node)
            for t in Term if self.started(t))""",
    ],
    "late_replies": [
        "not any(self.acked[m.follower, m.term] < m.index for m in self.replies)",
        """all(i <= self.acked[n, t] for n in Node for t in Term for i in Index
            if Reply(t, n, i) in self.replies)""",
        """all(m.index <= self.acked[m.follower, m.term] <= self.leader_log[m.term].last
            and m.term <= self.current_term[m.follower] for m in self.replies)""",
    ],
    "kept_promises": [
        """all(self.max_bal[m.acceptor] is not None and self.max_bal[m.acceptor] >= m.ballot
            for m in self.promises)""",
        """all(any(self.max_bal[m.acceptor] == b for b in Ballot if m.ballot <= b)
            for m in self.promises)""",
        """not any(self.below(self.max_bal[a], m.ballot)
            for a in Acceptor for m in self.promises if m.acceptor == a)""",
    ],
    "settled_nodes": [
        """not any(self.settled[n] and self.config[n] != self.base
            for n in Node if not self.is_behind(self.end[n], self.committed))""",
        """all(self.config[n].voters == self.base.voters
            and self.config[n].old_voters == self.base.old_voters
            for n in Node if self.settled[n] and self.is_current(n))""",
        """all(self.config[n] == self.base for n in Node
            if self.end[n] == self.committed or (self.settled[n] and self.is_current(n)))""",
    ],
    "follower_reads": [
        "self.log[n].last >= self.read_index and self.last_term(n) >= self.read_term",
        "self.log[n].last >= self.read_index and self.last_term(n) == self.read_term",
        "self.read_index <= self.acked[n, self.read_term]",
        """self.current_term[n] == self.read_term
            and self.has(self.log[n], self.read_index, self.read_term)""",
        """any(self.log[n][i].term == self.read_term
            for i in self.log[n].indices() if i >= self.read_index)""",
        """self.last_term(n) > self.read_term
            or (self.last_term(n) == self.read_term and self.log[n].last >= self.read_index)""",
        """0 < self.read_index <= self.log[n].last
            and self.log[n][self.read_index].term >= self.read_term""",
        "any(self.read_index <= self.acked[n, t] for t in Term if t >= self.read_term)",
    ],
    "helpful_answers": [
        "self.candidate is None or self.supporters(self.candidate) <= self.votes | self.waiting",
        """all(v in self.votes for c in Node if self.candidate == c
            for v in self.live - self.waiting if self.last[v] <= self.last[c])""",
        """self.candidate is None
            or is_quorum(self.votes | (self.waiting & self.supporters(self.candidate)), Node)""",
        "self.candidate is None or self.votes == self.supporters(self.candidate) - self.waiting",
    ],
}
