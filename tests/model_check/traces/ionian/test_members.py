"""Membership changes: each node's log determines the voters, and every rule is checked."""

import gzip
from pathlib import Path

import pytest

from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces.validate import check_trace
from ionian.report.counterexamples.page import write_recording
from ionian.report.implementations.traces import recording_of
from tests.model_check.traces.ionian.ionian_traces import (
    HEADER,
    LEADS,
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

FIVE = {**HEADER, "nodes": list("abcde"), "voters": list("abc")}
X = {"last_log_index": 1, "last_log_term": 1}
TWO, THREE = X | {"last_log_index": 2}, X | {"last_log_index": 3}
BEGIN = [start("d"), start("e"), *REPLICATION]
"""a, b and c vote. a leads term 1, and has committed the entry x with b."""


def change(voters: str, old_voters: str = "") -> Line:
    """A configuration entry of term 1."""
    return [1, {"voters": list(voters)} | ({"old_voters": list(old_voters)} if old_voters else {})]  # type: ignore[return-value]  # plain JSON


def appended(entry: Line, **state: int) -> Line:
    return step("a", **LEADS, **(TWO | {"commit_index": 1} | state), entries=[entry])


def held_by(nodes: str, *entries: Line) -> list[Line]:
    """The nodes store the entries after x, and tell a. It commits nothing."""
    last, lines = 1 + len(entries), []
    for node in nodes:
        state, request = X | {"last_log_index": last}, call(node, [[1, "x"], *entries], commit=1)
        vote = {"voted_for": "a"} if node == "b" else {}
        lines += [
            send(request),
            receive(request, term=1, **vote, **state, commit_index=1),
            send(stored(node, last)),
        ]
        lines.append(receive(stored(node, last), **LEADS, **state, commit_index=1))
    return lines


def commits(last: int) -> Line:
    return step("a", **LEADS, **X | {"last_log_index": last}, commit_index=last)


ADD, JOINT, END = change("abcd"), change("ade", "abc"), change("ade")
ADDED = [*BEGIN, appended(ADD), *held_by("b", ADD)]
BEGUN = [*BEGIN, appended(JOINT), *held_by("bd", JOINT), commits(2)]
ENDED = [*BEGUN, appended(END, last_log_index=3, commit_index=2)]


@pytest.mark.parametrize(
    "lines",
    [
        [*ADDED, *held_by("d", ADD), commits(2)],
        [
            *ENDED,
            *held_by("d", JOINT, END)[:3],
            receive(stored("d", 3), **LEADS, **THREE, commit_index=3),
        ],
        [*BEGIN[:-1], receive(stored("b", 1), **LEADS, **TWO, commit_index=1, entries=[ADD])],
    ],
    ids=["simple", "joint", "commits and appends in one step"],
)
def test_a_change(lines: list[Line], tmp_path: Path) -> None:
    assert checked([FIVE, *lines], tmp_path).invalid_line is None


B_CAMPAIGNS = message("request_vote", "b", "c", 2, last_log_index=2, last_log_term=1)
B_GETS = message("vote_reply", "c", "b", 2, vote_granted=True)


@pytest.mark.parametrize(
    ("lines", "why"),
    [
        (
            [*ADDED, commits(2)],
            "a must not commit entry 2: it is known to be on only 2 of 4 voters (a and b), "
            "and a majority is 3",
        ),
        (
            [*BEGIN, appended(JOINT), *held_by("d", JOINT), commits(2)],
            "a must not commit entry 2: it is known to be on only 1 of 3 old voters (a), "
            "and a majority is 2",
        ),
        (
            [*BEGIN, appended(JOINT), *held_by("b", JOINT), commits(2)],
            "a must not commit entry 2: it is known to be on only 1 of 3 voters (a), "
            "and a majority is 2",
        ),
        (
            [
                *ENDED,
                *held_by("b", JOINT, END)[:3],
                receive(stored("b", 3), **LEADS, **THREE, commit_index=3),
            ],
            "a must not commit entry 3: it is known to be on only 1 of 3 voters (a), "
            "and a majority is 2",
        ),
        (
            [
                *ADDED,
                step("b", term=2, voted_for="b", role="candidate", **TWO, commit_index=1),
                send(B_CAMPAIGNS),
                receive(B_CAMPAIGNS, term=2, voted_for="b"),
                send(B_GETS),
                receive(B_GETS, term=2, voted_for="b", role="leader", **TWO, commit_index=1),
            ],
            "b must not become leader of term 2: it has the votes of only 2 of 4 voters (b and c), "
            "and a majority is 3",
        ),
        (
            [*BEGIN, appended(ADD), appended(change("abcde"), last_log_index=3)],
            "a must not append another membership change yet: the one at entry 2 is not committed",
        ),
        (
            [*BEGIN, appended(change("abcde"))],
            "a must not change d and e at once: this needs a joint configuration",
        ),
        (
            [*BEGIN[:-1], appended(ADD, commit_index=0)],
            "a must not change the members yet: it has not committed an entry of its term",
        ),
        (
            [*BEGIN, appended(change("ade", "ab"))],
            "a must begin the joint configuration with the old_voters a, b and c",
        ),
        (
            [*BEGUN, appended(change("ad"), last_log_index=3, commit_index=2)],
            "a must first end the joint configuration: "
            "the next one must have the voters a, d and e",
        ),
    ],
    ids=[
        "committed by the old majority",
        "joint, without the old voters",
        "joint, without the new voters",
        "committed by the old voters after the end",
        "elected by the old majority",
        "two changes under way",
        "two voters at once",
        "before an entry of the term is committed",
        "joint, from other voters",
        "joint, never ended",
    ],
)
def test_a_broken_rule(lines: list[Line], why: str, tmp_path: Path) -> None:
    found = checked([FIVE, *lines], tmp_path).invalid_line
    assert found is not None
    assert (found.line, found.reason.why) == (len(lines) + 1, why)
    assert "section" in found.reason.rule


def test_a_restarted_node_knows_its_configuration(tmp_path: Path) -> None:
    """Also in a trace that begins with it: then the header says who votes, and messages tell of
    later changes.
    """
    disk = {"term": 1, "last_log_index": 2, "last_log_term": 1, "commit_index": 0}
    starts = [
        start("a", **disk, voted_for="a"),
        start("b", **disk),
        start("c"),
        start("d"),
        start("e"),
    ]
    told = call("c", [[1, "x"], ADD])
    asks = [
        step("b", **disk | {"term": 2}, voted_for="b", role="candidate"),
        send(B_CAMPAIGNS),
        receive(B_CAMPAIGNS, term=2, voted_for="b"),
        send(B_GETS),
    ]
    wins = receive(B_GETS, **disk | {"term": 2}, voted_for="b", role="leader")
    assert checked([FIVE, *starts, *asks, wins], tmp_path).verdict == "valid"
    found = checked(
        [FIVE, *starts, *asks, receive(told, term=2, voted_for="b"), wins], tmp_path
    ).invalid_line
    assert found is not None
    assert found.reason.why == (
        "b must not become leader of term 2: it has the votes of only 2 of 4 voters (b and c), "
        "and a majority is 3"
    )


def test_a_configuration_does_not_change_on_its_way(tmp_path: Path) -> None:
    found = checked(
        [FIVE, *BEGIN, appended(ADD), send(call("d", [[1, "x"], change("abce")]))], tmp_path
    ).invalid_line
    assert found is not None
    other, right = '[1, {"voters": ["a", "b", "c", "e"]}]', '[1, {"voters": ["a", "b", "c", "d"]}]'
    assert (
        found.reason.why
        == f"a's append_entries to d has entries[1] {other}; it must have entries[1] {right}"
    )


def test_a_known_bug_does_not_hide_the_next(tmp_path: Path) -> None:
    """With `--continue`, the forbidden change is in force."""
    lines = [*BEGIN, appended(change("abcde")), *held_by("b", change("abcde")), commits(2)]
    checked([FIVE, *lines], tmp_path)
    found = check_trace(tmp_path / "trace.ndjson", goes_on=True).invalid_lines
    assert [line.line for line in found] == [len(BEGIN) + 2, len(lines) + 1]
    assert "2 of 5 nodes (a and b)" in found[1].reason.why


RECORDED = Path("tests/data/correct-rafts/changes-of-members.ndjson.gz")


def test_a_recorded_run_of_pysyncobj(tmp_path: Path) -> None:
    """A member that was added later leads, and another one is added and removed.

    With another first change, the run is invalid: there, or where e counts.
    """
    assert check_trace(RECORDED).verdict == "valid"
    text = gzip.decompress(RECORDED.read_bytes()).decode()
    for voters, line in (('["a", "b", "d", "e"]', 121), ('["a", "b", "c", "d"]', 206)):
        path = tmp_path / "falsified.ndjson"
        path.write_text(text.replace('{"voters": ["a", "b", "c", "e"]}', f'{{"voters": {voters}}}'))
        found = check_trace(path).invalid_line
        assert found is not None
        assert found.line == line


@pytest.mark.parametrize(
    ("header", "entry", "message"),
    [
        (
            {"voters": ["a", "f"]},
            ADD,
            "1: voters must be a list of one or more different nodes from the header; "
            'got ["a", "f"]',
        ),
        (
            {"voters": []},
            ADD,
            "1: voters must be a list of one or more different nodes from the header; got []",
        ),
        (
            {},
            [1, {"voters": ["a", "a"]}],
            "2: entries[].voters must be a list of one or more different nodes from the header; "
            'got ["a", "a"]',
        ),
        (
            {},
            [1, {"voters": [["a"]]}],
            "2: entries[].voters must be a list of one or more different nodes from the header; "
            'got [["a"]]',
        ),
        ({}, [1, {"old_voters": ["a"]}], "2: entries[].voters is missing; it must be a list"),
        (
            {},
            [1, {"learners": ["a"]}],
            '2: entries must be a list of terms or of [term, "command"] pairs; '
            'got [1, {"learners": ["a"]}] in it',
        ),
    ],
)
def test_a_configuration_that_is_none(
    header: Line, entry: Line, message: str, tmp_path: Path
) -> None:
    with pytest.raises(InputError) as error:
        checked([FIVE | header, start("a", entries=[entry])], tmp_path)
    assert str(error.value).endswith(f"trace.ndjson:{message}")


CASES = Path(__file__).parent / "cases"


def test_a_leader_may_lose_an_entry_that_the_others_committed_without_it():
    """b and c are a majority at the commit. That d is added before a's crash changes nothing."""
    assert check_trace(CASES / "commit_without_leader.ndjson").verdict == "valid"


def test_the_page_of_a_run_shows_its_configurations():
    result = check_trace(CASES / "commit_without_leader.ndjson", most_steps=100)
    assert "Configuration(voters={a, b, c, d}, old_voters={})" in write_recording(
        recording_of(result)
    )


def test_a_leader_must_not_lose_a_copy_that_it_counted_before_it_removed_itself():
    mismatch = check_trace(CASES / "counted_then_removed.ndjson").invalid_line
    assert mismatch.line == 36
    assert "it counted itself when it committed entry 1" in mismatch.reason.why
