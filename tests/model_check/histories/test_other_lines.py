"""The structure of a file decides which of its JSON objects are skipped."""

import json

import pytest

from tests.model_check.histories.commands import linearize, op
from tests.model_check.histories.test_no_guesses import EVENTS, around, text_of

FORMATS = {
    "ionian": [op(1, "write", [1], 0), op("alice", "read", [], 4, result=1)],
    "jepsen": [dict(zip(("process", "type", "f", "value"), e, strict=True)) for e in EVENTS],
}
LOGGERS = {
    "fields": lambda marker, fields: json.dumps({"level": "info", "msg": marker, **fields}),
    "nested": lambda marker, fields: json.dumps({"logger": marker, "data": fields}),
    "quoted": lambda marker, fields: json.dumps({"name": marker, "msg": json.dumps(fields)}),
    "prefix": lambda marker, fields: f"2026-12-01T09:30:00Z INFO {marker}: {json.dumps(fields)}",
    "source": lambda marker, fields: f"{marker}.go:{len(fields)}: {json.dumps(fields)}",
    "logfmt": lambda marker, fields: f"from={marker} msg={json.dumps(json.dumps(fields))}",
}
UNKNOWN = {"c": 1, "o": "w", "v": 2}
APPLIED = {"op": "put", "key": "x", "value": 5, "index": 7}


def status(folder, operations, other):
    """The same status, wherever the other line is."""
    found = {
        linearize(folder, text_of([*operations[:at], other, *operations[at:]])).status
        for at in (0, 1, len(operations))
    }
    assert len(found) == 1
    return found.pop()


@pytest.mark.parametrize("form", FORMATS)
@pytest.mark.parametrize("line", ['{"msg": "started"}', f"INFO other: {json.dumps(UNKNOWN)}"])
def test_among_bare_operations_no_marker_helps(form, line, tmp_path):
    assert status(tmp_path, FORMATS[form], line) == 2


def test_a_fault_is_no_other_line(tmp_path):
    assert status(tmp_path, FORMATS["ionian"], {"fault": "n2 down", "at": 1}) == 0


@pytest.mark.parametrize("form", FORMATS)
@pytest.mark.parametrize("logged", LOGGERS.values(), ids=list(LOGGERS))
def test_only_another_marker_without_a_client_is_skipped(form, logged, tmp_path):
    operations = [logged("history", fields) for fields in FORMATS[form]]
    assert status(tmp_path, operations, logged("applied", APPLIED)) == 0
    assert status(tmp_path, operations, logged("history", UNKNOWN)) == 2
    assert status(tmp_path, operations, UNKNOWN) == 2
    for client in ({"client": 2}, {"clientId": 2}, {"req": {"session": "s"}}, {"by": "client 2"}):
        assert status(tmp_path, operations, logged("deleted", {"key": "x"} | client)) == 2


def marked(**fields):
    return [each | fields for each in FORMATS["ionian"]]


def test_a_client_is_also_known_by_its_name(tmp_path):
    assert status(tmp_path, marked(msg="history"), {"msg": "deleted", "who": "alice"}) == 2
    assert status(tmp_path, marked(msg="history"), {"msg": "deleted", "who": "cleaner"}) == 0


def test_a_loggers_process_is_no_client(tmp_path):
    assert status(tmp_path, marked(msg="history", process=7), {"msg": "up", "process": 7}) == 0


@pytest.mark.parametrize("differs", [{"level": "warn"}, {"at": "09:30:01 AM"}, {"node": "node2"}])
def test_a_level_or_a_number_is_no_other_marker(differs, tmp_path):
    shared = {"msg": "history", "level": "info", "at": "09:30:00 AM", "node": "node1"}
    assert status(tmp_path, marked(**shared), shared | differs | UNKNOWN) == 2


def test_the_same_message_is_the_same_marker(tmp_path):
    operations = marked(msg="history", host="alpha")
    assert status(tmp_path, operations, {"msg": "history", **UNKNOWN}) == 2
    assert status(tmp_path, operations, {"msg": "history", "host": "beta", **UNKNOWN}) == 2


def test_a_level_is_the_marker_if_there_is_no_other(tmp_path):
    assert status(tmp_path, marked(level="info"), {"level": "debug", **APPLIED}) == 0
    assert status(tmp_path, marked(level="info"), {"level": "info", **UNKNOWN}) == 2


def test_a_message_that_varies_is_no_marker(tmp_path):
    operations = [each | {"msg": f"{each['operation']} done"} for each in FORMATS["ionian"]]
    assert status(tmp_path, operations, {"msg": "delete done"}) == 2


def test_text_that_may_be_an_operation_stays_an_error(tmp_path):
    assert status(tmp_path, marked(msg="history"), "msg=applied op=put value=5") == 2
    assert status(tmp_path, marked(msg="history"), 'write(x, 2) {"msg": "done"}') == 2


def test_an_object_that_python_cannot_decode_is_an_error(tmp_path):
    assert linearize(tmp_path, around(f'INFO {{"n": {"1" * 5000}}}', "log")).status == 2


def in_edn(*calls):
    return text_of(
        f"{{:process 0, :type :{kind}, :f :{function}, :value {value}}}"
        for function, value in calls
        for kind in ("invoke", "ok")
    )


def test_a_register_may_start_with_a_value_that_is_written_later(tmp_path):
    history = in_edn(("read", 0), ("write", 3), ("write", 0))
    assert "--initial-values" in linearize(tmp_path, history).said
    found = [
        linearize(tmp_path, history, first_values=v).status for v in (None, "unknown", "empty")
    ]
    assert found == [3, 0, 1]


@pytest.mark.parametrize(("seen", "expected"), [(2, 0), (1, 1)])
def test_a_cas_may_have_its_key_beside_its_values(seen, expected, tmp_path):
    calls = ("write", "[7 1]"), ("write", "[8 1]"), ("cas", "[7 1 2]"), ("read", f"[7 {seen}]")
    assert linearize(tmp_path, in_edn(*calls, ("read", "[8 1]"))).status == expected


def test_a_key_among_the_arguments_is_refused_with_that_cause(tmp_path):
    answer = linearize(tmp_path, [op(1, "cas", ["x", 1, 2], 0, result=True)])
    assert "got 3. If the first is the key, write it in the field `key`" in answer.said
