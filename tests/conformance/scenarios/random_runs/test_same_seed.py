"""A seed repeats its run beside the spec."""

import pytest

from ionian.conformance.campaign import IMPLEMENTATIONS
from tests.conformance.single_runs import random_events


@pytest.mark.slow
@pytest.mark.parametrize("name", IMPLEMENTATIONS)
def test_a_checked_run_has_the_same_events_each_time(name):
    first, second = (random_events(IMPLEMENTATIONS[name], 0, 3) for _ in range(2))
    assert first.failure is second.failure is None
    assert (first.events, first.steps) == (second.events, second.steps)
    assert first.events > 300
