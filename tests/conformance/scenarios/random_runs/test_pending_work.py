"""The runs that interrupt pending work reach each pair, and find leftover state."""

from dataclasses import replace

import pytest

from benchmarks.pairs import CORES, count
from ionian.conformance.campaign import IMPLEMENTATIONS, MIX, SEEDS
from tests.conformance.mutants.stale_mutants import STALE

pytestmark = [pytest.mark.inside, pytest.mark.slow]


def planned_runs(runs):
    for seed in range(SEEDS):
        plan = runs.plan(seed, MIX[seed % len(MIX)])
        yield from (planned for planned in plan if planned.func == runs.with_pending_work)


@pytest.mark.parametrize("core", CORES)
def test_exactly_the_possible_pairs_are_reached(core):
    reached = count(core, of_pending_work=True)
    assert [pair for pair in sorted(CORES[core].pairs()) if not reached[pair]] == []
    assert [pair for pair in CORES[core].impossible if reached[pair]] == []


@pytest.mark.parametrize("check", STALE)
def test_a_slip_is_found_by_its_check(check):
    mutant = STALE[check]
    with mutant.in_place():
        for planned in planned_runs(IMPLEMENTATIONS[mutant.package]):
            if failure := planned().failure:
                break
    assert failure is not None, "it survives"
    assert failure.check.name == check
    assert planned().failure is None, "correct code fails that run too"


def test_a_variant_has_no_such_runs():
    runs = IMPLEMENTATIONS["raft"]
    assert any(planned_runs(runs))
    assert not any(planned_runs(replace(runs, variant="variant.py")))
