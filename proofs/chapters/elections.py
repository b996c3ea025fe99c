"""The stages in which `1-inductive-invariants.md` proves Election Safety.

`Stage1` is the election of `spec/raft.py`, without logs, so that a whole state fits on a few lines.
Each stage up to `Stage7` adds one lemma, and all but one are those of the real proof, from
`proofs/raft/election_safety.py`. `Stage8` has exactly the real proof's lemmas. Run one:

    ionian prove proofs/chapters/elections.py:Stage1
"""

from ionian.proofs.raft.election_safety import RaftElections
from ionian.proofs.raft.history import Vote
from ionian.spec.abstract.replicated_log import Term
from ionian.spec.language import (
    History,
    Map,
    Option,
    Protocol,
    Scope,
    Set,
    action,
    invariant,
    is_quorum,
    lemma,
    record,
    require,
)
from ionian.spec.raft import Leadership, Node, Role, VoteReply


@record
class RequestVote:
    """A candidate asks all nodes for their votes."""

    term: Term
    candidate: Node


class Stage1(Protocol):
    """Raft's elections, and Election Safety without any lemma."""

    default_scope = Scope(node=3, term=2)
    order = (Term, Node)

    current_term: Map[Node, Term]
    role: Map[Node, Role]
    voted_for: Map[Node, Option[Node]]
    votes_granted: Map[Node, Set[Node]]
    """On candidates: the votes that they have counted."""
    vote_requests: Set[RequestVote]
    vote_replies: Set[VoteReply]
    votes: History[Set[Vote]]
    """Every vote ever cast."""
    leaders: History[Set[Leadership]]
    """Every election ever won."""

    def init(self) -> None:
        """All nodes are followers, and nothing has happened."""
        self.current_term = Map({n: Term(0) for n in Node})
        self.role = Map({n: Role.FOLLOWER for n in Node})
        self.voted_for = Map({n: None for n in Node})
        self.votes_granted = Map({n: Set() for n in Node})
        self.vote_requests = Set()
        self.vote_replies = Set()
        self.votes = Set()
        self.leaders = Set()

    @action
    def timeout(self, n: Node) -> None:
        """Node n enters the next term, votes for itself, and asks for votes."""
        require(self.role[n] != Role.LEADER)
        self.current_term[n] = self.current_term[n] + 1
        self.role[n] = Role.CANDIDATE
        self.voted_for[n] = n
        self.votes_granted[n] = Set({n})
        self.votes |= {Vote(self.current_term[n], n, n)}
        self.vote_requests |= {RequestVote(self.current_term[n], n)}

    @action
    def handle_request_vote(self, n: Node, m: RequestVote) -> None:
        """Node n votes for a candidate of its own term."""
        require(m in self.vote_requests and m.term == self.current_term[n] and n != m.candidate)
        is_free = self.voted_for[n] is None or self.voted_for[n] == m.candidate
        require(is_free, rule="vote once per term")
        self.voted_for[n] = m.candidate
        self.votes |= {Vote(m.term, n, m.candidate)}
        self.vote_replies |= {VoteReply(m.term, n, m.candidate, True)}

    @action
    def handle_vote_reply(self, n: Node, m: VoteReply) -> None:
        """Candidate n counts a vote."""
        require(m in self.vote_replies and m.candidate == n and m.vote_granted)
        require(self.role[n] == Role.CANDIDATE)
        require(m.term == self.current_term[n], rule="ignore stale-term messages")
        self.votes_granted[n] |= {m.voter}

    @action
    def become_leader(self, n: Node) -> None:
        """Candidate n has counted a quorum, and wins."""
        require(self.role[n] == Role.CANDIDATE)
        require(is_quorum(self.votes_granted[n], Node), rule="leader needs a majority of votes")
        self.role[n] = Role.LEADER
        self.votes_granted[n] = Set()
        self.leaders |= {Leadership(self.current_term[n], n)}

    @action
    def step_down(self, n: Node, t: Term) -> None:
        """Node n becomes a follower, because it restarts or hears of a later term t."""
        require(self.current_term[n] <= t)
        if self.current_term[n] < t:
            self.current_term[n] = t
            self.voted_for[n] = None
        self.role[n] = Role.FOLLOWER
        self.votes_granted[n] = Set()

    @invariant
    def election_safety(self) -> bool:
        """At most one leader is elected in a term."""
        return all(x.node == y.node for x in self.leaders for y in self.leaders if x.term == y.term)


class Stage2(Stage1):
    """A leader has the votes of a quorum."""

    leaders_were_elected = RaftElections.leaders_were_elected


class Stage3(Stage2):
    """A candidate counts only real votes."""

    counted_votes_were_cast = RaftElections.counted_votes_were_cast


class Stage4(Stage3):
    """A reply reports a real vote."""

    grants_are_votes = RaftElections.grants_are_votes


class Stage5(Stage4):
    """No node votes twice in a term."""

    one_vote_per_term = RaftElections.one_vote_per_term


class Stage6(Stage5):
    """No vote is from the future."""

    @lemma("terms and votes")
    def votes_within_terms(self) -> bool:
        """A voter has reached the term of each of its votes."""
        return all(x.term <= self.current_term[x.voter] for x in self.votes)


class Stage7(Stage6):
    """A node remembers its vote. This closes the proof."""

    vote_is_remembered = RaftElections.vote_is_remembered


class Stage8(Stage7):
    """The stronger `votes_within_terms` of the real proof, and the lemma that it needs."""

    votes_within_terms = RaftElections.votes_within_terms
    requests_within_terms = RaftElections.requests_within_terms
