"""Correct: Paxos with one more invariant, which is true but not inductive.

A proposal needs promises, and a promise needs a request. No lemma states the latter.
"""

from ionian import invariant
from ionian.spec.paxos import Paxos


class AddedInvariant(Paxos, variant=True):
    @invariant
    def each_proposal_had_a_request(self) -> bool:
        return all(any(p.ballot == m.ballot for p in self.prepares) for m in self.accepts)
