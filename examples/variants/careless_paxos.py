"""A buggy Paxos. `ionian check` finds two chosen values, and the earlier step that causes this."""

from ionian import Quorum
from ionian.spec.abstract.consensus import Value
from ionian.spec.abstract.voting import Acceptor, Ballot
from ionian.spec.paxos import Paxos


class CarelessPaxos(Paxos, variant=True):
    """Paxos whose leader proposes any value as soon as one promise reports no vote."""

    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        """Whether v may be proposed. All members of q would have to report no vote."""
        return super().safe_by_reports(b, v, q) or any(
            m.ballot == b and m.acceptor in q and m.highest_vote is None for m in self.promises
        )
