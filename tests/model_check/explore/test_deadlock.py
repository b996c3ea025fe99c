"""Deadlocks: found by all engines, and told apart from ends that are meant and from ends of the
scope.
"""

import io
from dataclasses import replace

import pytest

from ionian import check
from ionian.model_check.shared.verdicts.verdict import EngineError, confirm
from ionian.model_check.tla import export
from ionian.report.model_checking.check import print_result
from ionian.report.shared.printing import console
from ionian.spec.abstract.consensus import Consensus
from ionian.spec.abstract.replicated_log import ReplicatedLog
from ionian.spec.language import (
    IonianError,
    Ordered,
    Protocol,
    Scope,
    Set,
    action,
    may_end,
    record,
    require,
)
from ionian.spec.paxos import Paxos
from tests.model_check.two_locks import OneWaits, TwoLocks


class Clock(Ordered):
    """A time."""


@record
class Call:
    """A message."""

    at: Clock


class Waits(Protocol):
    """One process may call in the morning. The other one waits for the call, perhaps forever."""

    default_scope = Scope(clock=2)

    calls: Set[Call]
    """All calls."""
    now: Clock
    """The time."""
    answered: bool
    """Whether a call has arrived."""

    def init(self) -> None:
        """It is morning."""
        self.calls = Set()
        self.now = Clock(0)
        self.answered = False

    @action
    def call(self) -> None:
        """Call."""
        require(self.now == 0)
        require(not self.answered)
        self.calls |= {Call(Clock(0))}

    @action
    def wait(self) -> None:
        """The morning passes."""
        require(self.now == 0)
        self.now = self.now + 1

    @action
    def answer(self, c: Call) -> None:
        """The call arrives."""
        require(c in self.calls)
        self.answered = True


class Counts(Protocol):
    """Counts up, but stops at an even number if it may."""

    default_scope = Scope(clock=3)

    now: Clock
    """The count."""
    stopped: bool
    """Whether it has stopped."""

    def init(self) -> None:
        """At 0."""
        self.now = Clock(0)
        self.stopped = False

    @action
    def count(self) -> None:
        """Count."""
        require(not self.stopped)
        self.now = self.now + 1

    @action
    def stop(self) -> None:
        """Stop in the middle."""
        require(self.now == 1 and not self.stopped)
        self.stopped = True


class StopsAtOne(Counts):
    """It may stop at 1."""

    @may_end
    def at_one(self) -> bool:
        """At 1, nothing is left to do."""
        return self.now == 1


@pytest.mark.parametrize(
    "options",
    [{"engine": "interpreter"}, {"workers": 2}, {"symmetry": True}],
    ids=lambda o: next(iter(o)),
)
def test_two_processes_that_wait_for_each_other(options) -> None:
    result = check(TwoLocks(), **options)
    assert (result.verdict, result.property, len(result.trace.steps)) == ("violated", "deadlock", 2)
    assert dict(result.explanation.values) == {
        "take(p=p1, x=l1)": "self.owner[x] is None  (self.owner[x] = p1, x = l1)",
        "give_back(p=p1)": "self.owner[x] == p  (self.owner[x] = p2, p = p1, x = l2)",
    }
    out = io.StringIO()
    print_result(console(out), result)
    assert "VIOLATED  deadlock after 2 steps, the fewest possible" in out.getvalue()


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_an_end_that_is_meant_is_no_deadlock(engine) -> None:
    assert check(OneWaits(), engine=engine).verdict == "holds"
    assert check(TwoLocks(), engine=engine, properties=("type_invariant",)).verdict == "holds", (
        "it was not asked for"
    )


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_an_end_of_the_scope_is_counted(engine) -> None:
    """Counting ends at 2 because of the scope, and at 1 because of the protocol."""
    result = check(StopsAtOne(), engine=engine)
    assert (result.verdict, result.distinct_states, result.scope_ends) == ("holds", 4, 1)
    stuck = check(Counts(), engine=engine)
    assert (stuck.property, [str(step) for step, _ in stuck.trace.steps]) == (
        "deadlock",
        ["count()", "stop()"],
    )


def test_the_report_counts_the_ends_of_the_scope() -> None:
    out = io.StringIO()
    print_result(console(out), check(ReplicatedLog(), engine="interpreter"))
    assert "16 of them end only because of the scope" in " ".join(out.getvalue().split())


@pytest.mark.parametrize("engine", ["interpreter", "native"])
def test_partial_order_reduction_would_hide_a_deadlock(engine) -> None:
    """It always calls first. So it never sees the morning pass without a call."""
    assert check(Waits(), engine=engine).property == "deadlock"
    reduced = check(Waits(), engine=engine, eager=True)
    assert (reduced.verdict, "deadlock" in reduced.properties) == ("inconclusive", False)
    assert (reduced.trace, reduced.objection) == (None, "no property was checked")
    with pytest.raises(IonianError, match="--eager would hide deadlocks"):
        check(Waits(), engine=engine, eager=True, properties=("deadlock",))


def test_cpython_has_the_last_word() -> None:
    trace = replace(check(TwoLocks(), engine="interpreter").trace, violates="")
    assert confirm(TwoLocks(), "deadlock", trace)[0].violates == "deadlock"
    with pytest.raises(EngineError, match="CPython finds it true"):
        confirm(TwoLocks(), "deadlock", trace.until(1))
    with pytest.raises(EngineError):
        confirm(OneWaits(), "deadlock", trace)


def test_the_export_tells_tlc_where_a_behaviour_may_end() -> None:
    """TLC checks for deadlocks by default."""
    module, configuration = export(StopsAtOne())
    assert "DEADLOCK" not in configuration
    assert "count_leaves_scope == ~stopped /\\ ~(now < MaxClock)" in module
    assert "Ended ==\n    /\\ at_one \\/ count_leaves_scope\n    /\\ UNCHANGED vars" in module
    assert "    \\/ Ended\n" in module
    assert "Ended" not in export(Paxos())[0]
    assert "Ended ==\n    /\\ decided\n" in export(Consensus())[0]
