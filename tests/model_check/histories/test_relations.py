"""A history in another form gets the same verdict, or a message that names the cause."""

import json
import random
from collections import Counter
from dataclasses import replace
from datetime import UTC, datetime

import pytest

from ionian.model_check.histories import MODELS, check_history, read_history
from ionian.model_check.shared.inputs.input_lines import InputError
from tests.model_check.histories.constructed import key_value_call, record, register_call

DATE = 1_796_117_400


def random_lines(draw, model):
    """A linearizable history on some keys, in seconds.

    In half of them, one read is then changed.
    """
    call = register_call if model.name == "register" else key_value_call
    sizes = {"clients": draw.randint(1, 4), "operations": draw.randint(3, 14)}
    keys = ["x", "y", "z"][: draw.randint(1, 3)]
    operations = [
        *record(model, call, keys=keys, crashes=0.05, seed=draw.getrandbits(32), **sizes).operations
    ]
    reads = [i for i, o in enumerate(operations) if o.function == model.read and o.outcome == "ok"]
    values = [value for o in operations for value in o.arguments]
    if reads and values and draw.random() < 0.5:
        place = draw.choice(reads)
        operations[place] = replace(operations[place], result=draw.choice(values))
    return [
        {"client": o.client, "operation": o.function, "key": o.key, "arguments": o.arguments}
        | {"invoked": DATE + o.invoked, "outcome": o.outcome}
        | ({"returned": DATE + o.returned, "result": o.result} if o.outcome == "ok" else {})
        for o in operations
    ]


def moved(line, where):
    return where(line["key"], {name: value for name, value in line.items() if name != "key"})


def timed(line, clock, names=("invoked", "returned")):
    return line | {name: clock(line[name]) for name in names if name in line}


def in_go(time):
    return (
        f"{datetime.fromtimestamp(time + 3600, UTC):%Y-%m-%d %H:%M:%S} +0100 CET m=+{time - DATE}.5"
    )


SAME = {
    "other keys": lambda line: line | {"key": {"x": "z", "y": "é", "z": " "}[line["key"]]},
    "numbers as keys": lambda line: line | {"key": ord(line["key"]) - ord("x")},
    "key outside": lambda line: moved(line, lambda key, rest: {"key": key, "op": rest}),
    "nested": lambda line: {"level": "info", "ts": line["invoked"], "a": {"b": line}},
    "nanoseconds": lambda line: timed(line, lambda time: time * 10**9),
    "minutes": lambda line: timed(line, lambda time: time / 60),
    "Go's times": lambda line: timed(line, in_go),
}
RENAMED = {
    "register": lambda line: moved(line, lambda key, rest: rest | {"register": key}),
    "object": lambda line: moved(line, lambda key, rest: {"object": key, "op": rest}),
    "request.key": lambda line: moved(line, lambda key, rest: rest | {"request": {"key": key}}),
}
TWO_UNITS = {
    "returned": lambda line: timed(line, lambda time: time * 1000, ["returned"]),
    "invoked": lambda line: timed(line, lambda time: time * 1000, ["invoked"]),
    "one client": lambda line: (
        timed(line, lambda time: time * 1000) if line["client"] == "0" else line
    ),
}


def verdict_of(lines, model, path, key_field=None):
    """The verdict, or "error", with the cause."""
    path.write_text(
        lines if isinstance(lines, str) else "".join(f"{json.dumps(line)}\n" for line in lines)
    )
    try:
        result = check_history(
            read_history(path, None, model, key_field=key_field), model, existing_data=None
        )
    except InputError as error:
        return "error", error.message
    return result.verdict, result.objection


def check_relations(seed, path):
    draw = random.Random(seed)
    model = draw.choice([*MODELS.values()])
    lines = random_lines(draw, model)
    verdict, _ = verdict_of(lines, model, path)
    assert verdict != "error"
    assert verdict_of(json.dumps(lines), model, path)[0] == verdict, "as an array"
    assert verdict_of(draw.sample(lines, len(lines)), model, path)[0] == verdict, "shuffled"
    for name, change in SAME.items():
        assert verdict_of(map(change, lines), model, path)[0] == verdict, name
    for name, change in RENAMED.items():
        found, cause = verdict_of(map(change, lines), model, path)
        assert found == verdict or (found == "error" and f'"{name}" varies' in cause), name
        assert verdict_of(map(change, lines), model, path, name)[0] == verdict, name
    for name, change in TWO_UNITS.items():
        found, cause = verdict_of(map(change, lines), model, path)
        assert found == verdict or "1,000 times" in cause or "in one unit" in cause, name
    return verdict


@pytest.mark.slow
@pytest.mark.parametrize("count", [40, pytest.param(3000, marks=pytest.mark.long)])
def test_another_form_gives_the_same_verdict_or_names_the_cause(count, tmp_path):
    verdicts = Counter()
    for seed in range(count):
        try:
            verdicts[check_relations(seed, tmp_path / "history")] += 1
        except AssertionError as error:
            error.add_note(f"seed {seed}")
            raise
    assert min(verdicts["linearizable"], verdicts["not_linearizable"]) >= count // 10
