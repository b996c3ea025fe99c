"""Correct runs in Ionian's own format are valid, and the command reports on them."""

import gzip
import json
from collections import Counter
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.traces.ionian.lines import EVENTS, MESSAGES
from ionian.model_check.traces.validate import check_trace
from tests.model_check.traces.ionian.expecting import FOLLOWS, JSON_KEYS, X, assert_explained
from tests.model_check.traces.ionian.ionian_traces import (
    ASKED,
    ELECTION,
    FIRST,
    HEADER,
    LEADS,
    REPLICATION,
    VOTED,
    call,
    checked,
    eventful,
    message,
    receive,
    send,
    simulated,
    start,
    step,
    stored,
)
from tests.seeds import shifted

# --- Simulated clusters


@pytest.mark.parametrize(("seed", "nodes"), [(0, 3), (3, 3), (5, 5), (6, 5), (1, 1), (2, 2)])
def test_what_a_simulated_cluster_does_is_explained(seed: int, nodes: int, tmp_path: Path) -> None:
    assert_explained(simulated(seed, nodes), tmp_path)


@pytest.mark.long
@pytest.mark.parametrize("nodes", [3, 5])
@pytest.mark.parametrize("seed", range(15))
def test_long_runs_of_simulated_clusters_are_explained(
    seed: int, nodes: int, tmp_path: Path
) -> None:
    seed = shifted(seed)
    assert_explained(simulated(seed, nodes, milliseconds=5_000), tmp_path)


def test_an_eventful_run_has_everything_in_it_and_is_explained(tmp_path: Path) -> None:
    lines, found = eventful(), Counter[str]()
    for line in map(json.loads, lines[1:]):
        m = line.get("message", {})
        found.update(
            [
                line["event"],
                m.get("kind"),
                f"vote_granted {m.get('vote_granted')}",
                f"success {m.get('success')}",
            ]
        )
        found["restart"] += line["event"] == "start" and line["term"] > 0
        found["restart from a snapshot"] += line["event"] == "start" and line["snapshot_index"] > 0
    wanted = {"vote_granted False", "success False", "restart", "restart from a snapshot"}
    assert not {*EVENTS, *MESSAGES, *wanted} - found.keys()
    assert min(found.values()) > 0
    assert_explained(lines, tmp_path)


# --- Scripted: what a correct server may do


def test_messages_may_arrive_twice_late_or_never(tmp_path: Path) -> None:
    again = receive(FIRST, **FOLLOWS, **X)
    assert_explained(
        [
            HEADER,
            *REPLICATION,
            again,
            send(stored("b", 1)),
            again,
            receive(VOTED, **LEADS, **X, commit_index=1),
        ],
        tmp_path,
    )


def test_a_server_may_ignore_whatever_it_receives(tmp_path: Path) -> None:
    ignored = [receive(ASKED), receive(ASKED, term=1), receive(ASKED, **FOLLOWS)]
    assert_explained([HEADER, *ELECTION[:5], *ignored], tmp_path)
    assert_explained(
        [HEADER, *REPLICATION[:10], receive(FIRST, **FOLLOWS), receive(FIRST, **FOLLOWS, **X)],
        tmp_path,
    )


def test_several_steps_of_the_spec_in_one_line(tmp_path: Path) -> None:
    """A leader takes three commands and sends them at once; one answer commits them all; a
    follower's term jumps.
    """
    three = [[1, "x"], [1, "y"], 1]
    state = {"last_log_index": 3, "last_log_term": 1}
    lines = [
        *ELECTION,
        step("a", **LEADS, **state, entries=three),
        send(call("b", three)),
        receive(call("b", three), **FOLLOWS, **state),
        send(stored("b", 3)),
        receive(stored("b", 3), **LEADS, **state, commit_index=3),
        step("c", term=1, role="follower"),
        step("c", term=2, voted_for="c", role="candidate"),
        step("b", term=3, voted_for="b", role="candidate", **state),
    ]
    assert_explained([HEADER, *lines], tmp_path)


def test_a_snapshot_replaces_the_log(tmp_path: Path) -> None:
    snapshot = message("install_snapshot", "a", "c", 1, last_included_index=1, last_included_term=1)
    lines = [
        *REPLICATION,
        step("a", **LEADS, **X, commit_index=1, snapshot_index=1),
        send(snapshot),
        receive(snapshot, term=1, **X, commit_index=1, snapshot_index=1),
        send(stored("c", 1)),
        receive(stored("c", 1), **LEADS, **X, commit_index=1, snapshot_index=1),
        start("c", term=1, **X, commit_index=1, snapshot_index=1),
    ]
    assert_explained([HEADER, *lines], tmp_path)


def test_whoever_hears_of_a_later_term_follows(tmp_path: Path) -> None:
    later = message("append_reply", "b", "a", 2, success=False, match_index=0)
    lines = [
        *REPLICATION[:-2],
        send(stored("b", 1)),
        step("b", term=2, voted_for="b", role="candidate", **X),
        receive(FIRST, term=2, voted_for="b", role="candidate", **X),
        send(later),
        receive(later, term=2, **X),
    ]
    assert_explained([HEADER, *lines], tmp_path)


def test_fields_and_lines_that_may_be_left_out(tmp_path: Path) -> None:
    lines = [{k: v for k, v in line.items() if k != "snapshot_index"} for line in REPLICATION]
    assert_explained([HEADER, *lines], tmp_path)
    noted = [{**line, "note": {"at": "12:00", "file": 7}} for line in REPLICATION]
    assert_explained([{**HEADER, "note": "scripted", "writes": "at once"}, *noted], tmp_path)


def test_servers_may_have_numbers_for_names(tmp_path: Path) -> None:
    numbered = json.loads(
        json.dumps(REPLICATION).replace('"a"', "11").replace('"b"', "12").replace('"c"', "13")
    )
    assert_explained([{**HEADER, "nodes": [11, 12, 13]}, *numbered], tmp_path)


@pytest.mark.parametrize(
    ("names", "shown"),
    [([11, 12, 13], ("node 13", "node 11", "11")), (["n3", "n1", "v1"], ("v1", "n3", "n3"))],
    ids=str,
)
def test_reports_name_servers_as_the_trace_does(
    names, shown: tuple[str, str, str], tmp_path: Path
) -> None:
    asked = message("request_vote", "c", "b", 1, last_log_index=0, last_log_term=0)
    lines = [
        *ELECTION,
        step("c", term=1, voted_for="c", role="candidate"),
        send(asked),
        receive(asked, term=1, voted_for="c"),
    ]
    text = json.dumps([HEADER, *lines])
    for old, new in zip("abc", names, strict=True):
        text = text.replace(f'"{old}"', f'"{old}!"').replace(
            f'"{old}!"', json.dumps(new) if isinstance(new, int) else f'"{new}?"'
        )
    invalid_line = checked(json.loads(text.replace("?", "")), tmp_path).invalid_line
    assert invalid_line is not None
    assert (
        f"must not vote for {shown[0]} in term 1: it already voted for {shown[1]} in this term"
        in invalid_line.reason.why
    )
    assert dict(invalid_line.state)["voted_for"] == shown[2]


# --- The command


def test_the_format_is_found_and_the_report_names_everything(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    good, bad, written = (
        tmp_path / "good.ndjson.gz",
        tmp_path / "bad.ndjson",
        tmp_path / "verdicts.json",
    )
    good.write_bytes(gzip.compress("\n".join(map(json.dumps, [HEADER, *REPLICATION])).encode()))
    bad.write_text("\n".join(map(json.dumps, [HEADER, *ELECTION[:-1], step("a", **LEADS)])))
    assert run(["trace", "validate", str(good), str(bad), "--json", str(written)]) == 1
    shown = " ".join(capsys.readouterr().out.split())
    assert f"VALID {good}: 13 events match the spec" in shown
    assert (
        "a must not become leader of term 1: it has the votes of only 1 of 3 nodes (a), "
        "and a majority is 2." in shown
    )
    assert (
        "rule: A candidate needs the votes of a majority to become leader (Raft, section 5.2)."
        in shown
    )
    assert "guard: self.has_quorum(n, self.votes_granted[n]), spec/raft.py:" in shown
    assert "state of a before: term 1, voted_for a, role candidate" in shown
    assert f"INVALID at line 9 of {bad}, after 7 valid events" in shown
    assert shown.endswith('ionian break raft --rule "leader needs a majority of votes"')
    first, second = json.loads(written.read_text())
    assert (first["verdict"], first["events"], first["line"]) == ("valid", 13, None)
    assert (second["verdict"], second["line"], second["action"]) == ("invalid", 9, "become_leader")
    assert set(second) == JSON_KEYS


def test_a_simulated_run_can_be_written_and_validated(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "run.ndjson"
    assert run(["run", "raft", "--duration", "1", "--clients", "1", "--trace", str(path)]) == 0
    assert run(["trace", "validate", str(path), "--format", "ionian"]) == 0
    assert check_trace(path).events == len(path.read_text().splitlines()) - 1
    assert run(["run", "paxos", "--trace", str(path)]) == 2
    assert "--trace: paxos writes no traces" in capsys.readouterr().err
