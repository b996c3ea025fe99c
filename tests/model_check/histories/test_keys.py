"""The reader never drops what tells objects apart, or what an operation returned."""

import json

import pytest

from ionian.platforms import shell
from tests.model_check.histories.commands import linearize, op


def two_registers(seen):
    """x gets 1 and y gets 2. Then x is read."""
    return [
        ("x", op(1, "write", [1], 0)),
        ("y", op(1, "write", [2], 2)),
        ("x", op(1, "read", [], 4, result=seen)),
    ]


def events(*operations):
    """EDN: each operation is a function, a value and further fields, of a process of its own."""
    return "".join(
        f"{{:process {process}, :type :{kind}, :f :{f}, :value {value} {more}}}\n"
        for process, (f, value, more) in enumerate(operations)
        for kind in ("invoke", "ok")
    )


@pytest.mark.parametrize(("seen", "status"), [(1, 0), (2, 1)])
@pytest.mark.parametrize(
    "line",
    [
        lambda key, o: {"key": key, "op": o},
        lambda key, o: {"Key": key, "a": {"b": [o]}},
        lambda key, o: {"key": key, "msg": json.dumps(o)},
        lambda key, o: {"key": key, "op": o | {"key": key}},
        lambda key, o: {"result": o.pop("result", None), "op": o | {"key": key}},
        lambda key, o: o | {"key": ord(key)},
        lambda key, o: o | {"key": ord(key) / 2},
    ],
)
def test_a_field_of_the_format_counts_wherever_it_is(line, seen, status, tmp_path):
    answer = linearize(tmp_path, [line(*pair) for pair in two_registers(seen)])
    assert answer.status == status
    assert "skipped" not in answer.result


@pytest.mark.parametrize(("seen", "status"), [(1, 0), (2, 1)])
@pytest.mark.parametrize(
    ("field", "line"),
    [
        ("register", lambda key, o: json.dumps(o | {"register": key})),
        ("id", lambda key, o: json.dumps({"id": ord(key), "op": o})),
        ("request.key", lambda key, o: json.dumps(o | {"request": {"key": key}})),
        ("note.key", lambda key, o: json.dumps(o | {"note": {"key": key}})),
        ("key", lambda key, o: f"level=INFO key={key} msg={json.dumps(json.dumps(o))}"),
        ("(enclosing field)", lambda key, o: json.dumps({key: o})),
    ],
)
def test_the_reader_asks_which_field_is_the_key(field, line, seen, status, tmp_path):
    text = "".join(f"{line(*pair)}\n" for pair in two_registers(seen))
    asked = linearize(tmp_path, text)
    assert asked.status == 2
    assert f'history:1: no operation has a key, but "{field}" varies. Which field' in asked.said
    assert linearize(tmp_path, text, key=field).status == status
    assert linearize(tmp_path, text, key="none").status == 1 - status


def test_a_key_of_zero_may_be_left_out(tmp_path):
    lines = [o | ({"shard": 1} if key == "y" else {}) for key, o in two_registers(2)]
    assert '"shard" varies' in linearize(tmp_path, lines).said


def test_what_cannot_be_a_key_is_only_named(tmp_path):
    lines = [op(1, "write", [n], 2 * n) for n in range(8)]
    for n, line in enumerate(lines):
        line |= {
            "ts": n // 2,
            "durationMs": n % 3,
            "node": f"n{n % 2}",
            "load": n % 2 + 0.5,
            "id": n,
            "run": 1,
        }
    lines += [op(1, "write", [0], 20, outcome="fail", reason=why) for why in ("busy", "no leader")]
    answer = linearize(tmp_path, lines)
    assert answer.status == 0
    assert answer.result["skipped"]["fields"] == [
        "ts",
        "durationMs",
        "node",
        "load",
        "id",
        "run",
        "reason",
    ]


@pytest.mark.parametrize(
    ("lines", "key", "said"),
    [
        (
            [{"key": "x", "op": op(1, "write", [1], 0, key="y")}],
            None,
            '1: "key" appears both inside and outside the event',
        ),
        (
            [op(1, "write", [1], 0, key=1), op(1, "write", [1], 2, key="1")],
            None,
            "2: the key differs",
        ),
        (
            [op(1, "write", [1], 0, key="x"), op(1, "read", [], 2, result=5)],
            None,
            "2: missing field key",
        ),
        (
            [op(1, "write", [1], 0, name="x"), op(1, "write", [1], 2)],
            "name",
            '2: missing field "name"',
        ),
        ([op(1, "write", [1], 0, name="x", key="y")], "name", "1: the operation has the field key"),
        ([op(1, "write", [0], 0), op(1, "read", [], 2)], None, "2: missing field result"),
        ([op(1, "read", [], 2)], None, "1: missing field result"),
    ],
)
def test_what_would_have_to_be_guessed_is_an_error(lines, key, said, tmp_path):
    answer = linearize(tmp_path, lines, key=key)
    assert answer.status == 2
    assert f"history:{said}" in answer.said


def test_the_value_of_an_acquire_may_name_a_lock_or_its_owner(tmp_path):
    text = events(("acquire", ":a", ""), ("acquire", ":b", ""))
    assert '"value" varies' in linearize(tmp_path, text).said
    assert linearize(tmp_path, text, key="value").status == 0
    one_lock = linearize(tmp_path, text, key="none")
    assert (one_lock.status, one_lock.result["skipped"]["fields"]) == (1, ["value"])


def test_jepsens_key_under_another_name(tmp_path):
    text = events(("write", 1, ":reg :x"), ("write", 2, ":reg :y"), ("read", 2, ":reg :x"))
    assert '"reg" varies' in linearize(tmp_path, text).said
    assert linearize(tmp_path, text, key="reg").status == 1


@pytest.mark.parametrize(
    ("written", "seen", "status"),
    [
        ("1.5", "1.50", 0),
        ("1.5", "1.25", 1),
        ("2.0", "2", 0),
        ("1e3", "1000", 0),
        ("0.1", "0.10000000000000001", 0),
        ("0.1", "0.100000000000000000001", 1),
        ("9007199254740993.0", "9007199254740992.0", 1),
        ("1.5", '"1.5"', 1),
        (":a", ":a", 0),
        (":a", ":b", 1),
        (":a", '"a"', 1),
        ("1.5M", "1.5", 0),
        ("1e999", "1", 2),
    ],
)
def test_floats_and_keywords_are_values(written, seen, status, tmp_path):
    assert linearize(tmp_path, events(("write", written, ""), ("read", seen, ""))).status == status
    assert (
        linearize(
            tmp_path,
            f"0 :invoke :write {written}\n0 :ok :write {written}\n0 :invoke :read nil\n"
            f"0 :ok :read {seen}\n",
        ).status
        == status
    )
    if ":" not in written and "M" not in written:
        text = (
            f"{json.dumps(op(1, 'write', [-7], 0))}\n"
            f"{json.dumps(op(1, 'read', [], 2, result=-8))}\n"
        )
        assert linearize(tmp_path, text.replace("-7", written).replace("-8", seen)).status == status


@pytest.mark.parametrize(("seen", "status"), [("ab", 0), ("a", 1)])
@pytest.mark.parametrize("colon", ["", ":"])
def test_jepsens_json_with_keys_and_faults(seen, status, colon, tmp_path):
    lines = [
        {
            "process": f"{colon}nemesis",
            "type": f"{colon}info",
            "f": "start",
            "value": {"n1": ["n2"]},
        }
    ]
    for f, value in (("put", "a"), ("append", "b"), ("get", seen)):
        for kind in ("invoke", "ok"):
            event = {"process": 0, "type": colon + kind, "f": colon + f, "value": [7, value]}
            lines.append(event | {"index": len(lines), "time": 5})
    answer = linearize(tmp_path, json.dumps(lines, indent=1), "kv")
    assert (answer.status, answer.result["operations"], answer.result["caveats"]) == (status, 3, [])


WRITTEN = "0 :invoke :write 12\n0 :ok :write 12\n0 :invoke :read nil\n"


@pytest.mark.parametrize(
    "text",
    [
        WRITTEN + "0 :ok :read nil",
        events(("write", 1, ""), ("read", 2, "")).rstrip(),
        f"{json.dumps(op(1, 'write', [1], 0))}\n{json.dumps(op(1, 'read', [], 2, result=2))}",
    ],
)
def test_a_whole_last_line_is_checked_without_a_line_break(text, tmp_path):
    answer = linearize(tmp_path, text)
    assert (answer.status, answer.result["caveats"]) == (1, [])


@pytest.mark.parametrize("value", ["1", "1.5"])
def test_a_number_at_the_very_end_may_be_cut_off(value, tmp_path):
    answer = linearize(tmp_path, WRITTEN + f"0 :ok :read {value}")
    assert answer.status == 3
    assert "the last line may undo a violation" in answer.said
    assert "line 4 has no line end" in answer.said
    assert linearize(tmp_path, WRITTEN + f"0 :ok :read {value}\n").status == 1


def test_the_response_to_a_write_may_be_cut_within_its_number(tmp_path):
    begun = WRITTEN + "0 :ok :read 12\n0 :invoke :write 34\n0 :ok :write "
    assert "line 6 is cut off" in linearize(tmp_path, begun + "3").said
    assert {linearize(tmp_path, begun + end).status for end in ("3\n", "4")} == {2}


def test_a_violation_before_a_cut_number_remains(tmp_path):
    twice = WRITTEN + "0 :ok :read 1\n0 :invoke :read nil\n0 :ok :read 1"
    assert linearize(tmp_path, twice).status == 1


def test_no_cut_of_a_correct_log_is_a_violation(tmp_path):
    text = WRITTEN + "0 :ok :read 12\n"
    assert 1 not in {linearize(tmp_path, text[:end]).status for end in range(len(text))}


@pytest.mark.parametrize(
    "last", ["0 :ok :read 1 0 :ok :read 2", '0 :ok :read "\\q"', "0 :ok read 1", "0 :ok :read ]"]
)
def test_a_damaged_last_line_is_not_taken_as_cut_off(last, tmp_path):
    assert linearize(tmp_path, WRITTEN + last).status == 2


def test_an_empty_key_in_every_operation_is_no_key(tmp_path):
    lines = [line | {"key": "", "table": name} for name, line in two_registers(2)]
    assert "Add --key table" in linearize(tmp_path, lines).said
    assert linearize(tmp_path, lines, key="table").status == 1


def prefixed(prefix, seen):
    return "".join(f"{prefix.format(key)} {json.dumps(o)}\n" for key, o in two_registers(seen))


def assumed(answer):
    return [caveat["what"] for caveat in answer.result["caveats"] if caveat["kind"] == "assumed"]


@pytest.mark.parametrize("seen", [1, 2])
@pytest.mark.parametrize(("x", "y"), [({}, "y"), ({"side": None}, "y"), ({}, True)])
def test_a_key_that_only_some_operations_have(x, y, seen, tmp_path):
    lines = [o | ({"side": y} if key == "y" else x) for key, o in two_registers(seen)]
    assert '"side" varies. Which field' in linearize(tmp_path, lines).said


@pytest.mark.parametrize(("seen", "status"), [(1, 0), (2, 1)])
def test_a_key_may_be_a_bool(seen, status, tmp_path):
    lines = [o | {"left": key == "x"} for key, o in two_registers(seen)]
    assert "Add --key left" in linearize(tmp_path, lines).said
    assert linearize(tmp_path, lines, key="left").status == status


@pytest.mark.parametrize(("seen", "status"), [(1, 0), (2, 1)])
@pytest.mark.parametrize(
    ("prefix", "word"),
    [
        ("[{}]", 1),
        ("{}:", 1),
        ("2026-12-01T09:30:00.125Z [INFO] [worker-3] [{}] kv_test.go:41:", 1),
        ("Dec  1 09:30:00 app[77]: register {}", 3),
    ],
)
def test_a_key_in_the_prefix(prefix, word, seen, status, tmp_path):
    text = prefixed(prefix, seen)
    assert f"Add --key {shell.quoted(f'(word {word})')}" in linearize(tmp_path, text).said
    assert linearize(tmp_path, text, key=f"(word {word})").status == status


@pytest.mark.parametrize("event", ["0 :{} :{} {}", "{{:process 0, :type :{}, :f :{}, :value {}}}"])
def test_a_key_in_the_prefix_of_jepsens_events(event, tmp_path):
    calls = [("x", "write", 1), ("y", "write", 2), ("x", "read", 2)]
    text = "".join(
        f"INFO [{key}] {event.format(kind, f, value)}\n"
        for key, f, value in calls
        for kind in ("invoke", "ok")
    )
    assert '(such as "[x]") varies' in linearize(tmp_path, text).said
    assert linearize(tmp_path, text, key="(word 1)").status == 1


@pytest.mark.parametrize(
    "prefix",
    [
        "2026/12/01 09:30:0{0} kv_test.go:4{0}:",
        "[2026-12-01 09:30:0{0},12{0}] [pool-1-thread-{0}] INFO",
        "I1201 09:30:0{0}.000123 77{0} main.go:{0}]",
        "INFO:root:client {0} took {0}ms",
    ],
)
def test_what_every_log_has_in_its_prefix_is_no_key(prefix, tmp_path):
    lines = enumerate(two_registers(2))
    answer = linearize(
        tmp_path, "".join(f"{prefix.format(n)} {json.dumps(o)}\n" for n, (_, o) in lines)
    )
    assert (answer.status, assumed(answer)) == (0, [])


@pytest.mark.parametrize(("seen", "status"), [(1, 1), (2, 0)])
@pytest.mark.parametrize("name", ["caller", "thread"])
def test_the_verdict_names_a_varying_field_of_a_logger(name, seen, status, tmp_path):
    lines = [o | {name: key} for key, o in two_registers(seen)]
    answer = linearize(tmp_path, lines)
    assert answer.status == status
    assert assumed(answer) == [f'all operations use one object, although "{name}" varies']
    assert linearize(tmp_path, lines, key=name).status == 1 - status
    assert assumed(linearize(tmp_path, lines, key="none")) == []


def test_what_describes_a_function_or_a_node_is_only_named(tmp_path):
    lines = [op(1, "write", [1], 0)]
    lines += [op(1, "read", [], 2 * n, result=1, mode="quorum", local=n == 1) for n in (1, 2)]
    text = "".join(f"[n{n}] {json.dumps(line)}\n" for n, line in enumerate(lines))
    answer = linearize(tmp_path, text)
    assert answer.status == 0
    assert all(name in assumed(answer)[0] for name in ("mode", "local", "[n0]"))


def completed(*operations):
    """EDN in which only the completions have the further fields."""
    return "".join(
        f"{{:process 0, :type :invoke, :f :{f}, :value {value}}}\n"
        f"{{:process 0, :type :ok, :f :{f}, {more}}}\n"
        for f, value, more in operations
    )


@pytest.mark.parametrize(("seen", "status"), [(1, 0), (2, 1)])
def test_a_key_that_only_completions_have(seen, status, tmp_path):
    calls = [("write", 1, "x"), ("write", 2, "y"), ("read", seen, "x")]
    text = completed(*((f, value, f":value {value}, :reg :{key}") for f, value, key in calls))
    assert "Add --key reg" in linearize(tmp_path, text).said
    assert linearize(tmp_path, text, key="reg").status == status


@pytest.mark.parametrize(("second", "status"), [("acquire", 0), ("release", 1)])
def test_a_lock_that_only_completions_name(second, status, tmp_path):
    text = completed(("acquire", "nil", ":value :a"), (second, "nil", ":value :b"))
    assert "Add --key value" in linearize(tmp_path, text).said
    assert linearize(tmp_path, text, key="value", first_values="empty").status == status


def test_a_completion_may_not_name_another_key(tmp_path):
    answer = linearize(tmp_path, completed(("acquire", ":a", ":value :b")), key="value")
    assert "history:2: acquire completes with a key other than" in answer.said
