"""Timeouts that no operation can observe are dropped. That changes no verdict, and no location."""

from collections import Counter
from dataclasses import replace
from random import Random

import pytest

from ionian.model_check.histories import MODELS, History
from ionian.model_check.histories.models import REFUSED
from ionian.model_check.histories.search import Search, Stuck, relevant
from ionian.model_check.histories.unknown_outcomes import Sweep
from tests.model_check.histories.brute_force import until
from tests.model_check.histories.commands import check_from_empty
from tests.model_check.histories.constructed import operation, record
from tests.model_check.histories.timeout_workloads import WORKLOADS, operations

REGISTER = MODELS["register"]


def plain_search(history, model):
    """Wing and Gong's search with memoization, and without any reduction."""
    calls = [o for o in history if o.outcome == "ok" or o.function != model.read]
    waiting = [(frozenset(range(len(calls))), model.initial)]
    seen = set(waiting)
    while waiting:
        left, state = waiting.pop()
        if all(calls[i].outcome != "ok" for i in left):
            return True
        first_return = min(calls[i].end for i in left)
        for i in (i for i in left if calls[i].invoked <= first_return):
            after = left - {i}, model.apply(state, calls[i])
            if after[1] is not REFUSED and after not in seen:
                seen.add(after)
                waiting.append(after)
    return False


def generated(model, seed):
    """Mostly distinct values, many timeouts, and often one operation that the log has lost."""
    written = [model.initial]

    def call(chance):
        function = chance.choice(list(model.functions))
        if function == model.read:
            return function, ()
        expected = [chance.choice(written[-3:])] if function == "cas" else []
        written.append("abcdefghijklmn"[len(written)] if chance.random() < 0.8 else "b")
        return function, (*expected, written[-1])

    found = list(record(model, call, clients=2, operations=12, crashes=0.2, seed=seed).operations)
    for chance in [Random(seed)] * (seed % 3):
        del found[chance.randrange(len(found))]
    return [
        replace(o, invoked=o.invoked // 2, returned=o.returned and o.returned // 2) for o in found
    ]


@pytest.mark.parametrize("model", MODELS.values(), ids=MODELS)
@pytest.mark.parametrize("count", [100, pytest.param(2000, marks=pytest.mark.slow)])
def test_the_check_agrees_with_the_plain_search(model, count):
    met = Counter()
    for seed in range(count):
        history = generated(model, seed)
        expected = plain_search(history, model)
        result = check_from_empty(History("generated", history), model)
        assert (result.verdict != "not_linearizable") == expected, seed
        assert isinstance(Search(history, model).run(), Stuck) != expected, seed
        assert Sweep(history, model, width=99).refutes() != expected, seed
        if not expected:
            response = result.violation.operation
            assert not plain_search(until(history, response, included=True), model), seed
        updates = [o for o in history if o.outcome == "unknown" and o.function != model.read]
        met[expected, not set(updates) <= set(relevant(history, model))] += 1
    assert min(met[True, True], met[False, True]) > count / 50


def timed_out(at, function, *arguments):
    return operation(at, at, None, function, *arguments, outcome="unknown")


def mismatch_after_write(at):
    """The cas fails only if something has replaced the value just written."""
    cas = operation(0, at + 2, at + 3, "cas", at, -1, result=False)
    return [operation(0, at, at + 1, "write", at), cas]


@pytest.mark.parametrize(
    ("timeouts", "fits"),
    [
        ([timed_out(1, "write", "a"), timed_out(2, "write", "b")], True),
        ([timed_out(1, "write", "a"), timed_out(23, "write", "b")], True),
        ([timed_out(1, "write", "a"), timed_out(2, "cas", 20, "b")], True),
        ([timed_out(1, "write", "a")], False),
        ([timed_out(14, "write", "a"), timed_out(15, "write", "b")], False),
        ([timed_out(1, "write", "a"), timed_out(24, "write", "b")], False),
        ([timed_out(1, "write", "a"), timed_out(2, "cas", 5, "b")], False),
    ],
)
def test_each_cas_that_did_not_swap_needs_a_timeout_of_its_own(timeouts, fits):
    history = History("made", [*timeouts, *mismatch_after_write(10), *mismatch_after_write(20)])
    assert bool(check_from_empty(history, REGISTER)) == fits


@pytest.mark.parametrize("workload", WORKLOADS, ids=str)
def test_the_work_does_not_grow_with_the_timeouts(workload, monkeypatch):
    steps, step = Counter(), Search._step

    def counted(search, *arguments):
        steps[has_timeouts] += 1
        return step(search, *arguments)

    monkeypatch.setattr(Search, "_step", counted)
    for has_timeouts in (False, True):
        history = [o for o in operations(workload, 600) if has_timeouts or o.outcome == "ok"]
        result = check_from_empty(History("generated", history), MODELS[workload.model])
        assert bool(result) != workload.ends_with_stale_read
    assert steps[True] < 4 * steps[False]
