"""A seed repeats its run beside the spec."""

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS


@pytest.mark.slow
@pytest.mark.parametrize("kind", ["chaos", "simulation"])
@pytest.mark.parametrize("name", IMPLEMENTATIONS)
def test_a_checked_run_has_the_same_events_each_time(name, kind):
    first, second = (getattr(IMPLEMENTATIONS[name], kind)(0, 3) for _ in range(2))
    assert first.failure is second.failure is None
    assert (first.events, first.steps) == (second.events, second.steps)
    assert first.events > 300
