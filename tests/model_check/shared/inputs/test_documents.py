"""A JSON array of events gives the result of its events in lines."""

import gzip
import json

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.inputs.file import BY_POSITION
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces.ionian.merge import merge
from tests.model_check.shared.inputs.samples import LINES, OBJECTS, joined, result_of
from tests.model_check.traces.ionian.ionian_traces import step

EVENTS = {**OBJECTS, "jepsen": [*map(json.loads, LINES["jepsen in JSON"])]}
DOCUMENTS = {
    "one line": json.dumps,
    "indented": lambda events: json.dumps(events, indent=2) + "\n",
    "an event a line": lambda events: "[\n" + ",\n".join(map(json.dumps, events)) + ",\n]\n",
    "jq": lambda events: joined(json.dumps(event, indent=2) for event in events),
    "batches": lambda events: (
        f"{json.dumps(events[:2], indent=1)}\n{json.dumps(events[2:], indent=1)}"
    ),
    "Windows": lambda events: json.dumps(events, indent=1).replace("\n", "\r\n").encode("utf-16"),
    "gzip": lambda events: gzip.compress(json.dumps(events, indent=1).encode()),
}


@pytest.mark.parametrize("name", EVENTS)
@pytest.mark.parametrize("form", DOCUMENTS)
def test_a_document_has_the_result_of_its_lines(name, form, tmp_path):
    plain = result_of(name, joined(map(json.dumps, EVENTS[name])), tmp_path)
    assert plain["verdict"] in ("valid", "linearizable")
    plain["caveats"][:0] = [BY_POSITION] if form == "one line" else []
    assert result_of(name, DOCUMENTS[form](EVENTS[name]), tmp_path) == plain


@pytest.mark.parametrize("name", EVENTS)
def test_other_output_around_an_array_is_named(name, tmp_path):
    found = result_of(name, f"```json\n{json.dumps(EVENTS[name], indent=1)}\n```\n", tmp_path)
    assert found["verdict"] in ("valid", "linearizable")
    assert found["skipped"] == {"lines": 2, "first_line": 1, "fields": []}


def test_an_array_may_be_longer_than_a_line(tmp_path):
    write = OBJECTS["history"][0] | {"note": "x" * 600_000}
    events = [write | {"invoked": at, "returned": at + 1} for at in (0, 2)]
    assert result_of("history", json.dumps(events), tmp_path)["operations"] == 2


@pytest.mark.parametrize("form", ["one line", "indented"])
def test_the_invalid_event_is_shown_with_its_place(form, tmp_path, capsys):
    text = DOCUMENTS[form]([*OBJECTS["trace"], step("c", role="leader", note="wrong")])
    (path := tmp_path / "trace").write_text(text)
    assert run(["trace", "validate", str(path), "--html", str(tmp_path / "page")]) == 1
    shown = " ".join(capsys.readouterr().out.split())
    line = text.count("\n", 0, text.rindex("{")) + 1 if form == "indented" else 15
    assert f"INVALID at line {line} " in shown
    assert '"note": "wrong"' in shown
    assert (BY_POSITION in shown) is (form == "one line")
    assert "head -n" not in shown


def test_an_error_in_an_array_on_one_line_counts_events(tmp_path):
    write, cas, read = OBJECTS["history"]
    with pytest.raises(InputError, match=f"input:2: outcome must .*{BY_POSITION}"):
        result_of("history", json.dumps([write, cas | {"outcome": 1}, read]), tmp_path)


@pytest.mark.parametrize("name", EVENTS)
def test_an_array_without_its_end_is_named_or_refused(name, tmp_path):
    text, count = json.dumps(EVENTS[name]), len(EVENTS[name])
    assert result_of(name, text[:-9], tmp_path)["cut_off_line"] == count
    assert result_of(name, text[:-1], tmp_path)["cut_off_line"] == count + 1
    with pytest.raises(InputError, match="not JSON, from column"):
        result_of(name, json.dumps(EVENTS[name], indent=1)[:-9], tmp_path)


@pytest.mark.parametrize("form", ["one line", "indented", "an event a line"])
def test_a_damaged_event_in_an_array_is_an_error(form, tmp_path):
    text = DOCUMENTS[form](OBJECTS["history"]).replace('"cas",', '"cas"')
    with pytest.raises(InputError, match="JSON"):
        result_of("history", text, tmp_path)


def test_arrays_are_merged(tmp_path):
    (path := tmp_path / "array").write_text(json.dumps(OBJECTS["trace"]))
    assert result_of("trace", joined(merge([path])), tmp_path)["valid_events"] == 13
