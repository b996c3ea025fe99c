"""Unsafe: a leader may propose any value if one member of its quorum reports no vote.

Two acceptors choose v1 in ballot 0. Ballot 1 hears from one of them and the third, and chooses v2.
"""

from ionian import Quorum
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Promise, Value


class OneEmptyReport(Paxos, variant=True):
    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        has_empty_report = any(Promise(a, b, None) in self.promises for a in q)
        return has_empty_report or super().safe_by_reports(b, v, q)
