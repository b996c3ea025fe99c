"""What a report says about an invalid line: the sentence, and the rule of Raft behind it."""

import json
import os
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.implementations import trace
from ionian.cli.main import run
from ionian.model_check.rule_removal.experiments import experiments_for
from ionian.model_check.traces.raft_rules import NAMED
from ionian.spec.raft import Raft
from ionian.spec.raft_family.deployed_raft import DeployedRaft
from ionian.spec.raft_family.etcd_raft.protocol import EtcdRaft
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
TWO = {"last_log_index": 2, "last_log_term": 1}
FOLLOWS = {"term": 1, "voted_for": "a"}
SECOND = call("b", [[1, "y"]], prev=1, commit=1)
LATER = message("request_vote", "c", "b", 2, last_log_index=0, last_log_term=0)
BOTH_ON_B = [
    *REPLICATION,
    step("a", **LEADS, **TWO, commit_index=1, entries=[[1, "y"]]),
    send(SECOND),
    receive(SECOND, **FOLLOWS, **TWO, commit_index=1),
]
"""b holds two entries, one of them committed."""
C_CAMPAIGNS = [*REPLICATION, step("c", term=2, voted_for="c", role="candidate"), send(LATER)]

AGREED = message("vote_reply", "b", "c", 2, vote_granted=True)
HEARTBEAT = message(
    "append_entries", "c", "a", 2, prev_log_index=0, prev_log_term=0, entries=[], leader_commit=0
)
C_LEADS = [
    *ELECTION,
    step("c", term=2, voted_for="c", role="candidate"),  # it has heard of term 1
    send(LATER),
    receive(LATER, term=2, voted_for="c"),
    send(AGREED),
    receive(AGREED, term=2, voted_for="c", role="leader"),
    send(HEARTBEAT),
]


def reason(lines: list[Line], folder: Path) -> Any:
    invalid_line = checked(lines, folder).invalid_line
    assert invalid_line is not None
    return invalid_line.reason


@pytest.mark.parametrize(
    ("lines", "why", "section"),
    [
        (
            [*C_CAMPAIGNS, receive(LATER, term=2, voted_for="c", **X)],
            "b must not vote for c: c's log (last term 0, index 0) is behind b's (last term "
"1, index 1)",
            "5.4.1",
        ),
        ([*ELECTION, step("b", term=1, voted_for="c")], (
"b must not vote for c here: this line does not receive a request_vote from c"
), "5.2"),
        ([*ELECTION, step("b", term=1)], "b must not forget that it voted for a in term 1", "5.2"),
        ([*ELECTION, step("b")], "b's term must not fall from 1 to 0", "5.1"),
        ([*ELECTION, step("c", term=1, voted_for="b", role="candidate")], (
"c must not be candidate of term 1 with voted_for b"
), "5.2"),
        ([*ELECTION, step("c", term=7)], (
"c must not be in term 7: no node has started that term"
), "5.2"),
        ([*STARTS, step("a", term=2, voted_for="a", role="candidate")], (
"a must not go from term 0 to term 2: a candidate's term goes up by one"
), "5.2"),
        (
            [*ELECTION, step("c", term=5, voted_for="c", role="candidate")],
            "c must not go from term 0 to term 5: a candidate's term goes up by one, "
"and the latest term so far is 1",
            "5.2",
        ),
        ([*STARTS, step("a", term=2, role="candidate")], (
"a must not be candidate of term 2 with voted_for null"
), "5.2"),
        ([*STARTS, step("a", voted_for="a", role="candidate")], (
"a must start a new term to become candidate: it is in term 0 already"
), "5.2"),
        ([*C_CAMPAIGNS, step("c", **LEADS)], "c's term must not fall from 2 to 1", "5.1"),
        ([*C_LEADS, receive(HEARTBEAT, **LEADS, commit_index=1)], (
"a's term must be 2 in this line, not 1"
), "5.1"),
        ([*ELECTION, send(call("b", [], prev=5))], (
"a must not send prev_log_index 5: its log ends at entry 0"
), "Figure 2"),
        ([*ELECTION, step("b", **FOLLOWS, role="leader")], (
"b must not become leader: it is a follower in term 1, not a candidate"
), "5.2"),
        ([*ELECTION, step("b", **FOLLOWS, **X, entries=[1])], (
"b must not append an entry of its own: it is a follower in term 1, not the leader"
), "5.3"),
        ([*ELECTION, step("b", **FOLLOWS, **X)], (
"b's last_log_index must be 0 in this line, not 1"
), "5.3"),
        ([*BOTH_ON_B, receive(FIRST, **FOLLOWS, **X, commit_index=1)], (
"b must not delete entry 2: this append_entries does not conflict with it"
), "Figure 2"),
        ([*BOTH_ON_B, step("b", **FOLLOWS, **TWO)], (
"b's commit_index must not fall from 1 to 0"
), "Figure 2"),
        (
            [*BOTH_ON_B[:-1], receive(SECOND, **FOLLOWS, **TWO, commit_index=2)],
            "b must not set commit_index to 2: this append_entries has leader_commit 1 and covers "
"the log up to entry 2",
            "Figure 2",
        ),
        (
            [*ELECTION, step((
"a"
), **LEADS, **TWO, entries=[1, 1]), send(call((
"b"
), [1], prev=1)), receive(call("b", [1], prev=1), **FOLLOWS, **TWO)],
            "b must reject this append_entries: its prev_log_index is 1, but b's log ends at entry "
"0. The line shows last_log_index 2 instead of 0",
            "5.3",
        ),
        ([*ELECTION, send(call("b", [[1, "x"]]))], (
"a must not send entry 1: its log ends at entry 0"
), "Figure 2"),
        (
            [*REPLICATION, send(call("c", [[1, "z"]], commit=1))],
            'a\'s append_entries to c has entries[0] [1, "z"]; it must have entries[0] [1, "x"]',
            "Figure 2",
        ),
        ([*REPLICATION, start("b", voted_for="a", **X)], (
"b comes up with term 0, but its disk held term 1"
), "Figure 2"),
    ],
    ids=lambda v: v if isinstance(v, str) else "",
)  # fmt: skip
def test_the_sentence_and_the_section(
    lines: list[Line], why: str, section: str, tmp_path: Path
) -> None:
    found = reason([HEADER, *lines], tmp_path)
    assert (found.why, section in found.rule) == (why, True)


def test_a_message_that_nobody_sent_is_compared_with_the_nearest_send(tmp_path: Path) -> None:
    """Both values of each field that differs, and the line of that send."""
    unsent = "no matching send: b never sent this append_reply to a before line"
    nearest = reason([HEADER, *REPLICATION[:-1], receive(stored("b", 3), **LEADS, **X)], tmp_path)
    assert (
        nearest.why
        == f"{unsent} 14. The nearest send, line 13, has match_index 1; this line has match_index 3"
    )
    assert (
        reason([HEADER, *ELECTION, receive(stored("b", 3), **LEADS)], tmp_path).why
        == f"{unsent} 10"
    )


def test_a_promise_before_the_write(tmp_path: Path) -> None:
    lines = [
        LOGGED,
        *ELECTION[:4],
        {"event": "write", "node": "a"},
        {"event": "written", "node": "a"},
        send(ASKED),
        receive(ASKED, **FOLLOWS),
        send(VOTED),
    ]
    assert (
        reason(lines, tmp_path).why
        == "b must not send this vote_reply to a yet: b's lines from 9 on are not on its disk"
    )


def test_every_rule_of_the_specs_has_a_sentence_with_its_section() -> None:
    """Reports cite them by name; those of Raft can be removed by the command that the report
    proposes.
    """
    names = {name for protocol in (Raft, DeployedRaft, EtcdRaft) for _, name in protocol.ir.rules}
    assert names == NAMED.keys()
    assert {name for _, name in Raft.ir.rules} <= {e.rule for e in experiments_for(Raft)}
    assert not [
        text
        for text in NAMED.values()
        if "section" not in text and "Figure" not in text and not text.startswith("etcd")
    ]


@pytest.mark.parametrize(
    "lines",
    [[*ELECTION[:-1], step("a", **LEADS)], [*BOTH_ON_B, step("b", **FOLLOWS, **TWO)]],
    ids=["a named rule", "none"],
)
def test_a_report_fits_into_a_terminal_and_ends_with_the_next_command(
    lines: list[Line], tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    checked([HEADER, *lines], tmp_path)
    assert run(["trace", "validate", str(tmp_path / "trace.ndjson")]) == 1
    shown = capsys.readouterr().out.splitlines()
    assert len(shown) < 24
    assert shown[-3].startswith(f"INVALID  at line {len(lines) + 1} of ")
    assert shown[-2].startswith("next: see what ")
    on_unix, on_windows = f"head -n {len(lines) + 1} {tmp_path}", f"gc -LiteralPath '{tmp_path}"
    earlier_lines = on_unix if os.name == "posix" else on_windows
    assert shown[-1].startswith(("  ionian break raft --rule ", f"  {earlier_lines}"))


def test_valid_traces_say_what_was_not_checked(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    checked([HEADER, *REPLICATION], tmp_path)
    assert run(["trace", "validate", str(tmp_path / "trace.ndjson")]) == 0
    verdict, monitor, open_question, following = capsys.readouterr().out.splitlines()
    assert monitor == "monitor: safe with 1 leader, up to commit index 1"
    assert verdict.startswith(f"VALID  {tmp_path / 'trace.ndjson'}: 13 events match the spec")
    assert (
        open_question
        == "not covered: whether clients are served, and what they read (ionian linearize)"
    )
    assert following.startswith("next: ionian linearize ")


def test_a_line_with_many_entries_and_a_deep_note_is_cut_short(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    many = call("b", [[1, f"command {i}"] for i in range(1_000)])
    for line in (send(many), {**step("b", term=9), "note": json.loads("[" * 900 + "]" * 900)}):
        checked([HEADER, *ELECTION, line], tmp_path)
        assert run(["trace", "validate", str(tmp_path / "trace.ndjson")]) == 1
        shown = capsys.readouterr().out
        assert len(shown.splitlines()) < 24
        assert "... 997 more ..." in shown or "[[[" in shown


def test_an_interrupted_check_is_undecided(
    tmp_path: Path, capsys: pytest.CaptureFixture[str], monkeypatch: pytest.MonkeyPatch
) -> None:
    def interrupted(*_: object) -> None:
        raise KeyboardInterrupt

    monkeypatch.setattr(trace, "check_trace", interrupted)
    assert run(["trace", "validate", str(tmp_path / "run.ndjson"), "later.ndjson"]) == 3
    assert (
        f"interrupted: {tmp_path / 'run.ndjson'} and the files after it are not checked"
        in capsys.readouterr().err
    )


def test_the_help_lists_each_exit_status_in_a_line(capsys: pytest.CaptureFixture[str]) -> None:
    run(["trace", "validate", "--help"])
    shown = capsys.readouterr().out.splitlines()
    assert "    1  some trace is invalid" in shown
