"""After a crash in a trace, a node has what it wrote to its disk, and nothing else."""

from pathlib import Path

import pytest

from ionian.model_check.traces.ionian import restarts as ionian_restart
from tests.model_check.traces.ionian.expecting import FOLLOWS, X, assert_explained, assert_refused
from tests.model_check.traces.ionian.ionian_traces import (
    ASKED,
    ELECTION,
    FIRST,
    HEADER,
    LEADS,
    LOGGED,
    REPLICATION,
    STARTS,
    VOTED,
    call,
    checked,
    message,
    receive,
    send,
    start,
    step,
    stored,
)


def test_a_server_comes_up_with_its_disk_and_nothing_else(tmp_path: Path) -> None:
    assert_explained(
        [
            HEADER,
            *REPLICATION,
            start("a", term=1, voted_for="a", **X),
            start("b", **FOLLOWS, **X),
            start("c"),
        ],
        tmp_path,
    )


@pytest.mark.parametrize(
    ("state", "conjunct"),
    [
        ({"voted_for": "a", **X}, "term == 1"),
        ({"term": 1, **X}, "voted_for == a"),
        ({**FOLLOWS}, "last_log_index == 1"),
        ({**FOLLOWS, "last_log_index": 1, "last_log_term": 2}, "last_log_term == 1"),
        ({**FOLLOWS, **X, "commit_index": 1}, "commit_index == 0"),
    ],
    ids=lambda v: v if isinstance(v, str) else "",
)
def test_a_server_forgets_nothing_and_finds_nothing_new(
    state, conjunct: str, tmp_path: Path
) -> None:
    assert_refused(
        [HEADER, *REPLICATION, start("b", **state)],
        tmp_path,
        line=15,
        action="restart",
        conjunct=conjunct,
    )


def test_what_was_written_before_the_line_was_logged(tmp_path: Path) -> None:
    """A crash between the write and the line: a vote, a call's first entry, a leader's
    own entry.
    """
    vote = [*ELECTION[:5], start("b", **FOLLOWS)]
    two = call("b", [[1, "x"], [1, "y"]])
    appended = step("a", **LEADS, last_log_index=2, last_log_term=1, entries=[[1, "x"], [1, "y"]])
    part = [*ELECTION, appended, send(two), start("b", **FOLLOWS, **X)]
    own = [*ELECTION, start("a", term=1, voted_for="a", **X, entries=[[1, "x"]])]
    for lines in (vote, part, own):
        assert_explained([HEADER, *lines], tmp_path)


def test_a_crash_undoes_what_was_not_written(tmp_path: Path) -> None:
    """With writes logged: b votes and crashes before, in the middle of, or after the write; in the
    middle, the vote may be there or not.
    """
    asked = [
        *ELECTION[:4],
        {"event": "write", "node": "a"},
        {"event": "written", "node": "a"},
        send(ASKED),
        receive(ASKED, **FOLLOWS),
    ]
    write, written = {"event": "write", "node": "b"}, {"event": "written", "node": "b"}
    for lines in (
        [start("b")],
        [start("b", **FOLLOWS)],
        [start("b", term=1)],
        [write, start("b")],
        [write, start("b", **FOLLOWS)],
    ):
        assert_explained([LOGGED, *asked, *lines], tmp_path)
    assert_explained([LOGGED, *asked, write, written, send(VOTED), start("b", **FOLLOWS)], tmp_path)
    assert_refused(
        [LOGGED, *asked, write, written, start("b")],
        tmp_path,
        line=12,
        action="restart",
        conjunct="term == 1",
    )


def test_several_writes_may_be_under_way(tmp_path: Path) -> None:
    """The oldest one is done first: b's vote, then the call; a crash in between keeps the vote, and
    of the call all or nothing.
    """
    a_wrote = [
        *ELECTION[:4],
        {"event": "write", "node": "a"},
        {"event": "written", "node": "a"},
        send(ASKED),
    ]
    write, written = {"event": "write", "node": "b"}, {"event": "written", "node": "b"}
    lines = [
        *a_wrote,
        receive(ASKED, **FOLLOWS),
        write,
        step("b", term=2, voted_for="b", role="candidate"),
        write,
        written,
        send(VOTED),
    ]
    later = message("request_vote", "b", "c", 2, last_log_index=0, last_log_term=0)
    assert_explained([LOGGED, *lines, written, send(later)], tmp_path)
    assert_explained([LOGGED, *lines, start("b", **FOLLOWS)], tmp_path)
    assert_explained([LOGGED, *lines, start("b", term=2, voted_for="b")], tmp_path)
    assert_refused(
        [LOGGED, *lines, send(later)],
        tmp_path,
        line=15,
        action="timeout",
        conjunct="message in self.vote_requests",
    )


def test_a_leader_may_send_what_it_has_not_written_and_lose_it(tmp_path: Path) -> None:
    def on_disk(node: str) -> list:
        return [{"event": "write", "node": node}, {"event": "written", "node": node}]

    elected = [*ELECTION[:4], *on_disk("a"), *ELECTION[4:6], *on_disk("b"), *ELECTION[6:]]
    lines = [
        *elected,
        step("a", **LEADS, **X, entries=[[1, "x"]]),
        {"event": "write", "node": "a"},
        send(FIRST),
    ]
    assert_explained([LOGGED, *lines, start("a", term=1, voted_for="a")], tmp_path)
    assert_explained(
        [
            LOGGED,
            *lines,
            receive(FIRST, **FOLLOWS, **X),
            *on_disk("b"),
            send(stored("b", 1)),
            start("a", term=1, voted_for="a"),
        ],
        tmp_path,
    )
    # b's write in progress covers nothing that b has told: its answer is refused.
    early = [
        *lines,
        receive(FIRST, **FOLLOWS, **X),
        {"event": "write", "node": "b"},
        send(stored("b", 1)),
    ]
    why = assert_refused(
        [LOGGED, *early],
        tmp_path,
        line=19,
        action="handle_append_entries",
        conjunct="message in self.append_replies",
    )
    assert (
        why
        == "b must not send this append_reply to a yet: b's lines from 17 on are not on its disk"
    )


def test_what_a_crash_makes_undone_must_have_been_possible(tmp_path: Path) -> None:
    lines = [*STARTS, step("b", term=1, voted_for="b", role="leader"), start("b")]
    result = checked([LOGGED, *lines], tmp_path)
    assert result.invalid_line is not None
    assert (result.invalid_line.line, result.invalid_line.reason.action) == (5, "become_leader")


def test_a_search_that_is_too_long_is_inconclusive(
    tmp_path: Path, monkeypatch: pytest.MonkeyPatch
) -> None:
    monkeypatch.setattr(ionian_restart, "MAX_TRIES", 1)
    lines = [LOGGED, *ELECTION[:4], {"event": "write", "node": "a"}, start("a", term=7)]
    result = checked(lines, tmp_path)
    assert (result.verdict, result.valid_events) == ("undecided", 5)
    assert result.invalid_line is not None
    assert result.invalid_line.line == 7
