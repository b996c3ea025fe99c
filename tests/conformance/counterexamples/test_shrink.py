"""Leaving out events: what is left fails, and needs every event."""

import pytest
from hypothesis import given
from hypothesis import strategies as st

from ionian.conformance.counterexamples.delta_debugging import shrink


def needing(needed):
    """A run fails as soon as it has had all that is needed, in order."""

    def failing(moves):
        left = list(needed)
        for position, move in enumerate(moves):
            if left and move == left[0]:
                del left[0]
            if not left:
                return moves[: position + 1]
        return None

    return failing


@pytest.mark.slow
@given(
    st.lists(st.integers(0, 9), max_size=40),
    st.lists(st.integers(0, 9), min_size=1, max_size=5),
    st.randoms(),
)
def test_only_what_is_needed_is_left(noise, needed, random):
    moves = sorted(
        [(random.random(), m) for m in noise]
        + [(0.1 + 0.8 * i / len(needed), m) for i, m in enumerate(needed)],
        key=lambda pair: pair[0],
    )
    assert shrink([m for _, m in moves], needing(needed)) == needed


def test_two_events_that_only_make_sense_together_are_left_out():
    """Without either one alone, the run does not fail."""

    def failing(moves):
        return moves if moves.count("open") == moves.count("close") and "crash" in moves else None

    assert shrink(["open", "a", "close", "crash"], failing) == ["crash"]
