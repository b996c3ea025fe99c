"""Any malformed trace in Ionian's format gives an error that names the line and the field."""

import contextlib
import gzip
import importlib.util
import json
import subprocess
import sys
import time
from pathlib import Path
from typing import Any

import pytest
from hypothesis import given, settings
from hypothesis import strategies as st

from ionian.cli.main import run
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces.validate import check_trace
from tests.model_check.traces.ionian.ionian_traces import (
    ASKED,
    ELECTION,
    HEADER,
    LEADS,
    LOGGED,
    REPLICATION,
    STARTS,
    call,
    message,
    receive,
    send,
    start,
    step,
)

NAMES = (
    "1: nodes must be a list of 1 to 15 different names. A name is a number below 2⁶⁴, "
    "or a string of 1 to 300 printable characters"
)
HEADER_TO_COPY = """1: the first line must be a header. Copy this one, \
and put in the names of your nodes:
  {"format": "ionian", "version": 1, "nodes": ["a", "b", "c"]}"""
NO_OBJECT = "the line is not a JSON object; write one complete object in each line"
TOO_DEEP = "the line is nested too deeply; use at most 100 levels of lists and objects"
TOO_LONG = "the line has a number of more than 4300 digits; write it as a string"
ROOT = Path(__file__).parents[4]


def refused_with(text: str | bytes, folder: Path) -> str:
    """The message of the error, without the file's name."""
    path = folder / "t.ndjson"
    path.write_bytes(text if isinstance(text, bytes) else text.encode())
    with pytest.raises(InputError) as error:
        check_trace(path, "ionian")
    return str(error.value).removeprefix(f"{path}:")


def lines(*objects: Any) -> str:
    return "".join(f"{json.dumps(o)}\n" for o in objects)


def test_a_byte_order_mark_is_passed_over(tmp_path: Path) -> None:
    """Some write one; the format is told by the first line all the same."""
    path = tmp_path / "t.ndjson"
    path.write_text("\ufeff" + lines(HEADER, *ELECTION), encoding="utf-8")
    assert check_trace(path).verdict == "valid"


@pytest.mark.parametrize(
    ("header", "message"),
    [
        ({"event": "start"}, HEADER_TO_COPY),
        ({**HEADER, "format": "dorian"}, HEADER_TO_COPY),
        ({**HEADER, "version": 2}, "1: version must be 1; got 2"),
        ({"format": "ionian", "version": 1}, "1: nodes is missing; it must be a list"),
        ({**HEADER, "nodes": []}, NAMES),
        ({**HEADER, "nodes": ["a", "a"]}, NAMES),
        ({**HEADER, "nodes": ["a", True]}, NAMES),
        ({**HEADER, "nodes": list(range(16))}, NAMES),
        ({**HEADER, "nodes": ["a", ["b"]]}, NAMES),
        ({**HEADER, "nodes": ["a", ""]}, NAMES),
        ({**HEADER, "nodes": ["a", "\ud800"]}, NAMES),
        ({**HEADER, "nodes": ["a", "b" * 301]}, NAMES),
        ({**HEADER, "nodes": [1, -1]}, NAMES),
        ({**HEADER, "nodes": [1, 1 << 64]}, NAMES),
        ({**HEADER, "writes\x1b": 0}, r'1: unknown field "writes\u001b"; did you mean `writes`?'),
        (
            {**HEADER, "writes": "sometimes"},
            '1: writes must be one of logged, at once; got "sometimes"',
        ),
        ({**HEADER, "write": "logged"}, '1: unknown field "write"; did you mean `writes`?'),
    ],
)
def test_a_header_that_is_none(header: dict[str, Any], message: str, tmp_path: Path) -> None:
    assert refused_with(lines(header, *STARTS), tmp_path) == message


def without(line: dict[str, Any], name: str) -> dict[str, Any]:
    return {k: v for k, v in line.items() if k != name}


def with_message(line: dict[str, Any], **fields: Any) -> dict[str, Any]:
    return {**line, "message": {**line["message"], **fields}}


VOTED_FOR_A = {"term": 1, "voted_for": "a"}
VOTE, CALLED = receive(ASKED), send(call("b", [[1, "x"]]))


@pytest.mark.parametrize(
    ("line", "message"),
    [
        ({}, "event is missing; it must be text"),
        (
            {**STARTS[0], "event": "begin"},
            'event must be one of start, receive, step, send, write, written; got "begin"',
        ),
        ({"event": "write", "node": "a"}, 'event "write" needs "writes": "logged" in the header'),
        (without(STARTS[0], "node"), "node is missing; it must be a node from the header"),
        (start("d"), 'node must be a node from the header; got "d"'),
        (start(["a"]), 'node must be a node from the header; got ["a"]'),
        (start(1), "node must be a node from the header; got 1"),
        (
            without(STARTS[0], "voted_for"),
            "voted_for is missing; it must be a node from the header, or null",
        ),
        (step("a", voted_for=-1), "voted_for must be a node from the header, or null; got -1"),
        (step("a", term=-1), "term must be from 0 to 2⁶³ - 1; got -1"),
        (
            step("a", last_log_index=-1),
            "last_log_index must be 0 or more; got -1. The first entry has index 1, "
            "and an empty log has last_log_index 0",
        ),
        (step("a", term=10**100), f"term must be from 0 to 2⁶³ - 1; got 1{'0' * 36}..."),
        (step("a", term=1 << 40), "term must be below 2⁴⁰; got 1099511627776"),
        (step("a", term=1.5), "term must be a number; got 1.5"),
        (step("a", term=True), "term must be a number; got true"),
        (
            step("a", role="Leaders"),
            'role must be one of follower, candidate, leader; got "Leaders"',
        ),
        (without(STARTS[0], "last_log_index"), "last_log_index is missing; it must be a number"),
        (step("a", commit_index="O"), 'commit_index must be a number; got "O"'),
        (step("a", snapshot_index="O"), 'snapshot_index must be a number; got "O"'),
        (step("a", commitIndex=0), 'unknown field "commitIndex"; did you mean `commit_index`?'),
        (step("a", message=ASKED), 'unknown field "message"; put your own data into `note`'),
        (
            step("a", entries=[[1]]),
            'entries must be a list of terms or of [term, "command"] pairs; got [1] in it',
        ),
        (
            step("a", entries=[0]),
            'entries must be a list of terms or of [term, "command"] pairs; got 0 in it',
        ),
        (
            step("a", entries=[[1, 2]]),
            'entries must be a list of terms or of [term, "command"] pairs; got [1, 2] in it',
        ),
        (step("a", entries="x"), 'entries must be a list; got "x"'),
        (without(VOTE, "message"), "message is missing; it must be an object"),
        (
            with_message(VOTE, kind="vote"),
            "message.kind must be one of request_vote, vote_reply, append_entries, append_reply, "
            'install_snapshot; got "vote"',
        ),
        (with_message(VOTE, to="c"), 'message.to must be the node of this line, "b"'),
        (with_message(CALLED, **{"from": "c"}), 'message.from must be the node of this line, "a"'),
        (
            with_message(VOTE, **{"from": "b"}),
            'message.to must differ from the sender; got "b"',
        ),
        (
            with_message(VOTE, **{"from": None}),
            "message.from must be a node from the header; got null",
        ),
        (with_message(VOTE, term=None), "message.term must be a number; got null"),
        (
            with_message(VOTE, last_log_term=1 << 62),
            "message.last_log_term must be below 2⁴⁰; got 4611686018427387904",
        ),
        (
            with_message(VOTE, prev_log_index=1),
            'unknown field "message.prev_log_index"; did you mean `last_log_index`?',
        ),
        (
            with_message(CALLED, entries=[[1, "x", 0]]),
            'message.entries must be a list of terms or of [term, "command"] pairs; '
            'got [1, "x", 0] in it',
        ),
        ({**CALLED, "entries": [1]}, 'unknown field "entries"; put your own data into `note`'),
    ],
)
def test_a_line_that_is_none(line: dict[str, Any], message: str, tmp_path: Path) -> None:
    assert refused_with(lines(HEADER, *STARTS, line), tmp_path) == f"5: {message}"


def test_what_a_start_cannot_show(tmp_path: Path) -> None:
    message = (
        'entries is not allowed in a `start` when the header says "writes": "logged"; '
        "list new entries in the line that appends them"
    )
    assert refused_with(lines(LOGGED, start("a", entries=[1])), tmp_path) == f"2: {message}"


@pytest.mark.parametrize(
    ("text", "message"),
    [
        ("", HEADER_TO_COPY),
        ("plain words", HEADER_TO_COPY),
        (lines(HEADER) + '{"event":"start","no\n', f"2: {NO_OBJECT}"),
        (lines(HEADER) + '{"note":' + "[" * 100_000, f"2: {TOO_DEEP}"),
        (lines(HEADER) + '{"":' * 200_000, f"2: {TOO_DEEP}"),
        (lines(HEADER) + f'{{"event":"step","term":{"9" * 10_000}}}', f"2: {TOO_LONG}"),
        (lines(HEADER) + "[1]", " no events found, only a header and 1 other line, from line 2"),
        (
            lines(HEADER).encode() + b'{"event": "start", "note": "\xff\xfe"}',
            "2: the line is not UTF-8 text",
        ),
    ],
    ids=[
        "empty",
        "words",
        "cut off",
        "deep list",
        "deep object",
        "huge number",
        "no object",
        "no text",
    ],
)
def test_hostile_files(text: str | bytes, message: str, tmp_path: Path) -> None:
    assert refused_with(text, tmp_path) == message


@pytest.mark.parametrize("suffix", ["ndjson", "ndjson.gz"])
@pytest.mark.parametrize(
    "half",
    [b'{"event": "sta', b'{"event": "step", "note": "\xc3', b"{"],
    ids=["word", "character", "brace"],
)
def test_half_a_line_at_the_end_is_left_out(
    half: bytes, suffix: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """A killed process leaves one. The lines before it decide, and the verdict names it."""
    path = tmp_path / f"killed.{suffix}"
    for trace, status in ((ELECTION[:4], 0), ([*STARTS, step("a", role="leader")], 1)):
        text = lines(HEADER, *trace).encode() + half
        path.write_bytes(gzip.compress(text) if suffix.endswith("gz") else text)
        assert run(["trace", "validate", str(path)]) == status
        assert check_trace(path).to_json()["cut_off_line"] == len(trace) + 2
        assert (
            "4 events match the spec; line 6 is cut off and was not checked"
            in capsys.readouterr().out
        ) is (status == 0)


def test_a_compressed_file_without_its_end_is_never_valid(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    """The bug may be in the part that is missing. A bug in the part that is there is reported."""
    path = tmp_path / "cut.ndjson.gz"
    for trace, command, status in (
        (STARTS, "validate", 2),
        (STARTS, "merge", 2),
        ([*STARTS, step("a", role="leader")], "validate", 1),
    ):
        path.write_bytes(gzip.compress(lines(HEADER, *trace).encode())[:-8])
        assert run(["trace", command, str(path)]) == status
        assert ("ends too early" in capsys.readouterr().err) is (status == 2)


def test_a_whole_last_line_without_a_newline_is_checked(tmp_path: Path) -> None:
    path = tmp_path / "t.ndjson"
    text = lines(HEADER, *STARTS).rstrip()
    path.write_text(text)
    assert (check_trace(path).events, check_trace(path).cut_off_line) == (3, None)
    assert refused_with(text + "}", tmp_path) == f"4: {NO_OBJECT}"


@pytest.mark.parametrize(
    "first", ["", lines(*STARTS), '{"format": "ion'], ids=["empty", "no header", "half a header"]
)
def test_without_a_header_the_one_to_copy_comes_first(
    first: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "t.ndjson"
    path.write_text(first)
    assert run(["trace", "validate", str(path)]) == 2
    assert capsys.readouterr().err.startswith(f"error: {path}:{HEADER_TO_COPY}\n")


def test_null_is_an_empty_list_or_an_optional_field_left_out(tmp_path: Path) -> None:
    """Go writes a nil slice and a nil pointer so."""
    heartbeat = call("b", None)  # type: ignore[arg-type]  # null on purpose
    path = tmp_path / "t.ndjson"
    path.write_text(
        lines(
            HEADER,
            *ELECTION,
            step("a", **LEADS, entries=None) | {"snapshot_index": None},
            send(heartbeat),
            receive(call("b", []), **VOTED_FOR_A),
        )
    )
    assert check_trace(path).verdict == "valid"


def test_a_trace_without_events(tmp_path: Path) -> None:
    assert refused_with(lines(HEADER), tmp_path) == " no events found, only a header"


def test_a_line_of_a_hundred_megabytes_is_not_read(tmp_path: Path) -> None:
    path = tmp_path / "long.ndjson"
    with path.open("w") as file:
        file.write(lines(HEADER) + '{"note": "')
        for _ in range(100):
            file.write("x" * (1 << 20))
    with pytest.raises(InputError, match="2: the line is longer than 1,048,576 bytes"):
        check_trace(path)


def test_a_term_of_ten_to_the_nine_costs_nothing(tmp_path: Path) -> None:
    path = tmp_path / "far.ndjson"
    path.write_text(lines(HEADER, *STARTS, step("a", term=10**9, voted_for="a", role="candidate")))
    begun = time.process_time()
    assert check_trace(path).verdict == "invalid"
    assert time.process_time() - begun < 1


def test_the_largest_cluster_is_checked_in_time(tmp_path: Path) -> None:
    names = [f"s{i}" for i in range(15)]
    lead = {"term": 1, "voted_for": "s0"}
    trace = [{**HEADER, "nodes": names}, *map(start, names), step("s0", **lead, role="candidate")]
    for i in range(1, 8):
        asked = message("request_vote", "s0", f"s{i}", 1, last_log_index=0, last_log_term=0)
        voted = message("vote_reply", f"s{i}", "s0", 1, vote_granted=True)
        trace += [
            send(asked),
            receive(asked, **lead),
            send(voted),
            receive(voted, **lead, role="leader" if i == 7 else "candidate"),
        ]
    path = tmp_path / "large.ndjson"
    path.write_text(lines(*trace))
    begun = time.process_time()
    assert check_trace(path).verdict == "valid"
    path.write_text(lines(*trace[:-4], step("s0", **lead, role="leader")))
    assert check_trace(path).verdict == "invalid"
    assert time.process_time() - begun < 2


def test_a_cut_off_archive(tmp_path: Path) -> None:
    path = tmp_path / "cut.ndjson.gz"
    path.write_bytes(b"\x1f\x8b\x08\x00")
    with pytest.raises(InputError, match="cannot be decompressed"):
        check_trace(path)


def test_lines_after_the_refused_one_are_read_all_the_same(tmp_path: Path) -> None:
    broken = lines(HEADER, *ELECTION[:3], step("a", role="leader"), *ELECTION) + "{\n"
    assert refused_with(broken, tmp_path) == f"14: {NO_OBJECT}"


def test_the_command_names_file_line_and_field(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "broken.ndjson"
    path.write_text(lines(HEADER, *STARTS, step("a", term=-1)))
    assert run(["trace", "validate", str(path)]) == 2
    assert capsys.readouterr().err == f"error: {path}:5: term must be from 0 to 2⁶³ - 1; got -1\n"


# --- Fuzzing


def objects() -> st.SearchStrategy[Any]:
    leaves = (
        st.none()
        | st.booleans()
        | st.integers(-2, 3)
        | st.sampled_from([1 << 40, 10**30, 0.5, "a", "b", "x", "leader", "start"])
    )
    return st.recursive(
        leaves,
        lambda inner: (
            st.lists(inner, max_size=3)
            | st.dictionaries(st.sampled_from(["term", "kind", "to", "x"]), inner, max_size=3)
        ),
    )


@settings(max_examples=50, deadline=None)
@given(data=st.data())
def test_whatever_a_line_holds_there_is_a_verdict_or_an_error(
    data: st.DataObject, tmp_path_factory: pytest.TempPathFactory
) -> None:
    trace = json.loads(json.dumps([data.draw(st.sampled_from([HEADER, LOGGED])), *REPLICATION]))
    line = trace[data.draw(st.integers(0, len(trace) - 1))]
    part = line["message"] if "message" in line and data.draw(st.booleans()) else line
    part[data.draw(st.sampled_from(sorted(part)))] = data.draw(objects())
    path = tmp_path_factory.getbasetemp() / "fuzzed.ndjson"
    path.write_text(lines(*trace))
    with contextlib.suppress(InputError):
        assert check_trace(path, "ionian").verdict in ("valid", "invalid", "undecided")


@settings(max_examples=50, deadline=None)
@given(data=st.data())
def test_whatever_the_order_of_lines_there_is_a_verdict(
    data: st.DataObject, tmp_path_factory: pytest.TempPathFactory
) -> None:
    writes = [{"event": event, "node": node} for event in ("write", "written") for node in "abc"]
    trace = data.draw(
        st.lists(
            st.sampled_from(
                [*REPLICATION, *writes, start("a", term=1, voted_for="a"), start("b", term=1)]
            ),
            max_size=12,
        )
    )
    path = tmp_path_factory.getbasetemp() / "shuffled.ndjson"
    path.write_text(lines(LOGGED, *STARTS, *trace))
    assert check_trace(path).verdict in ("valid", "invalid", "undecided")


@pytest.mark.long
@pytest.mark.skipif(importlib.util.find_spec("atheris") is None, reason="needs pip install atheris")
def test_the_fuzz_target_finds_nothing(tmp_path: Path) -> None:
    command = [
        sys.executable,
        "-m",
        "tests.model_check.traces.ionian.fuzz_ionian",
        str(tmp_path),
        "-max_total_time=60",
    ]
    done = subprocess.run(
        command, cwd=ROOT, capture_output=True, text=True, timeout=300, check=False
    )
    assert done.returncode == 0, done.stderr[-2_000:]
