"""No verdict rests on a skipped line, a missing key, a first value or an ignored field."""

import json
import random

import pytest

from ionian.cli.main import run
from ionian.model_check.histories import MODELS, History, check_history, read_history
from tests.model_check.histories.commands import linearize, op
from tests.model_check.histories.constructed import key_value_call, record, register_call

EVENTS = [
    (0, "invoke", "write", 1),
    (0, "ok", "write", 1),
    (1, "invoke", "read", None),
    (1, "ok", "read", 1),
]
JEPSEN = {
    "log": "INFO  jepsen.util - {}\t:{}\t:{}\t{}",
    "edn": "{{:process {}, :type :{}, :f :{}, :value {}}}",
    "json": '{{"process": {}, "type": "{}", "f": "{}", "value": {}}}',
}


def text_of(lines):
    return "".join(f"{line if isinstance(line, str) else json.dumps(line)}\n" for line in lines)


def around(line, form):
    """A write of 1 and a read of 1, with a line between them."""
    if form == "ionian":
        return text_of([op(1, "write", [1], 0), line, op(2, "read", [], 4, result=1)])
    nothing = "null" if form == "json" else "nil"
    lines = [JEPSEN[form].format(*event[:3], event[3] or nothing) for event in EVENTS]
    return text_of([*lines[:2], line, *lines[2:]])


OPERATIONS = [
    "level=INFO client=3 operation=write arguments=[2] invoked=2 returned=3 outcome=ok",
    "2026/12/01 09:30:00 INFO write client=3 value=2",
    'level=info msg="write done" clientId=3 value=2',
    '{"client_id": 3, "op": "write", "args": [2], "start": 2, "end": 3, "status": "ok"}',
    '{"level": "info", "entry": {"method": "Put", "start_ns": 2, "endTime": 3}}',
    '{"msg": "{\\"op\\": \\"write\\", \\"val\\": 2}"}',
    '{"ClientId": 3, "Input": [1, 2], "Call": 2, "Output": null, "Return": 3}',
    '{"who": 3, "what": "write", "with": [2], "since": 2, "until": 3}',
    '{"c": 1, "o": "w", "v": 2}',
    '{"client": 2, "op": "del", "key": "x", "start": 2, "end": 3}',
    '{"test": "partitions", "nodes": 3}',  # among bare operations, any object may be one
    "{Client:3 Op:write Args:[2] Start:2 End:3}",
    '<op client="3" kind="write" value="2"/>',
    "3,write,2,2,3,ok",
    "c3\tput\tx\thello\t2026-12-01T09:30:00Z\t2026-12-01T09:30:01Z\t7\tok",
    '[3, "write", [2], 2, 3]',
    "kv_test.go:41: client 3: write(2) from 2 to 3",
    "3 invoke read nil",
    "c3 write 2 ok",
    "client 3 wrote 2",
    "the third client: write(x, 2)",
    'INFO kv_test: put("x", "hello") succeeded',
    "client c3 has read x -> 2",
    "c3: read() returned nil",
    "client=3 key=x value=2 status=ok",
    '{:process "c3", :type :ok, :f :write, :value 2}',
    "{:process 3, :type :ok, :f :write, :value 2}",
    '{"process": 3, "type": "ok", "f": "write", "value": 2}',
    json.dumps(op(3, "write", [2], 2)),
]
NOISE = [
    "=== RUN   TestReadWrite",
    "2026-12-01 09:30:00,120 [1234] INFO read 100 entries from the log in 5 ms",
    "WARN client 3: write failed, retrying in 100 ms",
    "read tcp 127.0.0.1:5000->127.0.0.1:2379: read: connection reset by peer",
    "\tat java.base/java.io.FileOutputStream.write(FileOutputStream.java:326)",
    '127.0.0.1 - - [01/Dec/2026:09:30:00 +0000] "GET /health HTTP/1.1" 200 15',
    "level=info method=GET path=/health status=ok bytes=15 code=200 port=80",
    'level=warn msg="read index timed out" client=3 duration=5ms',
    "level=debug msg=retrying client=3 op=write attempt=2",
    "level=info msg=append term=2 index=5 entries=3 from=1 to=2",
    "level=info msg=compaction start=1 end=100 status=ok",
    "op=write count=100 p50=3 p99=10 max=20",
    "read: 10 write: 5 cas: 3",
    "read ok=10 fail=2 unknown=1",
    "read 60, write 40",
    "wrote 4096 bytes",
    "cannot read 10.0.0.2:2379",
    "progress: read 50%",
    'failed to read "cluster.yaml"',
    'level=info msg="delete range" start=1 end=100',
    'level=info msg="set the log level" value=debug',
]


@pytest.mark.parametrize("form", ["ionian", *JEPSEN])
def test_an_operation_in_another_layout_is_an_error(form, tmp_path):
    own = {"edn": -3, "json": -2, "ionian": -1}.get(form)
    for line in OPERATIONS:
        if own is None or line != OPERATIONS[own]:
            answer = linearize(tmp_path, around(line, form))
            assert answer.status == 2, line
            assert f"history:{2 if form == 'ionian' else 3}: " in answer.said, line


@pytest.mark.parametrize("form", ["ionian", *JEPSEN])
def test_other_output_is_skipped(form, tmp_path):
    for line in NOISE:
        assert linearize(tmp_path, around(line, form)).status == 0, line


def test_a_log_of_jepsen_may_quote_its_events(tmp_path):
    lines = [
        "INFO jepsen.core - Running test: {:generator [{:type :invoke, :f :write, :value 1}]}",
        "0 :invoke :write 1",
        "WARN throw+: {:op {:process 0, :type :invoke, :f :write, :value 1}}",
        "0 :ok :write 1",
        "INFO jepsen.core - Analyzing...",
        " {:process 0, :type :ok, :f :write, :value 1, :index 1}",
    ]
    assert linearize(tmp_path, text_of(lines)).status == 0
    assert linearize(tmp_path, text_of([*lines[:4], lines[5]])).status == 2


def with_second_write(**fields):
    first = op(1, "write", [1], 0, key=7)
    return [first, op(1, "write", [2], 2, **fields), op(2, "read", [], 4, key=7, result=1)]


@pytest.mark.parametrize("fields", [{}, {"key": None}, {"key": ""}, {"outcome": "unknown"}])
def test_a_missing_key_must_be_declared(fields, tmp_path):
    lines = with_second_write(**fields)
    answer = linearize(tmp_path, lines)
    assert answer.status == 2
    assert "history:2: missing field key, which line 1 has" in answer.said
    assert linearize(tmp_path, lines, missing_key="0").status == 0
    assert linearize(tmp_path, lines, missing_key="").status == 0
    assert linearize(tmp_path, lines, missing_key="7").status == ("outcome" not in fields)


def test_a_failed_operation_needs_no_key(tmp_path):
    assert linearize(tmp_path, with_second_write(outcome="fail")).status == 0


def test_a_missing_key_of_another_field(tmp_path):
    lines = [op(1, "write", [1], 0, shard=1), op(1, "write", [2], 2)]
    lines.append(op(1, "read", [], 4, shard=1, result=1))
    assert linearize(tmp_path, lines, key="shard").status == 2
    assert linearize(tmp_path, lines, key="shard", missing_key="0").status == 0
    assert linearize(tmp_path, lines, key="table", missing_key="0").status == 2


def test_an_empty_key_and_no_key_are_one_object(tmp_path):
    lines = [op(1, "write", [1], 0, key=""), op(1, "read", [], 2, result=None)]
    assert linearize(tmp_path, lines).status == 1


def test_a_first_value_must_be_declared(tmp_path):
    lines = [op(1, "write", ["alice"], 0, key="a"), op(2, "read", [], 2, key="b", result="alice")]
    assert linearize(tmp_path, lines).status == 3
    assert linearize(tmp_path, lines, first_values="unknown").status == 0
    assert linearize(tmp_path, lines, first_values="empty").status == 1


def test_a_value_that_a_cas_only_expects_is_not_assumed(tmp_path):
    lines = [op(1, "cas", [5, 6], 0, 3, result=False), op(2, "write", [1], 1)]
    answer = linearize(tmp_path, lines)
    assert (answer.status, answer.result["first_values"]) == (0, [])


@pytest.mark.parametrize("model", MODELS.values(), ids=lambda model: model.name)
def test_by_default_a_history_passes_just_if_it_needs_no_data(model):
    call = register_call if model.name == "register" else key_value_call
    verdicts = set()
    for seed in range(200):
        whole = record(model, call, clients=3, operations=8, keys=["x"], crashes=0.2, seed=seed)
        later = History("later", whole.operations[random.Random(seed).randrange(4) :])
        result = check_history(later, model, existing_data=None)
        assert bool(result) == bool(check_history(later, model, existing_data=False)), seed
        verdicts.add(result.verdict)
    assert verdicts >= {"linearizable", "undecided"}


UNEXPLAINED = [op(1, "write", [1], 0, key="x"), op(2, "read", [], 4, key="x", result=2)]


@pytest.mark.parametrize(
    "write",
    [
        json.dumps,
        lambda line: f"2026-12-01 09:30:00 INFO {json.dumps(line)}",
        lambda line: json.dumps({"level": "info", "msg": json.dumps(line)}),
    ],
)
def test_no_cut_of_the_explaining_write_is_a_violation(write, tmp_path):
    before = text_of(map(write, UNEXPLAINED))
    last = write({"key": "x"} | op(3, "write", [2], 2, 6))
    statuses = {linearize(tmp_path, before + last[:end]).status for end in range(1, len(last), 4)}
    assert statuses == {3}
    assert linearize(tmp_path, before + last).status == 0


def test_an_array_without_its_end_may_lack_the_write(tmp_path):
    assert linearize(tmp_path, json.dumps(UNEXPLAINED, indent=1)[:-1]).status == 3


@pytest.mark.parametrize(
    ("last", "status"),
    [
        (op(3, "write", [2], 2, 6), 3),
        (op(3, "cas", [1, 2], 2, 6), 3),
        (op(3, "read", [], 2, 6), 1),
        (op(3, "write", [3], 2, 6), 1),
        (op(3, "write", [2], 8), 1),
        ({"key": "y"} | op(3, "write", [2], 2, 6), 1),
        ({"note": {"key": "y", "operation": "read"}} | op(3, "write", [2], 2, 6), 3),
        ({"fault": "n2 down", "at": 2, "until": 30000000000}, 1),
    ],
)
def test_a_violation_remains_if_the_cut_line_cannot_undo_it(last, status, tmp_path):
    assert linearize(tmp_path, text_of(UNEXPLAINED) + json.dumps(last)[:-12]).status == status


def test_the_shown_violation_is_one_that_the_cut_line_cannot_undo(tmp_path):
    lines = [*UNEXPLAINED, op(2, "read", [], 8, key="x", result=1)]
    answer = linearize(tmp_path, text_of(lines) + json.dumps(op(3, "write", [2], 2, 6))[:-12])
    assert answer.status == 1
    assert "write(2) -> unknown (client 3, line 4)" in answer.said
    assert "read() -> 1 (client 2, line 3) does not fit" in answer.said


def test_one_cut_line_cannot_undo_violations_on_two_keys(tmp_path):
    other = [line | {"key": "y", "client": line["client"] + 2} for line in UNEXPLAINED]
    assert linearize(tmp_path, text_of([*UNEXPLAINED, *other]) + '{"cli').status == 1


def test_other_output_at_the_very_end_hides_no_write(tmp_path):
    assert linearize(tmp_path, text_of(UNEXPLAINED) + "PASS").status == 1


def each_its_own(field, result):
    """Ten writes and a read. The field has another value in each."""
    lines = [op(1, "write", [n], 2 * n) for n in range(10)]
    lines.append(op(1, "read", [], 30, result=result))
    return [line | {field: f"user{n}"} for n, line in enumerate(lines)]


@pytest.mark.parametrize(("result", "status"), [(None, 0), ("old", 3)])
def test_a_field_that_never_repeats_may_be_the_key(result, status, tmp_path):
    lines = each_its_own("name", result)
    answer = linearize(tmp_path, lines)
    assert answer.status == 3
    assert "a violation depends on which field is the key" in answer.said
    assert "add --key name" in answer.said
    assert linearize(tmp_path, lines, key="name").status == status
    assert linearize(tmp_path, lines, key="none").status == 1


@pytest.mark.parametrize(
    ("field", "result"), [("id", 3), ("ns", 3), ("request_id", None), ("ts", None)]
)
def test_a_serial_number_does_not_excuse_a_stale_read(field, result, tmp_path):
    assert linearize(tmp_path, each_its_own(field, result)).status == 1


def in_two_places(field, seen, **more):
    return [
        op(1, "write", [1], 0, **{field: "a"}, **more),
        op(1, "write", [2], 2, **{field: "b"}, **more),
        op(1, "read", [], 4, result=seen, **{field: "a"}, **more),
    ]


@pytest.mark.parametrize("field", ["host", "line", "code", "ns"])
def test_a_field_that_is_rarely_a_key_is_tried_before_a_refutation(field, tmp_path):
    assert linearize(tmp_path, in_two_places(field, 1)).status == 3
    assert linearize(tmp_path, in_two_places(field, 1), key=field).status == 0
    assert linearize(tmp_path, in_two_places(field, 1), key="none").status == 1
    assert linearize(tmp_path, in_two_places(field, 9)).status == 1
    passed = linearize(tmp_path, in_two_places(field, 2))
    assert (passed.status, f'although "{field}" varies' in passed.said) == (0, True)


def test_a_field_may_be_a_part_of_the_key(tmp_path):
    lines = in_two_places("table", 1, key="x")
    assert linearize(tmp_path, lines).status == 3
    assert linearize(tmp_path, lines, key="key").status == 1
    assert linearize(tmp_path, in_two_places("node", 1, key="x")).status == 1


def test_a_field_of_jepsens_events_is_tried_too(tmp_path):
    calls = [("write", 1, "a"), ("write", 2, "b"), ("read", 1, "a")]
    lines = [
        f"{{:process 0, :type :{kind}, :f :{f}, :value {value}, :host :{host}}}"
        for f, value, host in calls
        for kind in ("invoke", "ok")
    ]
    assert linearize(tmp_path, text_of(lines)).status == 3
    assert linearize(tmp_path, text_of(lines), key="host").status == 0


def test_python_and_the_command_have_the_same_default(tmp_path):
    file = tmp_path / "history.ndjson"
    read = {"client": 1, "operation": "read", "arguments": [], "invoked": 0, "returned": 1}
    file.write_text(json.dumps(read | {"outcome": "ok", "result": 7}) + "\n")
    history = read_history(file, None, MODELS["register"])
    assert check_history(history, MODELS["register"]).verdict == "undecided"
    assert run(["linearize", str(file), "--model", "register"]) == 3
