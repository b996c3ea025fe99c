"""Unsafe: a leader may propose any value if three acceptors outside its quorum report no vote.

Of seven acceptors, four choose v1 in ballot 0. Ballot 1 takes these as its quorum, hears from the
other three as well, and chooses v2.

The bug is beyond the scopes: with fewer acceptors, no three are outside a quorum.
"""

from ionian import Quorum, Set
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Promise, Value


class ThreeEmptyReports(Paxos, variant=True):
    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        others = Set({a for a in Acceptor if a not in q and Promise(a, b, None) in self.promises})
        return len(others) >= 3 or super().safe_by_reports(b, v, q)
