"""`trace validate --continue` takes an invalid line as given, so one known bug does not hide the
next.
"""

import gzip
import json
import os
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.traces.validate import check_trace
from ionian.model_check.traces.verdict import by_kind
from tests.model_check.traces.etcd.falsified_traces import falsified_line
from tests.model_check.traces.ionian.ionian_traces import (
    ELECTION,
    FIRST,
    HEADER,
    LEADS,
    LOGGED,
    REPLICATION,
    Line,
    call,
    checked,
    message,
    receive,
    send,
    start,
    step,
    stored,
)

X = {"last_log_index": 1, "last_log_term": 1}
FOLLOWS = {"term": 1, "voted_for": "a"}


def invalid(lines: list[Line], folder: Path) -> list[tuple[int, str]]:
    """The number of each invalid line, with the reason."""
    checked(lines, folder)
    return [
        (found.line, found.reason.why)
        for found in check_trace(folder / "trace.ndjson", goes_on=True).invalid_lines
    ]


def test_nothing_is_reported_twice(tmp_path: Path) -> None:
    """b stores an entry that does not follow on its log, acknowledges it, and votes twice.

    Only these two lines are invalid.
    """
    second = call("b", [[1, "y"]], prev=1)
    two = {"last_log_index": 2, "last_log_term": 1}
    asks = message("request_vote", "c", "b", 1, last_log_index=0, last_log_term=0)
    voted = message("vote_reply", "b", "c", 1, vote_granted=True)
    lines = [
        *ELECTION,
        step("a", **LEADS, **two, entries=[[1, "x"], [1, "y"]]),
        send(second),
        receive(second, **FOLLOWS, **two),
        send(stored("b", 2)),
        receive(stored("b", 2), **LEADS, **two, commit_index=2),
        step("c", term=1, voted_for="c", role="candidate"),
        send(asks),
        receive(asks, term=1, voted_for="c", **two),
        send(voted),
        receive(voted, term=1, voted_for="c", role="leader"),
        start("b", term=1, voted_for="c", **two),
    ]
    assert [line for line, _ in invalid([HEADER, *lines], tmp_path)] == [12, 17]


def test_a_message_that_nobody_could_send_is_delivered(tmp_path: Path) -> None:
    wrong, unsent = (
        call("b", [[1, "X"]]),
        message("append_reply", "c", "a", 1, success=True, match_index=1),
    )
    lines = [
        *REPLICATION[:9],
        send(wrong),
        receive(wrong, **FOLLOWS, **X),
        receive(unsent, **LEADS, **X, commit_index=1),
    ]
    assert invalid([HEADER, *lines], tmp_path) == [
        (11, 'a\'s append_entries to b has entries[0] [1, "X"]; it must have entries[0] [1, "x"]'),
        (13, "no matching send: c never sent this append_reply to a before line 13"),
    ]


def test_lines_that_wait_for_a_write(tmp_path: Path) -> None:
    """A restart after an invalid line shows that line's state, which is no second bug."""
    lines = [
        *ELECTION[:3],
        step("b", term=1, voted_for="b", role="leader"),
        start("b", term=1, voted_for="b"),
        step("c", term=3, voted_for="c", role="candidate"),
    ]
    assert [line for line, _ in invalid([LOGGED, *lines], tmp_path)] == [5, 7]


def test_a_later_bug_is_found(capsys: pytest.CaptureFixture[str], tmp_path: Path) -> None:
    """b deletes an entry twice without a conflict, and c then leads without votes."""
    beat = call("b", [])
    again = [
        send(FIRST),
        receive(FIRST, **FOLLOWS, **X, commit_index=0),
        send(beat),
        receive(beat, **FOLLOWS),
    ]
    lines = [
        HEADER,
        *ELECTION,
        step("a", **LEADS, **X, entries=[[1, "x"]]),
        *again,
        *again,
        step("c", term=2, voted_for="c", role="leader"),
    ]
    path, written = tmp_path / "trace.ndjson.gz", tmp_path / "found.json"
    path.write_bytes(gzip.compress("\n".join(map(json.dumps, lines)).encode()))
    assert run(["trace", "validate", "--continue", "--json", str(written), str(path)]) == 1
    shown = " ".join(capsys.readouterr().out.split())
    assert "b must not delete entry 1: this append_entries does not conflict with it." in shown
    assert "line 14, and 1 line like it: 18" in shown
    assert (
        "c must not become leader of term 2: it has the votes of only 1 of 3 nodes (c), "
        "and a majority is 2." in shown
    )
    assert f"INVALID 3 lines of 2 kinds in {path}" in shown
    assert shown.endswith(f"gzip -dc {path} | sed -n 14p") == (os.name == "posix")
    assert [found["line"] for found in json.loads(written.read_text())[0]["invalid_lines"]] == [
        14,
        18,
        19,
    ]


def test_kinds_do_not_depend_on_nodes_and_numbers(tmp_path: Path) -> None:
    checked(
        [
            HEADER,
            *ELECTION,
            step("b", term=7),
            step("c", term=9),
            step("a", **LEADS, commit_index=1),
        ],
        tmp_path,
    )
    result = check_trace(tmp_path / "trace.ndjson", goes_on=True)
    assert [
        [found.line for found in kind] for kind in by_kind(result.invalid_lines, result.nodes)
    ] == [[10, 11], [12]]


def test_an_absurd_index_is_one_bug(tmp_path: Path) -> None:
    absurd = message(
        "install_snapshot", "a", "b", 1, last_included_index=1 << 39, last_included_term=1
    )
    lines = [
        *ELECTION,
        step("c", term=1, last_log_index=1 << 39, last_log_term=1),
        send(absurd),
        step("c", term=1),
    ]
    assert [line for line, _ in invalid([HEADER, *lines], tmp_path)] == [10, 11]


def test_a_valid_trace_stays_valid(tmp_path: Path) -> None:
    assert invalid([HEADER, *REPLICATION], tmp_path) == []


# --- Traces of etcd's library

ETCD = Path("tests/data/etcd")
AGAIN = {
    "ack-plus-one": [289, 296, 315, 317, 332],
    "commit-joint-incoming-only": [437, 443, 450],
    "commit-minority": [276],
    "conf-pending-accepted": [678, 681, 708, 709],
    "leader-minority": [108],
    "no-truncation": [778, 796, 855, 888, 926],
    "second-vote": [346],
    "snapshot-uncommitted": [1460, 1463],
    "vote-lost-at-restart": [93],
}
"""For each bug that was injected into the library: the lines of the trace where it shows.
"""


@pytest.mark.parametrize("bug", AGAIN)
def test_each_time_that_etcd_makes_the_bug(bug: str) -> None:
    (path,) = ETCD.glob(f"bad-{bug}-line*")
    result = check_trace(path, goes_on=True)
    assert (result.verdict, [found.line for found in result.invalid_lines]) == (
        "invalid",
        AGAIN[bug],
    )


@pytest.mark.parametrize(
    ("event", "change"),
    [
        ("Commit", {"state.commit": lambda c: c + 1}),
        ("Ready", {"state.vote": "9"}),
        ("Ready", {"role": "StateCandidate"}),
        ("SendAppendEntriesResponse", {"msg.index": lambda i: i + 1}),
        ("SendAppendEntriesRequest", {"msg.logTerm": lambda t: t + 1}),
        ("SendRequestVoteResponse", {"msg.reject": True}),
    ],
    ids=lambda v: v if isinstance(v, str) else ",".join(v),
)
def test_a_single_wrong_line_of_etcd_does_not_make_all_others_wrong(
    event: str, change: dict[str, object], tmp_path: Path
) -> None:
    """There may be a few more: the next line has the right value again, and a message was received
    as it was not sent.
    """
    path, line = falsified_line(ETCD / "joint-1.ndjson.gz", event, change, tmp_path, share=0.4)
    found = [found.line for found in check_trace(path, goes_on=True).invalid_lines]
    assert found[0] == line
    assert len(found) <= 2


def test_a_valid_trace_of_etcd_stays_valid() -> None:
    result = check_trace(ETCD / "joint-1.ndjson.gz", goes_on=True)
    assert (result.verdict, result.invalid_lines) == ("valid", ())
