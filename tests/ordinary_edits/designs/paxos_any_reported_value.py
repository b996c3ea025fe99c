"""Unsafe: a leader may adopt any reported vote, and not just the highest.

One acceptor votes for v1 in ballot 0, and the other two choose v2 in ballot 1. Ballot 2 hears of
both values, and chooses v1.
"""

from ionian import Quorum
from ionian.spec.paxos import Acceptor, Ballot, Paxos, Value


class AnyReportedValue(Paxos, variant=True):
    def safe_by_reports(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> bool:
        return not any(self.reports(m, b, q) for m in self.promises) or any(
            self.reports(m, b, q) and m.highest_vote is not None and m.highest_vote.value == v
            for m in self.promises
        )
