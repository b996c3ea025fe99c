"""What no correct node does is invalid at the line where it shows."""

from pathlib import Path

from tests.model_check.traces.ionian.expecting import FOLLOWS, X, assert_refused
from tests.model_check.traces.ionian.ionian_traces import (
    ASKED,
    ELECTION,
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


def test_two_votes_in_a_term(tmp_path: Path) -> None:
    asked = message("request_vote", "c", "b", 1, last_log_index=0, last_log_term=0)
    lines = [
        *ELECTION,
        step("c", term=1, voted_for="c", role="candidate"),
        send(asked),
        receive(asked, term=1, voted_for="c"),
    ]
    why = assert_refused(
        [HEADER, *lines],
        tmp_path,
        line=12,
        action="handle_request_vote",
        conjunct=(
            'self.voted_for[n] is None or self.voted_for[n] == m.candidate or not in_force("vote '
            'once per term")'
        ),
    )
    assert why == "b must not vote for c in term 1: it already voted for a in this term"


def test_a_leader_without_votes(tmp_path: Path) -> None:
    lines = [*ELECTION[:-1], step("a", **LEADS)]
    assert_refused(
        [HEADER, *lines],
        tmp_path,
        line=9,
        action="become_leader",
        conjunct="self.has_quorum(n, self.votes_granted[n])",
    )


def test_a_commit_without_a_majority(tmp_path: Path) -> None:
    lines = [*REPLICATION[:-2], step("a", **LEADS, **X, commit_index=1)]
    conjunct = "self.has_quorum(n, Set({p for p in Node if p == n or i <= self.match_index[n, p]}))"
    assert_refused([HEADER, *lines], tmp_path, line=13, action="advance_commit", conjunct=conjunct)


def test_an_acknowledgement_of_what_is_not_in_the_log(tmp_path: Path) -> None:
    lines = [*REPLICATION[:-2], send(stored("b", 2))]
    why = assert_refused(
        [HEADER, *lines],
        tmp_path,
        line=13,
        action="handle_append_entries",
        conjunct="message in self.append_replies",
    )
    assert why == "b's append_reply to a has match_index 2; it must have match_index 1"


def test_a_request_of_an_election_that_has_not_begun(tmp_path: Path) -> None:
    lines = [*ELECTION[:4], send({**ASKED, "term": 0})]
    why = assert_refused(
        [HEADER, *lines],
        tmp_path,
        line=6,
        action="timeout",
        conjunct="message in self.vote_requests",
    )
    assert why == "a's request_vote to b has term 0; it must have term 1"


def test_a_message_from_nowhere(tmp_path: Path) -> None:
    assert_refused(
        [HEADER, *ELECTION[:5], receive(VOTED, **LEADS)],
        tmp_path,
        line=7,
        action="handle_vote_reply",
        conjunct="message in sent",
    )
    other = receive({**VOTED, "term": 2}, term=2)
    assert_refused(
        [HEADER, *ELECTION[:7], other],
        tmp_path,
        line=9,
        action="handle_vote_reply",
        conjunct="message.term == 1",
    )


def test_an_answer_to_whom_nobody_has_heard(tmp_path: Path) -> None:
    answer = message("append_reply", "b", "c", 1, success=True, match_index=1)
    assert_refused(
        [HEADER, *REPLICATION, send(answer)],
        tmp_path,
        line=15,
        action="handle_append_entries",
        conjunct="message.to has asked",
    )


def test_a_vote_of_an_earlier_term_does_not_count(tmp_path: Path) -> None:
    lines = [
        *ELECTION[:7],
        step("a", term=2, voted_for="a", role="candidate"),
        receive(VOTED, **{**LEADS, "term": 2}),
    ]
    assert_refused(
        [HEADER, *lines],
        tmp_path,
        line=10,
        action="become_leader",
        conjunct="self.has_quorum(n, self.votes_granted[n])",
    )


def test_an_answer_of_an_earlier_term_does_not_count(tmp_path: Path) -> None:
    """b's answer of term 1 reaches a when it leads term 2, elected by c."""
    asked = message("request_vote", "a", "c", 2, last_log_index=1, last_log_term=1)
    voted = message("vote_reply", "c", "a", 2, vote_granted=True)
    leads = {**LEADS, "term": 2, **X}
    lines = [
        *REPLICATION[:-1],
        step("a", **{**leads, "role": "candidate"}),
        send(asked),
        receive(asked, term=2, voted_for="a"),
        send(voted),
        receive(voted, **leads),
        receive(stored("b", 1), **leads, commit_index=1),
    ]
    conjunct = "self.has_quorum(n, Set({p for p in Node if p == n or i <= self.match_index[n, p]}))"
    assert_refused([HEADER, *lines], tmp_path, line=19, action="advance_commit", conjunct=conjunct)


def test_entries_do_not_follow_on_an_entry_of_another_term(tmp_path: Path) -> None:
    """a has an entry of term 1 that nobody else has; c leads term 2 and sends what comes after its
    own first entry.
    """
    asked = message("request_vote", "c", "b", 2, last_log_index=0, last_log_term=0)
    voted = message("vote_reply", "b", "c", 2, vote_granted=True)
    second = message(
        "append_entries",
        "c",
        "a",
        2,
        prev_log_index=1,
        prev_log_term=2,
        entries=[2],
        leader_commit=0,
    )
    leads = {"term": 2, "voted_for": "c", "role": "leader", "last_log_index": 2, "last_log_term": 2}
    lines = [
        *ELECTION,
        step("a", **LEADS, **X, entries=[1]),
        step("c", term=2, voted_for="c", role="candidate"),
        send(asked),
        receive(asked, term=2, voted_for="c"),
        send(voted),
        receive(voted, **leads, entries=[2, 2]),
        send(second),
        receive(second, term=2, last_log_index=2, last_log_term=2),
    ]
    conjunct = (
        'self.term_at(n, m.prev_log_index) == m.prev_log_term or not in_force("AppendEntries '
        'consistency check")'
    )
    assert_refused(
        [HEADER, *lines], tmp_path, line=17, action="handle_append_entries", conjunct=conjunct
    )


def test_an_old_snapshot_does_not_take_a_longer_log_away(tmp_path: Path) -> None:
    snapshot = message("install_snapshot", "a", "b", 1, last_included_index=1, last_included_term=1)
    second = call("b", [[1, "y"]], prev=1, commit=1)
    two = {"last_log_index": 2, "last_log_term": 1}
    lines = [
        *REPLICATION,
        send(snapshot),
        step("a", **LEADS, **two, commit_index=1, entries=[[1, "y"]]),
        send(second),
        receive(second, **FOLLOWS, **two, commit_index=1),
        receive(snapshot, **FOLLOWS, **X, commit_index=1),
    ]
    assert_refused(
        [HEADER, *lines],
        tmp_path,
        line=19,
        action="handle_append_entries",
        conjunct="last_log_index == 2",
    )


def test_a_snapshot_keeps_its_last_term_over_a_restart(tmp_path: Path) -> None:
    kept = start("a", term=1, voted_for="a", **X, commit_index=1, snapshot_index=1)
    assert checked([HEADER, *REPLICATION, kept], tmp_path).verdict == "valid"
    assert_refused(
        [HEADER, *REPLICATION, kept | {"last_log_term": 0}],
        tmp_path,
        line=15,
        action="restart",
        conjunct="last_log_term == 1",
    )


def test_lines_out_of_order(tmp_path: Path) -> None:
    assert_refused(
        [HEADER, *ELECTION[1:4]], tmp_path, line=4, action="init", conjunct="event == start"
    )
    assert_refused(
        [LOGGED, *STARTS, {"event": "written", "node": "a"}],
        tmp_path,
        line=5,
        action="written",
        conjunct="a write is under way",
    )
    assert_refused(
        [HEADER, start("a", term=3, role="leader")],
        tmp_path,
        line=2,
        action="init",
        conjunct="role == follower",
    )


def test_a_leader_that_does_not_show_what_it_appends(tmp_path: Path) -> None:
    why = assert_refused(
        [HEADER, *ELECTION, step("a", **LEADS, **X)],
        tmp_path,
        line=10,
        action="step",
        conjunct="last_log_index == 0",
    )
    assert why == "a appended entry 1 as leader, but the line has no `entries`"


def test_lines_that_wait_for_a_write_to_the_end_are_checked(tmp_path: Path) -> None:
    result = checked(
        [
            LOGGED,
            *STARTS,
            step("a", term=1, voted_for="a", role="leader"),
            step("b", term=1, voted_for="b", role="candidate"),
        ],
        tmp_path,
    )
    assert result.invalid_line is not None
    assert (result.invalid_line.line, result.valid_events) == (5, 3)
