"""Commits that travel outside AppendEntries: in random runs, and in traces that begin late."""

import json
from pathlib import Path

import pytest

from ionian.model_check.traces.ionian.lines import STATE_FIELDS
from tests.model_check.traces.ionian.gossiping_raft import GossipingRun
from tests.model_check.traces.ionian.ionian_traces import (
    HEADER,
    call,
    checked,
    receive,
    send,
    start,
)

RECORDED = ["heartbeat-commit", "commit-by-read", "commit-by-vote"]


def recorded(name):
    text = Path(f"tests/data/correct-rafts/raft-rs-{name}.ndjson").read_text()
    return [*map(json.loads, text.splitlines())]


def begun_at(lines, cut):
    """The trace of a tracer that is turned on after this many lines."""
    last = {line["node"]: line for line in lines[1:cut] if "term" in line}
    starts = [
        start(node, **{name: line[name] for name in STATE_FIELDS if name in line})
        for node, line in last.items()
    ]
    return [lines[0], *starts, *lines[cut:]]


@pytest.mark.parametrize("name", RECORDED)
def test_the_news_may_be_from_before_the_trace(name, tmp_path):
    lines = recorded(name)
    for cut in range(len(lines) - 5, len(lines)):
        assert checked(begun_at(lines, cut), tmp_path).verdict == "valid", cut


def test_a_vote_request_from_before_tells_only_what_its_sender_knew(tmp_path):
    header, a, b, c, *rest = begun_at(recorded("commit-by-vote"), 26)
    found = checked([header, a, b, c | {"commit_index": 0}, *rest], tmp_path).invalid_line
    assert "b must not set commit_index to 1" in found.reason.why


@pytest.mark.parametrize(
    ("term", "entry_term", "verdict"), [(3, 2, "valid"), (2, 2, "invalid"), (3, 1, "invalid")]
)
def test_an_acknowledgement_from_before_needs_term_and_entry(term, entry_term, verdict, tmp_path):
    leads = {"term": 3, "voted_for": "a", "role": "leader", "commit_index": 1}
    holds = {"last_log_index": 1, "last_log_term": entry_term}
    beat = call("b", [], commit=1, term=3)
    lines = [
        HEADER,
        start("a", **leads, last_log_index=1, last_log_term=2),
        start("b", term=term, **holds),
        send(beat),
        receive(beat, term=3, **holds, commit_index=1),
    ]
    assert checked(lines, tmp_path).verdict == verdict


def test_a_first_log_may_conflict_with_the_only_entry_that_the_trace_names(tmp_path):
    lines = GossipingRun(603, logs_writes=False).lines
    assert checked(begun_at(lines, len(lines) // 2), tmp_path).verdict == "valid"


@pytest.mark.parametrize(
    ("own", "verdict"),
    [
        ({"last_log_term": 3}, "valid"),
        ({"last_log_term": 1}, "invalid"),
        ({"last_log_term": 3, "commit_index": 1}, "invalid"),
    ],
)
def test_a_first_log_is_cut_only_if_it_can_conflict(own, verdict, tmp_path):
    sent = call("b", [1], term=4)
    lines = [
        HEADER,
        start("a", term=4, voted_for="a", role="leader", last_log_index=2, last_log_term=1),
        start("b", term=4, last_log_index=3, **own),
        send(sent),
        receive(sent, term=4, **(own | {"last_log_index": 1, "last_log_term": 1})),
    ]
    assert checked(lines, tmp_path).verdict == verdict


def test_the_deciding_vote_may_bring_a_commit(tmp_path):
    assert checked(GossipingRun(24, logs_writes=False).lines, tmp_path).verdict == "valid"


def test_a_leader_may_tell_a_candidate_of_a_commit_before_its_next_write(tmp_path):
    assert checked(GossipingRun(239, logs_writes=True).lines, tmp_path).verdict == "valid"


@pytest.mark.long
@pytest.mark.parametrize("logs_writes", [False, True])
def test_a_run_is_valid_until_a_node_commits_another_entry(logs_writes, tmp_path):
    refused = 0
    for seed in range(300):
        lines = GossipingRun(seed, logs_writes).lines
        assert checked(lines, tmp_path).verdict == "valid", seed
        careless = GossipingRun(seed, logs_writes, is_careless=True).lines
        if careless != lines:
            assert checked(careless, tmp_path).verdict == "invalid", seed
            refused += 1
    assert refused >= 5
