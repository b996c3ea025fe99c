"""Every form of a file gives the result of its plain form. A damaged event is never skipped."""

import bz2
import gzip
import io
import json
import lzma
import re
import sys

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces.ionian.merge import merge
from tests.model_check.shared.inputs.samples import (
    LINES,
    LOGGED,
    OBJECTS,
    STORED,
    joined,
    result_of,
)
from tests.model_check.traces.ionian.ionian_traces import step

OTHER_OUTPUT = ["=== RUN   TestElection", "[INFO] caf\udce9", 'config {ID:1 Level:"trace"}']
OTHER_OBJECTS = [
    '{"msg": "ready", "format": "json"}',
    '{"event": "elected", "node": "a", "term": 1, "load": NaN}',
]


@pytest.fixture(scope="module")
def plain(tmp_path_factory):
    found = {
        name: result_of(name, joined(lines), tmp_path_factory.mktemp(name))
        for name, lines in LINES.items()
    }
    assert {result["verdict"] for result in found.values()} == {"valid", "linearizable"}
    return found


@pytest.mark.parametrize("name", LINES)
@pytest.mark.parametrize("form", STORED)
def test_encodings(name, form, plain, tmp_path):
    assert result_of(name, STORED[form](joined(LINES[name])), tmp_path) == plain[name]


@pytest.mark.parametrize("name", OBJECTS)
@pytest.mark.parametrize("logger", LOGGED)
def test_loggers(name, logger, plain, tmp_path):
    write, fields = LOGGED[logger]
    first, *rest = map(write, LINES[name])
    found = result_of(name, joined([*OTHER_OBJECTS, first, *OTHER_OUTPUT, *rest]), tmp_path)
    assert found == plain[name] | {"skipped": {"lines": 5, "first_line": 1, "fields": fields}}


@pytest.mark.parametrize("name", ["edn", "log"])
def test_other_output_among_jepsens_events(name, plain, tmp_path):
    lines = [f"[09:30] {line}" for line in LINES[name]]
    found = result_of(name, joined([*OTHER_OUTPUT, *lines, "PASS"]), tmp_path)
    assert found == plain[name] | {"skipped": {"lines": 4, "first_line": 1, "fields": []}}


SPELLINGS = {
    "quotes": (r'(?<!result)(": )(\d+|true|false)', r'\1"\2"'),
    "floats": (r'(": |\[)(\d+)', r"\1\2.0"),
    "capitals": (r'"\w{2,}"', lambda found: found[0].upper()),
    "nodes as numbers": (r'"(\d)"', r"\1"),
    "host names": (r'"([abc])"', r'"raft-\1.raft-headless.default.svc.cluster.local:8300"'),
    "null for a list": (r"\[\]", "null"),
}


@pytest.mark.parametrize("name", OBJECTS)
@pytest.mark.parametrize("spelling", SPELLINGS)
def test_spellings(name, spelling, plain, tmp_path):
    assert (
        result_of(name, re.sub(*SPELLINGS[spelling], joined(LINES[name])), tmp_path) == plain[name]
    )


@pytest.mark.parametrize("name", LINES)
def test_half_a_line_is_left_out_only_at_the_end(name, plain, tmp_path):
    *lines, last = LINES[name]
    found = result_of(name, joined(LINES[name]) + last[:-7], tmp_path)
    assert found == plain[name] | {"cut_off_line": len(lines) + 2}
    halves = [last[:-7], last[len(last) * 2 // 3 :], last[:-7] + last, last + last[:-7]]
    for damaged in (*halves, *(f"09:30 {half}" for half in halves)):
        with pytest.raises(InputError, match=f"input:{len(lines) + 1}: "):
            result_of(name, joined([*lines, damaged, last]), tmp_path)


@pytest.mark.parametrize("name", LINES)
def test_a_file_of_other_output_is_an_error(name, tmp_path):
    with pytest.raises(InputError, match=r"No events|no operations"):
        result_of(name, joined(OTHER_OUTPUT), tmp_path)


@pytest.mark.parametrize(
    ("name", "right", "wrong", "said"),
    [
        ("trace", '"event"', '"evnt"', "did you mean `event`"),
        ("trace", '"event"', '"what"', "event is missing"),
        ("trace", '"receive"', '"recieve"', "event must be one of"),
        ("trace", '"snapshot_index"', '"snapshotIndex"', "did you mean `snapshot_index`"),
        ("trace", '"snapshot_index"', '"snapshot"', "did you mean `snapshot_index`"),
        ("trace", '"role"', '"Term": 7, "role"', "appears twice"),
        ("trace", '"', "'", "not a JSON object"),
        ("etcd", '"trace"', '"trcae"', 'must have "tag": "trace"'),
        ("etcd", '"role"', '"props": {}, "role"', "did you mean `prop`"),
        ("history", '"result"', '"reslt"', "did you mean `result`"),
        ("history", '"result"', '"value"', "missing field result"),
        ("edn", ":value", ":valeu", "did you mean `value`"),
        ("edn", ":value", ":answer", ":value is missing"),
        ("log", ":ok", ":okay", "got :okay"),
        ("log", ":ok", "ok", "not an event"),
    ],
)
def test_a_near_miss_is_an_error(name, right, wrong, said, tmp_path):
    *lines, last = LINES[name]
    with pytest.raises(InputError, match=f"input:{len(lines) + 1}: .*{said}"):
        result_of(name, joined([*lines, last.replace(right, wrong)]), tmp_path)


GARBLED = {
    "no quotes": lambda line: line.replace('"', ""),
    "quotes of HTML": lambda line: line.replace('"', "&quot;"),
    "curly quotes": lambda line: line.replace('"', "”"),
    "a cell of CSV": lambda line: '"' + line.replace('"', '""') + '"',
    "its last field": lambda line: '"x"}',
    "twice in a list": lambda line: f'{{"batch": [{line}, {line}]}}',
}


@pytest.mark.parametrize("name", OBJECTS)
@pytest.mark.parametrize("garbled", GARBLED)
def test_a_garbled_event_is_not_other_output(name, garbled, tmp_path):
    *lines, last = LINES[name]
    with pytest.raises(InputError, match=f"input:{len(lines) + 1}: "):
        result_of(name, joined([*lines, GARBLED[garbled](last)]), tmp_path)


@pytest.mark.parametrize("name", OBJECTS)
@pytest.mark.parametrize("around", ['{"batch": [@]}', '{"a": ' * 6 + "@" + "}" * 6])
def test_an_event_counts_at_any_depth(name, around, plain, tmp_path):
    *lines, last = LINES[name]
    assert result_of(name, joined([*lines, around.replace("@", last)]), tmp_path) == plain[name]


def test_an_event_of_etcd_needs_its_tag(tmp_path):
    with pytest.raises(InputError, match='must have "tag"'):
        result_of(
            "etcd", joined([*LINES["etcd"], json.dumps(OBJECTS["etcd"][-1]["event"])]), tmp_path
        )


def test_a_key_under_another_name_hides_no_stale_read(tmp_path):
    write, cas, read = OBJECTS["history"]
    lines = [write | {"key": "x"}, cas | {"key": "x"}, read | {"result": None, "register": "x"}]
    with pytest.raises(InputError, match="input:3: missing field key, which line 1 has"):
        result_of("history", joined(map(json.dumps, lines)), tmp_path)


def test_a_coloured_log_of_jepsen(plain, tmp_path):
    assert (
        result_of("log", joined(f"\x1b[32m{line}\x1b[0m" for line in LINES["log"]), tmp_path)
        == plain["log"]
    )


@pytest.mark.parametrize(
    ("name", "pack"),
    [
        ("xz", lzma.compress),
        ("bzip2", bz2.compress),
        ("gzip twice", lambda data: gzip.compress(gzip.compress(data))),
    ],
)
def test_another_archive_is_named(name, pack, tmp_path):
    with pytest.raises(InputError, match=f"packed with {name}; unpack it"):
        result_of("trace", pack(joined(LINES["trace"]).encode()), tmp_path)


def test_a_closed_standard_input(monkeypatch, capsys):
    monkeypatch.setattr(sys, "stdin", None)
    assert run(["trace", "validate", "-"]) == 2
    assert "standard input is closed" in capsys.readouterr().err


def test_a_header_may_come_again_but_not_change(plain, tmp_path):
    header, first, *rest = LINES["trace"]
    assert result_of("trace", joined([header, first, header, *rest]), tmp_path) == plain["trace"]
    with pytest.raises(InputError, match="3: the header must be the same as in line 1"):
        result_of("trace", joined([header, first, header.replace(', "c"', ""), *rest]), tmp_path)


def test_a_logged_trace_is_reported_and_merged(tmp_path, capsys):
    wrong = json.dumps(step("c", role="Leader"))
    (path := tmp_path / "log").write_text(
        joined(["PASS", *map(LOGGED["logstash"][0], [*LINES["trace"], wrong])])
    )
    assert run(["trace", "validate", str(path), "--html", str(tmp_path / "page")]) == 1
    assert 'skipped: 1 other line, from line 1; the field "@version"' in capsys.readouterr().out
    assert result_of("trace", joined(merge([path])), tmp_path)["line"] == 15


def test_a_history_on_standard_input(monkeypatch, capsys):
    zero_time = {"outcome": "unknown", "returned": "0001-01-01T00:00:00Z", "note": "timeout"}
    text = joined([*LINES["history"], json.dumps(OBJECTS["history"][0] | zero_time), "PASS"])
    monkeypatch.setattr(sys, "stdin", io.TextIOWrapper(io.BytesIO(STORED["gzip"](text))))
    assert run(["linearize", "-", "--model", "register"]) == 0
    assert "skipped: 1 other line, from line 5\nchecked: 4 operations" in capsys.readouterr().out
