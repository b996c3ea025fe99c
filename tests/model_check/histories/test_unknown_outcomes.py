"""The sweep refutes what has no linearization, and nothing else, in few steps."""

import random
from dataclasses import replace

import pytest

from ionian.model_check.histories import MODELS, Register
from ionian.model_check.histories.first_value import possible_models
from ionian.model_check.histories.search import OutOfSteps, Search
from ionian.model_check.histories.unknown_outcomes import Sweep, around
from tests.model_check.histories.brute_force import is_linearizable
from tests.model_check.histories.commands import check_from_empty
from tests.model_check.histories.constructed import history, operation, record, register_call


def short_text_call(draw):
    return draw.choice(
        [("get", ()), (draw.choice(("put", "append", "append")), (draw.choice("ab"),))]
    )


CALLS = {"register": register_call, "kv": short_text_call}


@pytest.mark.parametrize("name", MODELS)
def test_a_wide_sweep_agrees_with_brute_force(name):
    model, refuted = MODELS[name], 0
    for seed in range(300):
        draw = random.Random(seed)
        recorded = record(
            model, CALLS[name], clients=2, operations=6, crashes=0.2, seed=seed
        ).operations
        operations = [
            replace(o, invoked=o.invoked // 2, returned=o.returned and o.returned // 2)
            for o in recorded
        ]
        del operations[draw.randrange(3)]
        is_refuted = Sweep(operations, model, width=99).refutes()
        assert is_refuted != is_linearizable(operations, model), seed
        refuted += is_refuted
    assert refuted > 10


@pytest.mark.parametrize("name", MODELS)
def test_a_narrow_sweep_refutes_no_part_of_a_correct_history(name):
    model = MODELS[name]
    for seed in range(150):
        operations = record(
            model, CALLS[name], clients=3, operations=24, crashes=0.1, seed=seed
        ).operations
        assert not Sweep(operations, model, width=1).refutes(), seed
        part = around(operations, seed % 10, 1 + seed % 4)
        assert not all(
            Sweep(part, start, width=1).refutes() for start in possible_models(part, model)
        ), seed


@pytest.mark.parametrize("outcome", ["ok", "unknown"])
@pytest.mark.parametrize("written_at", [-9, 9000])
def test_a_stale_read_among_many_timeouts(outcome, written_at):
    recorded = record(
        Register(), register_call, clients=5, operations=300, crashes=0.1, seed=1
    ).operations
    stale = operation(0, 9010, 9011, "read", result=8)
    ends = [operation(0, at, at + 1, "write", 9) for at in (-5, 9005)]
    written = operation(0, written_at, written_at + 1, "write", 8, outcome=outcome)
    seen = operation(0, written_at + 2, written_at + 3, "read", result=8)
    operations = [written, seen, *ends, operation(0, -3, -2, "write", None), *recorded, stale]
    assert Sweep(operations, Register(), width=1).refutes(steps=20_000)
    assert check_from_empty(history(*operations), Register()).violation.operation == stale
    if written_at > 0:
        with pytest.raises(OutOfSteps):
            Search(operations, Register()).run(steps=5_000)
