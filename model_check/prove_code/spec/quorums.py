"""Quorums of the spec in a cluster of any size (`values/clusters.py`).

A path does not know which unseen nodes a set of the spec has. But the code has counted some nodes.
If all paths claim that each counted node is in the set, the set has at least as many unseen nodes.

For example, a candidate finds `len(votes)` large enough, and the path notes those nodes as a
*tally*. The spec's guard asks whether the nodes with a vote in the spec's state are a quorum.
`Support` claims that the last watched node has such a vote if it was counted. That node is
arbitrary, so the same holds for each unseen one. Only then does it assume the bound on their
number.
"""

from collections.abc import Callable, Sequence

from ionian.model_check.prove_code.values.clusters import Cluster, Subset, Tally, at_most
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.terms import all_of, implies, key_of


class Support:
    """The nodes behind some steps. All quorums in these steps must have the same unseen nodes.

    The obligation's choice of the tally must not depend on which nodes are watched.
    """

    def __init__(
        self, cluster: Cluster, tallies: Sequence[Tally], when: bool, shows: bool = True
    ) -> None:
        """`when` is the condition under which the steps are taken.

        `shows` is a further fact that must follow if any node was counted. It must mention no peer,
        so that what is claimed for a watched node also follows from an unseen one.
        """
        self._cluster = cluster
        self._tallies = [tally for tally in tallies if tally.role == cluster.role]
        self._when = when
        self._shows = shows
        self._supporters: dict[tuple[object, ...], Subset] = {}

    def is_quorum(
        self, watched: Sequence[bool], among: Subset | None = None, size: int | None = None
    ) -> bool:
        """Whether a set with these watched nodes has a majority of a group, or of the cluster.

        With a `size`, a quorum has so many nodes instead.
        """
        group = among or Subset(self._cluster.present, self._cluster.unseen)

        def is_enough(count: int) -> bool:
            return 2 * count > group.size() if size is None else count >= size

        flags = tuple(all_of(*pair) for pair in zip(watched, group.flags, strict=True))
        key = tuple(
            map(key_of, (*group.flags, group.unseen, group.which, -1 if size is None else size))
        )
        if key not in self._supporters:
            supporters = Subset(flags, at_most("unseen nodes that pass", group.unseen))
            self._rest_on(self._last_quorum(group, among is None, is_enough), supporters)
            self._supporters[key] = supporters
        first = self._supporters[key]
        now.run.claim("The quorums of one step agree.", flags[-1] == first.flags[-1])
        return is_enough(sum(flags) + first.unseen)

    def _last_quorum(
        self, group: Subset, is_the_cluster: bool, is_enough: Callable[[int], bool]
    ) -> Tally:
        """The latest tally for this group that is large enough, or else an empty one."""
        latest = Tally(self._cluster.role, False, 0, 0)
        for tally in self._tallies:
            is_for_it = is_the_cluster or (tally.among is not None and tally.among.equals(group))
            latest = latest.unless(all_of(is_for_it, is_enough(tally.size)), tally)
        return latest

    def _rest_on(self, tally: Tally, supporters: Subset) -> None:
        """Claim that each counted node is a supporter, and then assume that of the unseen ones."""
        counts = implies(all_of(self._when, tally.has_the_last), supporters.flags[-1])
        now.run.claim("Each node that the code counts for a quorum counts in the spec.", counts)
        claim = "Each node that the code counts for a quorum shows what the step needs."
        now.run.claim(claim, implies(tally.has_the_last, self._shows))
        now.run.assume(implies(self._when, tally.unseen <= supporters.unseen))
        now.run.assume(implies(tally.unseen > 0, self._shows))
