"""Quorums of the spec in a cluster of any size (`values/clusters.py`).

A path does not know which unseen nodes a set of the spec has. But the code has counted some nodes.
If all paths claim that each counted node is in the set, the set has at least as many unseen nodes.
"""

from __future__ import annotations

from collections.abc import Sequence

from ionian.model_check.symbolic.values.clusters import Cluster, Tally
from ionian.model_check.symbolic.values.rows import Rows
from ionian.model_check.symbolic.values.run import now
from ionian.model_check.symbolic.values.terms import all_of, implies


class Support:
    """The nodes behind some steps. All quorums in these steps must have the same unseen nodes.

    The obligation's choice of the tally must not depend on which nodes are watched.
    """

    def __init__(self, cluster: Cluster, tallies: Sequence[Tally], when: bool) -> None:
        self._cluster = cluster
        self._when = when
        self._tally = Tally(cluster.role, False, 0, 0)
        for tally in tallies:  # the last majority counts
            if tally.role == cluster.role:
                self._tally = self._tally.unless(2 * tally.size > cluster.size(), tally)
        self._first: bool | None = None
        self._unseen = Rows.of_members(cluster).some_unseen()

    def shows(self, fact: bool) -> None:
        """Each counted node implies a fact that speaks of no peer. So an unseen one does, too."""
        claim = "Each node that the code counts for a quorum shows what the step needs."
        now.run.claim(claim, implies(self._tally.has_the_last, fact))
        now.run.assume(implies(self._tally.unseen > 0, fact))

    def is_quorum(self, watched: Sequence[bool]) -> bool:
        """For a set that has these of the watched nodes."""
        cluster = self._cluster
        members = [all_of(*pair) for pair in zip(watched, cluster.present, strict=True)]
        if self._first is None:
            self._first = members[-1]
            counts = implies(all_of(self._when, self._tally.has_the_last), members[-1])
            now.run.claim("Each node that the code counts for a quorum counts in the spec.", counts)
            now.run.assume(implies(self._when, self._tally.unseen <= self._unseen))
        now.run.claim("The quorums of one step agree.", members[-1] == self._first)
        return 2 * (sum(members) + self._unseen) > cluster.size()
