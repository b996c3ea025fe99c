"""The safety monitor and the validators, each alone and together."""

import json
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.traces.etcd import checker as etcd
from ionian.model_check.traces.ionian.checker import TraceChecker
from ionian.model_check.traces.ionian.merge import merge
from ionian.model_check.traces.monitor.rules import PROPERTIES
from ionian.model_check.traces.validate import check_trace
from ionian.report.implementations.traces import recording_of
from tests.model_check.traces.etcd.falsified_traces import read_lines, write_lines
from tests.model_check.traces.ionian.ionian_traces import (
    HEADER,
    LOGGED,
    STARTS,
    checked,
    message,
    receive,
    send,
    start,
    step,
)
from tests.model_check.traces.random_traces import ETCD, monitor_alone, outcome_of, validator_alone

CASES = Path(__file__).parents[2] / "verdicts" / "cases"
LEADER, ENTRY, COMPLETE = PROPERTIES.values()
FAULTS = {
    "members_grow": (22, {COMPLETE: 24, LEADER: 30, ENTRY: 31}),
    "commit_before_write": (24, {COMPLETE: 34, ENTRY: 43}),
    "false_acknowledgement": (8, {COMPLETE: 15, ENTRY: 20}),
    "restart_loses_commit": (5, {COMPLETE: 11, ENTRY: 16}),
    "two_leaders": (3, {LEADER: 3, ENTRY: 6}),
}
"""The line of the cause, and the lines of the harm."""


def case(name):
    return [json.loads(line) for line in (CASES / f"{name}.ndjson").read_text().splitlines()]


def breaches(lines):
    return {PROPERTIES[finding.rule]: finding.line for finding in monitor_alone(lines).findings}


def state(term, last, last_term, commit=0, **more):
    return {
        "term": term,
        "last_log_index": last,
        "last_log_term": last_term,
        "commit_index": commit,
        **more,
    }


def append(source, target, term, prev, prev_term, entries=(), commit=0):
    after = {"prev_log_index": prev, "prev_log_term": prev_term}
    return message(
        "append_entries", source, target, term, **after, entries=[*entries], leader_commit=commit
    )


def as_(role, node):
    return {"role": role, "voted_for": node}


@pytest.mark.parametrize("name", FAULTS)
def test_the_validator_alone_finds_the_cause(name):
    assert validator_alone(case(name)).line == FAULTS[name][0]


@pytest.mark.parametrize("name", FAULTS)
def test_the_monitor_alone_finds_the_harm(name, monkeypatch, tmp_path):
    lines, harm = case(name), FAULTS[name][1]
    assert breaches(lines) == harm
    monkeypatch.setattr(TraceChecker, "take", lambda *_: None)
    assert checked(lines, tmp_path).invalid_line.line == min(harm.values())
    files = [
        write_lines([lines[0], *(e for e in lines[1:] if e["node"] == n)], tmp_path / n)
        for n in "cba"
    ]
    assert {PROPERTIES[f.rule] for f in checked(merge(files), tmp_path).monitor.findings} == {*harm}


def test_a_valid_trace_says_what_the_monitor_could_not_see():
    found = check_trace(CASES / "ok_mid_run.ndjson").to_json()
    assert found["verdict"] == "valid"
    seen = {"checked": [LEADER, ENTRY, COMPLETE], "leaders": 1, "commit_index": 3, "findings": []}
    assert found["monitor"] == seen | {"not_seen": ["the run before the first lines"]}


@pytest.mark.parametrize("first", [10, 10**12])
def test_a_later_line_decides_an_open_comparison(first):
    lines = [
        HEADER,
        start("a", **state(3, first + 9, 3, first + 9)),
        start("b", **state(3, first, 1, first)),
    ]
    assert "where 1 pair of logs must agree" in monitor_alone(lines).not_seen
    agrees, differs = ([*lines, send(append("a", "b", 3, first, term))] for term in (1, 2))
    assert monitor_alone(agrees).not_seen == ("c", "the run before the first lines", "commands")
    assert (breaches(agrees), breaches(differs)) == ({}, {ENTRY: 3})


def test_a_commit_binds_later_terms_only_whenever_it_is_logged():
    leader = start("b", **state(3, 1, 1), **as_("leader", "b"))
    assert breaches([HEADER, leader, start("a", **state(2, 2, 2, 2))]) == {COMPLETE: 3}
    assert breaches([HEADER, start("a", **state(4, 2, 4, 2)), leader]) == {}


def test_a_snapshot_is_a_commit():
    snapshot = message("install_snapshot", "b", "a", 2, last_included_index=5, last_included_term=2)
    assert breaches([HEADER, start("a", **state(2, 5, 1, snapshot_index=5)), send(snapshot)]) == {
        ENTRY: 3
    }


def test_a_single_voter_may_lead_a_term_again_that_it_had_not_written(tmp_path):
    def life(command, commit):
        return [
            start("a"),
            step("a", **state(1, 1, 1, commit), **as_("leader", "a"), entries=[[1, command]]),
        ]

    header = LOGGED | {"nodes": ["a"]}
    assert checked([header, *life("x", 0), *life("y", 1)], tmp_path).verdict == "valid"
    committed = [header, *life("x", 1), *life("y", 1)]
    assert (validator_alone(committed).line, breaches(committed)) == (4, {ENTRY: 5})


A_LEADS = state(2, 2, 2, 1, **as_("leader", "a"))
A_CAMPAIGNS, B_CAMPAIGNS = (state(2, 1, 1, **as_("candidate", node)) for node in "ab")
FOLLOWS = state(2, 1, 1)
VOTES = [send(message("vote_reply", "c", node, 2, vote_granted=True)) for node in "ab"]
CONTRADICTIONS = {
    "two commits": [start("a", **state(2, 1, 1, 1)), start("b", **state(2, 1, 2, 1))],
    "a leader without a commit": [start("a", **A_LEADS), start("b", **state(1, 3, 1, 3))],
    "two old votes": [
        start("a", **A_CAMPAIGNS),
        start("b", **B_CAMPAIGNS),
        start("c", term=3),
        *VOTES,
    ],
    "a vote before the request": [start("a", term=1), start("c", term=3), VOTES[0]],
    "a request with a false log": [
        start("a", **A_CAMPAIGNS),
        send(message("request_vote", "a", "b", 2, last_log_index=1, last_log_term=2)),
    ],
    "a message of a second leader": [
        *(start("a", **A_LEADS), start("b", **FOLLOWS), start("c", **FOLLOWS)),
        receive(append("b", "c", 2, 1, 1), **FOLLOWS),
    ],
    "a commit that the leader lacks": [
        *(start("a", **A_LEADS), start("b", **state(2, 2, 2))),
        receive(append("a", "b", 2, 2, 2, commit=2), **state(2, 2, 2, 2)),
    ],
    "an old false acknowledgement": [
        *(start("a", **A_LEADS), start("b", **state(2, 2, 1))),
        receive(message("append_reply", "b", "a", 2, success=True, match_index=2), **A_LEADS),
    ],
}


@pytest.mark.parametrize("name", CONTRADICTIONS)
def test_the_time_before_the_trace_excuses_no_contradiction(name):
    lines = [HEADER, *CONTRADICTIONS[name]]
    assert validator_alone(lines).line == len(lines)


@pytest.mark.parametrize("last_of_c", [1, 2])
def test_a_first_leader_may_lose_only_what_the_others_hold_without_it(last_of_c):
    lines = case("restart_loses_commit")[:5]
    lines[3]["last_log_index"] = last_of_c
    assert (validator_alone(lines) is None) == (last_of_c == 2)


def test_an_outdated_message_may_have_entries_that_its_sender_has_lost():
    late = receive(append("b", "a", 1, 0, 0, [1]), term=2)
    assert (
        validator_alone([HEADER, start("a", term=2), start("b", term=1, voted_for="b"), late])
        is None
    )


def test_a_crash_does_not_undo_an_election():
    asks = message("request_vote", "a", "b", 1, last_log_index=0, last_log_term=0)
    vote = message("vote_reply", "b", "a", 1, vote_granted=True)
    disk = {
        node: [{"event": event, "node": node} for event in ("write", "written")] for node in "ab"
    }
    lines = [
        LOGGED | {"own_vote": "later"},
        *STARTS,
        step("a", term=1, role="candidate"),
        *disk["a"],
    ]
    lines += [send(asks), receive(asks, term=1, voted_for="a"), *disk["b"], send(vote)]
    lines.append(receive(vote, term=1, **as_("leader", "a")))
    assert validator_alone([*lines, start("a", term=1, voted_for="a")]) is None
    assert "counted that vote" in validator_alone([*lines, start("a", term=1)]).reason.why


def test_only_the_monitor_sees_the_harm_of_a_fault_before_the_trace(tmp_path, capsys):
    """b has committed an entry of term 1 that the leader never had."""
    leads = start("a", **state(3, 3, 3), **as_("leader", "a"))
    lines = [
        HEADER,
        start("b", **state(1, 1, 1, 1)),
        leads,
        send(append("a", "b", 3, 0, 0, [2, 2, 3])),
    ]
    assert validator_alone(lines) is None
    path, page = write_lines(lines, tmp_path / "trace"), tmp_path / "page.html"
    why = (
        "a (line 3) leads term 3 with an entry 1 of term 2: b (line 2) has committed one of term 1."
    )
    for options in ([], ["--continue"]):
        assert run(["trace", "validate", str(path), "--html", str(page), *options]) == 1
        assert " ".join(capsys.readouterr().out.split()).count(why) == 1
        assert why in page.read_text()


def test_continue_shows_the_harm_after_the_cause(capsys):
    assert run(["trace", "validate", "--continue", str(CASES / "members_grow.ndjson")]) == 1
    assert (
        "monitor: term 2 has two leaders: a (line 24) and b (line 30)." in capsys.readouterr().out
    )


@pytest.mark.parametrize(("term", "log", "rule"), [(2, 4, LEADER), (3, 3, COMPLETE)])
def test_the_monitor_alone_finds_a_wrong_leader_of_etcd(term, log, rule):
    lines = read_lines(ETCD / "crash-1.ndjson.gz")[:75]
    assert breaches(lines) == {}
    leads = {
        "name": "BecomeLeader",
        "role": "StateLeader",
        "log": log,
        "state": {"term": term, "vote": "2", "commit": 3},
    }
    assert breaches([*lines, {"tag": "trace", "event": lines[-1]["event"] | leads}]) == {rule: 76}


def test_the_monitor_alone_finds_a_wrong_commit_of_etcd(monkeypatch):
    monkeypatch.setattr(etcd, "check", lambda events: ("valid", len(events), None))
    result = check_trace(ETCD / "bad-no-truncation-line778.ndjson.gz", most_steps=1)
    assert (result.verdict, result.invalid_line.line, result.invalid_line.reason.conjunct) == (
        "invalid",
        894,
        ENTRY,
    )
    assert "commits an entry 45 of term 3" in recording_of(result).divergence.reason


@pytest.mark.slow
def test_what_a_validator_accepts_leaves_the_monitor_quiet():
    outcomes = {seed: outcome_of(seed) for seed in range(250)}
    assert {seed for seed, outcome in outcomes.items() if outcome.isupper()} == set()
    assert list(outcomes.values()).count("both object") > 40
