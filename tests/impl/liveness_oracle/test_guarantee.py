"""The faults under which liveness is guaranteed."""

from functools import partial
from random import Random

import pytest

from ionian.impl.liveness_oracle.guarantee import (
    LivenessGuarantee,
    Outage,
    decides,
    draw_outage,
    is_guaranteed,
    within_guarantee,
)
from ionian.impl.raft import Members

NODES = (1, 2, 3)
MAJORITY = partial(decides, Members(NODES))
WHOLE, SMALLER = LivenessGuarantee(10, 100), LivenessGuarantee(10, 100, bears_cuts=False)


@pytest.mark.parametrize(
    ("down", "cuts", "whole", "smaller"),
    [
        ({1}, [], True, True),
        ({1, 2}, [], False, False),
        ({3}, [(1, 2)], False, False),
        ((), [(1, 2)], True, True),
        ((), [(1, 2), (2, 1)], True, False),
        ((), [(2, 1), (3, 1)], True, False),
        ((), [(2, 1), (3, 1), (1, 2), (1, 3)], True, True),
        ((), [(1, 2), (2, 3), (3, 1)], False, False),
    ],
)
def test_the_options_decide_which_cuts_are_borne(down, cuts, whole, smaller):
    outage = Outage(frozenset(down), frozenset(cuts))
    for promise, expected in ((WHOLE, whole), (SMALLER, smaller)):
        assert is_guaranteed(outage, promise, NODES, MAJORITY) is expected
        repaired = within_guarantee(outage, promise, NODES, MAJORITY)
        assert (repaired == outage) is expected
        assert is_guaranteed(repaired, promise, NODES, MAJORITY)


def test_each_way_to_break_a_leader_is_drawn_and_leaves_a_quorum():
    drawn = {draw_outage(Random(seed), NODES, 1, MAJORITY) for seed in range(3000)}
    assert all(is_guaranteed(outage, WHOLE, NODES, MAJORITY) for outage in drawn)
    assert len({o.cuts for o in drawn if all(1 in link for link in o.cuts)}) == 2**4
    assert Outage(frozenset({1})) in drawn
