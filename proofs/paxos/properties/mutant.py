"""Paxos with an injected bug. No removed rule breaks validity, but this new action does."""

from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.language import action, require
from ionian.spec.paxos import Accepted, Paxos, Proposal


class Impatient(Paxos, variant=True):
    """If an acceptor could vote for a default value when no proposal arrives."""

    @action("{a} votes for {v} in ballot {b} without a proposal")
    def vote_unasked(self, a: Acceptor, b: Ballot, v: Value) -> None:
        """Acceptor a votes in the ballot that it has promised, without a proposal."""
        require(self.max_bal[a] == b)
        self.max_vote[a] = Proposal(b, v)
        self.accepteds |= {Accepted(a, b, v)}
