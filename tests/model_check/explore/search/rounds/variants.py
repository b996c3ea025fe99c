"""Raft with leadership transfer, and with the messages of PreVote. Neither fits into rounds."""

from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Map, Set, Volatile, action, is_quorum, record, require
from ionian.spec.raft import Node, Raft, Role


@record
class TimeoutNow:
    term: Term
    target: Node


@record
class PreVote:
    term: Term
    """The term that the candidate would begin."""
    candidate: Node
    last_log_index: Index
    last_log_term: Term


@record
class PreVoteReply:
    term: Term
    voter: Node
    candidate: Node
    granted: bool


class Transfer(Raft, variant=True):
    timeout_nows: Set[TimeoutNow]

    def init(self) -> None:
        super().init()
        self.timeout_nows = Set()

    @action
    def transfer(self, n: Node, p: Node) -> None:
        require(self.role[n] == Role.LEADER and p != n)
        require(self.match_index[n, p] == self.log[n].last)
        self.timeout_nows |= {TimeoutNow(self.current_term[n], p)}

    @action
    def handle_timeout_now(self, n: Node, m: TimeoutNow) -> None:
        require(m in self.timeout_nows)
        require(m.target == n and m.term == self.current_term[n])
        super().timeout(n)


class WithPreVotes(Raft, variant=True):
    pre_votes: Volatile[Map[Node, Set[Node]]]
    pre_vote_requests: Set[PreVote]
    pre_vote_replies: Set[PreVoteReply]

    def init(self) -> None:
        super().init()
        self.pre_votes = Map({n: Set() for n in Node})
        self.pre_vote_requests = Set()
        self.pre_vote_replies = Set()

    @action
    def ask_for_pre_votes(self, n: Node) -> None:
        require(self.role[n] != Role.LEADER)
        self.pre_votes[n] = Set({n})
        self.pre_vote_requests |= {
            PreVote(self.current_term[n] + 1, n, self.log[n].last, self.last_term(n))
        }

    @action
    def handle_pre_vote(self, n: Node, m: PreVote) -> None:
        require(m in self.pre_vote_requests)
        require(n != m.candidate)
        is_recent = m.last_log_term > self.last_term(n) or (
            m.last_log_term == self.last_term(n) and m.last_log_index >= self.log[n].last
        )
        if m.term > self.current_term[n] and is_recent:
            self.pre_vote_replies |= {PreVoteReply(m.term, n, m.candidate, True)}
        else:
            self.pre_vote_replies |= {PreVoteReply(self.current_term[n], n, m.candidate, False)}

    @action
    def handle_pre_vote_reply(self, n: Node, m: PreVoteReply) -> None:
        require(m in self.pre_vote_replies)
        require(m.candidate == n and n in self.pre_votes[n])
        if m.granted:
            require(m.term == self.current_term[n] + 1)
            self.pre_votes[n] |= {m.voter}
        else:
            self.observe_term(n, m.term)

    @action
    def timeout(self, n: Node) -> None:
        require(is_quorum(self.pre_votes[n], Node))
        super().timeout(n)
        self.pre_votes[n] = Set()


class WithBoth(WithPreVotes, variant=True):
    timeout_nows: Set[TimeoutNow]

    def init(self) -> None:
        super().init()
        self.timeout_nows = Set()

    @action
    def transfer(self, n: Node, p: Node) -> None:
        require(self.role[n] == Role.LEADER and p != n)
        require(self.match_index[n, p] == self.log[n].last)
        self.timeout_nows |= {TimeoutNow(self.current_term[n], p)}

    @action
    def handle_timeout_now(self, n: Node, m: TimeoutNow) -> None:
        """The target of a transfer needs no pre-votes."""
        require(m in self.timeout_nows)
        require(m.target == n and m.term == self.current_term[n])
        self.pre_votes[n] = Set(Node)
        super().timeout(n)
