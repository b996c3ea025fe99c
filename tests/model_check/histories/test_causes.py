"""A report names the update that could explain a violation, and gives no advice that hides it."""

import json
import math
from dataclasses import replace
from random import Random

import pytest

from ionian.model_check.histories import MODELS, History, Operation, causes, check_history
from tests.model_check.histories.brute_force import is_linearizable, until
from tests.model_check.histories.commands import check_from_empty, linearize, op
from tests.model_check.histories.constructed import record, register_call, with_stale_read

ADVICE = "--initial-values unknown"


def failed(operation, arguments, invoked):
    return op(9, operation, arguments, invoked, outcome="fail")


def read(value, invoked=10):
    return op(1, "read", [], invoked, result=value)


def get(value):
    return op(1, "get", [], 10, result=value)


FAILED = {
    "the first write": ("register", [failed("write", [7], 0), read(7)], [1]),
    "a later write": ("register", [op(1, "write", [1], 0), failed("write", [7], 2), read(7)], [2]),
    "each of several": (
        "register",
        [failed("write", [7], 0), failed("write", [8], 2), failed("cas", [None, 7], 4), read(7)],
        [1, 3],
    ),
    "seen by a cas": (
        "register",
        [failed("write", [7], 0), op(1, "cas", [7, 8], 2, result=True)],
        [1],
    ),
    "made a cas fail": (
        "register",
        [failed("write", [7], 0), op(1, "cas", [None, 8], 2, result=False)],
        [1],
    ),
    "enabled a cas": (
        "register",
        [
            failed("write", [5], 0),
            failed("write", [7], 2),
            op(2, "cas", [7, 8], 4, outcome="unknown"),
            read(8),
        ],
        [2],
    ),
    "a cas with a value of its own": ("register", [failed("cas", [None, 7], 0), read(7)], [1]),
    "a cas that made another fail": (
        "register",
        [failed("cas", [None, 7], 0), op(1, "cas", [None, 8], 2, result=False), read(7)],
        [1],
    ),
    "two appends together": (
        "kv",
        [
            failed("append", ["a"], 0),
            failed("append", ["x"], 2),
            failed("append", ["b"], 4),
            get("ab"),
        ],
        [1, 3],
    ),
    "a put, then an append": (
        "kv",
        [failed("put", ["a"], 0), op(1, "append", ["b"], 2), get("ab")],
        [1],
    ),
    "an append in the middle": (
        "kv",
        [op(1, "put", ["a"], 0), failed("append", ["b"], 2), op(1, "append", ["c"], 4), get("abc")],
        [2],
    ),
}


@pytest.mark.parametrize("case", FAILED)
def test_the_failed_updates_are_named_and_logging_them_as_unknown_helps(case, tmp_path):
    model, lines, named = FAILED[case]
    answer = linearize(tmp_path, lines, model, first_values="empty")
    assert answer.status == 1
    numbers = range(1, len(lines) + 1)
    assert [n for n in numbers if f"-> fail (client 9, line {n})" in answer.said] == named
    assert "a timeout is not a failure" in answer.said
    assert ADVICE not in answer.said
    advised = [
        line | {"outcome": "unknown"} if n in named else line for n, line in enumerate(lines, 1)
    ]
    assert linearize(tmp_path, advised, model, first_values="empty").status == 0


INNOCENT = {
    "a cas that cannot match": [failed("cas", [3, 7], 0), read(7)],
    "a cas that changes nothing": [failed("cas", [7, 7], 0), read(7)],
    "a cas of a value that was written before": [
        op(1, "write", [1], 0),
        op(1, "write", [2], 2),
        failed("cas", [2, 1], 4),
        read(1),
    ],
    "a refused release of a lock": [
        op(1, "write", [1], 0),
        failed("cas", [1, None], 2),
        read(None),
    ],
    "a write after the response": [read(7, 0), failed("write", [7], 2)],
}


@pytest.mark.parametrize("case", INNOCENT)
def test_a_routine_or_irrelevant_failure_is_not_named(case, tmp_path):
    answer = linearize(tmp_path, INNOCENT[case], first_values="empty")
    assert answer.status == 1
    assert "-> fail" not in answer.said
    assert "timeout" not in answer.said
    assert "timeout" not in linearize(tmp_path, INNOCENT[case]).said


@pytest.mark.parametrize("mismatch", [{}, {"outcome": "fail", "result": None}], ids=["ok", "fail"])
def test_a_correct_harness_with_few_values_is_never_blamed(mismatch):
    model, violations = MODELS["register"], 0
    for seed in range(40):
        recorded = record(model, register_call, clients=3, operations=40, crashes=0.01, seed=seed)
        stale = with_stale_read(recorded, model, 1.0)
        logged = [replace(o, **mismatch) if o.result is False else o for o in stale.operations]
        result = check_from_empty(History("logged", logged), model)
        violations += result.violation is not None
        assert result.causes == causes.Causes(), seed
    assert violations > 15


def test_a_cause_that_is_not_confirmed_in_time_is_not_named(monkeypatch, tmp_path):
    def time_out(*_):
        raise causes.Timeout

    monkeypatch.setattr(causes, "decide", time_out)
    answer = linearize(tmp_path, FAILED["a later write"][1], first_values="empty")
    assert (answer.status, "-> fail" in answer.said) == (1, False)


def test_a_failed_write_of_another_key_is_not_blamed(tmp_path):
    lines = [failed("write", [7], 0) | {"key": "a"}, read(7) | {"key": "b"}]
    said = linearize(tmp_path, lines, first_values="empty").said
    assert ("-> fail" in said, ADVICE in said) == (False, True)


def test_an_undecided_history_does_not_get_that_advice_either(tmp_path):
    answer = linearize(tmp_path, FAILED["the first write"][1])
    assert (answer.status, ADVICE in answer.said) == (3, False)
    assert "a timeout is not a failure" in answer.said


def test_declared_data_still_names_the_failed_write(tmp_path):
    answer = linearize(tmp_path, FAILED["the first write"][1], first_values="unknown")
    assert answer.status == 0
    assert "write(7) -> fail (line 1) explains that value, too" in answer.said


@pytest.mark.parametrize(
    ("model", "lines", "named"),
    [
        ("register", [read(5, 0), op(2, "write", [5], 2)], "invoked after the response"),
        ("register", [op(2, "cas", [None, 5], 0, result=False), read(5)], "does not fit"),
        ("register", [read(None, 0), read(5)], "does not fit"),
        ("kv", [op(1, "append", ["x"], 0), get("xx")], "does not fit"),
    ],
)
def test_no_advice_hides_a_fault_or_is_useless(tmp_path, model, lines, named):
    said = linearize(tmp_path, lines, model, first_values="empty").said
    assert named in said
    assert ADVICE not in said


@pytest.mark.parametrize(
    ("model", "lines"),
    [("register", [read(5)]), ("kv", [op(1, "append", ["b"], 0), get("ab")])],
)
def test_the_advised_initial_value_makes_the_response_fit(tmp_path, model, lines):
    assert ADVICE in linearize(tmp_path, lines, model, first_values="empty").said
    assert linearize(tmp_path, lines, model, first_values="unknown").status == 0


def random_history(chance, model):
    operations = []
    for line in range(1, chance.randint(2, 5) + 1):
        function = chance.choice(list(model.functions))
        arguments = tuple(chance.choices("ab", k=model.functions[function]))
        result = {"read": chance.choice([None, "a", "b", "c"]), "cas": chance.random() < 0.5}
        result["get"] = "".join(chance.choices("abc", k=chance.randint(0, 2)))
        outcome = chance.choice(["ok", "ok", "fail", "unknown"])
        invoked = chance.uniform(0, 8)
        answer = (result.get(function), invoked + 2) if outcome == "ok" else (None, None)
        fields = function, None, arguments, outcome, answer[0], invoked, answer[1], line
        operations.append(Operation(str(line), *fields))
    return History("random", operations)


@pytest.mark.parametrize("model", MODELS.values(), ids=MODELS)
def test_the_causes_agree_with_checking_again(model, monkeypatch):
    monkeypatch.setattr(causes, "_MAX_SECONDS", math.inf)
    chance, advised, blamed = Random(0), 0, 0
    for _ in range(400):
        history = random_history(chance, model)
        result = check_from_empty(history, model)
        if result.violation is None:
            continue
        timed_out = [
            replace(o, outcome="unknown") if o.outcome == "fail" and o.function != "cas" else o
            for o in history.operations
        ]
        response, refused = result.violation.operation, result.causes.refused
        if check_from_empty(replace(history, operations=timed_out), model).violation is None:
            blamed += 1
            assert refused, history
        if refused:
            corrected = [
                replace(o, outcome="unknown", returned=None, result=None) if o in refused else o
                for o in history.operations
            ]
            assert is_linearizable(until(corrected, response, included=True), model), history
        if later := result.causes.later:
            earlier = replace(later, invoked=0, outcome="unknown", returned=None, result=None)
            corrected = [*history.operations, earlier]
            assert later.outcome != "fail"
            assert is_linearizable(until(corrected, response, included=True), model), history
        if result.causes.needs_initial_value:
            advised += 1
            followed = check_history(history, model, existing_data=True)
            assert not any(value.creator for value in followed.first_values), history
            if followed.violation is not None:
                assert followed.violation.operation.end > result.violation.operation.end, history
    assert min(advised, blamed) > 3


@pytest.mark.parametrize("indent", [None, 2])
def test_a_file_of_another_format_is_told_the_fields(tmp_path, indent):
    porcupine = {"ClientId": 0, "Input": {"Op": "get"}, "Call": 0, "Output": {}, "Return": 1}
    answer = linearize(tmp_path, json.dumps([porcupine] * 2, indent=indent), "kv")
    assert answer.status == 2
    assert 'the fields "ClientId", "Input", "Call", "Output" and "Return"' in answer.said
    assert "needs the fields client, operation" in answer.said
    assert "complete" not in answer.said
