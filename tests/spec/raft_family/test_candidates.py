"""Every quorum can elect a node during a membership change, but only with these rules."""

import pytest

from ionian import check
from ionian.spec.language import Scope
from ionian.spec.raft import Node
from ionian.spec.raft_family.candidates import Candidates, is_named


class OnlyOpenChanges(Candidates):
    """The tempting fix: next voters may campaign, but not once their change is cancelled."""

    def may_stand(self, n: Node) -> bool:
        was_voter = n in self.last_committed().old_voters and self.is_current(n)
        return is_named(n, self.latest(n)) or was_voter


@pytest.mark.parametrize(
    "scope",
    [
        pytest.param(Scope(node=3, term=2, index=2), marks=pytest.mark.slow),
        pytest.param(Scope(node=4, term=2, index=2), marks=pytest.mark.long),
        pytest.param(Scope(node=3, term=2, index=3), marks=pytest.mark.long),
    ],
    ids=str,
)
def test_every_quorum_can_elect(scope):
    assert check(Candidates(scope), symmetry=True, workers=1).verdict == "holds"


@pytest.mark.long
@pytest.mark.parametrize(
    ("spec", "without", "steps"),
    [
        (Candidates, ["next voters stand"], 9),
        (Candidates, ["stand until the removal is committed"], 6),
        (OnlyOpenChanges, [], 9),
    ],
)
def test_fewer_candidates_leave_a_quorum_without_a_leader(spec, without, steps):
    trace = check(spec(without=without), symmetry=True, workers=1).trace
    assert (trace.violates, len(trace.steps)) == ("every_quorum_can_elect", steps)
