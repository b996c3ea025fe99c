"""The exercise of chapter 4: what a late reply still proves. Write the missing lemma."""

from ionian.proofs.raft.one_page.proof import OnePageRaftProof
from ionian.spec.abstract.one_page_raft import Node
from ionian.spec.abstract.replicated_log import Index, Term
from ionian.spec.language import Map, Scope, Set, action, invariant, lemma, record, require


@record
class Reply:
    """A follower tells the leader of `term` that it has that leader's log up to `index`."""

    term: Term
    follower: Node
    index: Index


class LateReplies(OnePageRaftProof):
    """Raft on one page, in which replies take any time to reach the leader."""

    default_scope = Scope(node=3, term=2, index=1, value=1)

    replies: Set[Reply]
    """All replies ever sent."""
    match_index: Map[tuple[Node, Term], Index]
    """The highest index that the leader of the term has heard from the node."""

    def init(self) -> None:
        """No reply has been sent."""
        super().init()
        self.replies = Set()
        self.match_index = Map({(n, t): Index(0) for n in Node for t in Term})

    @action
    def copy(self, n: Node, t: Term) -> None:
        """Node n replaces its log with that of term t, and replies."""
        super().copy(n, t)
        self.replies |= {Reply(t, n, self.log[n].last)}

    @action
    def handle_reply(self, m: Reply) -> None:
        """The leader of the reply's term notes it."""
        require(m in self.replies and self.match_index[m.follower, m.term] < m.index)
        self.match_index[m.follower, m.term] = m.index

    @invariant
    def matches_are_acknowledged(self) -> bool:
        """A leader counts only what a node has acknowledged in the leader's term."""
        return all(self.match_index[n, t] <= self.acked[n, t] for n in Node for t in Term)

    @lemma("exercise")
    def your_lemma(self) -> bool:
        """What each reply in `replies` says about its follower, however old the reply is."""
        return True  # Replace this line.
