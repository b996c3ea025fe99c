"""Attempts to confirm a violation get as much time as the exact sweep, on a simulated clock."""

from types import SimpleNamespace

import pytest

from ionian.model_check.explore.search.boxes import alternation
from ionian.model_check.explore.search.boxes.alternation import Attempt, Attempts, Confirmed

EFFORTS = (1, 1, 10, 10, 100, 100)


@pytest.fixture
def clock(monkeypatch):
    clock = SimpleNamespace(now=0.0, perf_counter=lambda: clock.now)
    monkeypatch.setattr(alternation, "time", clock)
    return clock


def attempts_on(clock, succeeding=None):
    def attempt(number, effort):
        def search():
            clock.now += effort
            return "a run" if number == succeeding else None

        return Attempt(effort, search)

    attempts = Attempts(attempt(*each) for each in enumerate(EFFORTS))
    attempts.up_to(1)
    return attempts


def sweep(clock, attempts, seconds):
    for _ in range(seconds):
        clock.now += 1
        attempts.take_turn()


@pytest.mark.parametrize("seconds", [2, 11, 13, 50, 121, 123, 500])
def test_a_spurious_violation_at_most_doubles_the_time(seconds, clock):
    sweep(clock, attempts_on(clock), seconds)
    assert clock.now <= 2 * seconds


@pytest.mark.parametrize("succeeding", [2, 3, 4, 5])
def test_a_real_violation_is_confirmed_in_at_most_twice_its_time(succeeding, clock):
    attempts = attempts_on(clock, succeeding)
    with pytest.raises(Confirmed):
        sweep(clock, attempts, 10_000)
    assert attempts.run == "a run"
    assert clock.now <= 2 * sum(EFFORTS[: succeeding + 1])
