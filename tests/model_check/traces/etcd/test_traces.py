"""Correct traces of etcd/raft are valid. Mutants and falsified lines fail where they first show."""

import gzip
import json
import os
import random
import re
import threading
from functools import partial
from pathlib import Path
from typing import Any

import pytest

from ionian.cli.main import run
from ionian.model_check.traces.etcd import checker as etcd
from ionian.model_check.traces.etcd.lines import Event
from ionian.model_check.traces.etcd.state import Replay, Way
from ionian.model_check.traces.validate import check_trace
from ionian.model_check.traces.verdict import TraceMismatch
from ionian.spec.raft_family.etcd_raft.records import Node
from tests.model_check.traces.etcd.falsified_traces import falsified_line
from tests.model_check.traces.ionian.expecting import JSON_KEYS

DATA = Path(__file__).parents[3] / "data" / "etcd"
GOOD = sorted(p for p in DATA.glob("*.gz") if not p.name.startswith("bad-"))
BAD = sorted(DATA.glob("bad-*.gz"))
EXAMPLE = Path(__file__).parents[5] / "shared" / "data" / "etcd-raft-example.ndjson.gz"


def lines_of_text(path: Path) -> list[dict[str, Any]]:
    return [json.loads(line) for line in path.read_text().splitlines()]


@pytest.mark.parametrize("path", GOOD, ids=lambda p: p.name)
def test_a_correct_run_is_explained(path: Path) -> None:
    result = check_trace(path, "etcd")
    assert (result.verdict, result.valid_events, result.invalid_line) == (
        "valid",
        result.events,
        None,
    )


@pytest.mark.long
@pytest.mark.parametrize("path", [*GOOD, *BAD], ids=lambda p: p.name)
def test_what_is_explained_so_far_does_not_hang_on_what_comes_after(
    path: Path, tmp_path: Path
) -> None:
    """A trace may end anywhere: before the line that shows a bug, it is a correct one."""
    lines, file = (
        gzip.decompress(path.read_bytes()).splitlines(keepends=True),
        tmp_path / "begun.ndjson",
    )
    shows = re.search(r"line(\d+)", path.name) if path in BAD else None
    last = int(shows[1]) - 1 if shows else len(lines) - 1
    for count in (*random.Random(path.name).sample(range(1, last), 15), last):
        file.write_bytes(b"".join(lines[:count]))
        assert (check_trace(file, "etcd").verdict, count) == ("valid", count)


@pytest.mark.skipif(
    not EXAMPLE.exists(),
    reason="gzip tla/example.ndjson of etcd-io/raft to ../shared/data/etcd-raft-example.ndjson.gz",
)
def test_the_librarys_own_example_is_explained_in_time() -> None:
    result = check_trace(EXAMPLE, "etcd")
    assert (result.verdict, result.events) == ("valid", 4888)
    assert result.seconds < 5


REASONS = {
    "ack-plus-one": "node 1's MsgAppResp to node 3 has index 11; it must have index 10",
    "commit-joint": (
        "node 4 must not commit entry 12: it is known to be on only 2 of 4 old voters (1 and 4), "
        "and a majority is 3"
    ),
    "commit-minority": (
        "node 3 must not commit entry 10: it is known to be on only 1 of 3 voters (3), "
        "and a majority is 2"
    ),
    "conf-pending": (
        "node 3 must not append another membership change: the one at entry 20 is not applied yet"
    ),
    "leader-minority": (
        "node 5 must not become leader of term 2: it has the votes of only 2 of 5 voters (1 and "
        "5), and a majority is 3"
    ),
    "no-truncation": "node 5's log must have 45 entries in this line, not 50",
    "second-vote": (
        "node 3 must not vote for node 2 in term 4: it already voted for node 3 in this term"
    ),
    "snapshot-uncommitted": "node 2 comes up with commit 83, but its disk held commit 79",
    "vote-lost": "node 1 comes up with vote 0, but its disk held vote 3",
}


@pytest.mark.parametrize("path", BAD, ids=lambda p: p.name)
def test_an_injected_bug_is_refused_at_its_line_with_what_the_node_did(path: Path) -> None:
    (reason,) = (why for bug, why in REASONS.items() if path.name.startswith(f"bad-{bug}"))
    result = check_trace(path, "etcd")
    assert result.verdict == "invalid"
    assert result.invalid_line is not None
    assert result.invalid_line.line == int(re.search(r"line(\d+)", path.name)[1])
    assert result.invalid_line.reason.why == reason


def test_a_message_that_nobody_sent_is_compared_with_the_nearest_send(tmp_path: Path) -> None:
    path, line = falsified_line(
        DATA / "crash-1.ndjson.gz",
        "ReceiveAppendEntriesResponse",
        {"msg.index": lambda i: i + 3},
        tmp_path,
    )
    invalid_line = check_trace(path, "etcd").invalid_line
    assert invalid_line is not None
    m = lines_of_text(path)[line - 1]["event"]["msg"]
    sent = f"node {m['from']} never sent this MsgAppResp to node {m['to']} before line {line}"
    assert re.fullmatch(
        rf"no matching send: {sent}. The nearest send, line \d+, has index {m['index'] - 3}; "
        rf"this line has index {m['index']}",
        invalid_line.reason.why,
    )


@pytest.mark.parametrize(
    ("event", "change"),
    [
        ("Commit", {"state.commit": lambda c: c + 1}),
        ("BecomeFollower", {"state.term": lambda t: t + 1}),
        ("Ready", {"state.vote": "9"}),
        ("Ready", {"log": lambda i: i + 1}),
        ("Ready", {"role": "StateCandidate"}),
        ("SendAppendEntriesResponse", {"msg.index": lambda i: i + 1}),
        ("SendAppendEntriesRequest", {"msg.logTerm": lambda t: t + 1}),
        ("SendAppendEntriesRequest", {"msg.commit": lambda c: c + 1}),
        ("SendRequestVoteResponse", {"msg.reject": True}),
        ("ReceiveAppendEntriesResponse", {"msg.index": lambda i: i + 3}),
    ],
    ids=lambda v: v if isinstance(v, str) else ",".join(v),
)
def test_a_falsified_line_is_refused_there(
    event: str, change: dict[str, object], tmp_path: Path
) -> None:
    path, line = falsified_line(DATA / "crash-1.ndjson.gz", event, change, tmp_path)
    result = check_trace(path, "etcd")
    assert result.verdict == "invalid"
    assert result.invalid_line is not None
    assert result.invalid_line.line == line


def test_the_command_says_what_departs_and_writes_it_down(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    written = tmp_path / "verdicts.json"
    bad = next(p for p in BAD if "commit-minority" in p.name)
    assert run(["trace", "validate", str(GOOD[0]), str(bad), "--json", str(written)]) == 1
    shown = capsys.readouterr().out
    assert f"VALID  {GOOD[0]}: " in shown
    assert (
        "guard: is_majority(members, config.incoming), spec/raft_family/etcd_raft/nodes.py:"
        in " ".join(shown.split())
    )
    first, second = json.loads(written.read_text())
    assert (first["verdict"], first["line"]) == ("valid", None)
    assert (second["verdict"], second["line"], second["action"]) == (
        "invalid",
        276,
        "advance_commit",
    )
    assert set(second) == JSON_KEYS | {"skipped"}


@pytest.mark.parametrize(
    ("text", "named"),
    [
        ('{"tag":"trace","event":{"name":"Nonsense"}}', "event.name"),
        ('{"tag":"trace","event":', "not a JSON object"),
        ('{"tag":"trace"}', "event"),
        (
            '{"tag":"trace","event":{"name":"Ready","state":{"term":-1,"vote":"0","commit":0},"conf":[[],[]],"nid":"1"}}',
            "event.state.term",
        ),
        ("plain words\n", "the first line must be a header"),
    ],
)
def test_what_is_no_trace_is_an_error_that_names_the_field(
    text: str, named: str, tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    path = tmp_path / "broken.ndjson"
    path.write_text(text)
    assert run(["trace", "validate", str(path)]) == 2
    assert named in capsys.readouterr().err


def test_what_is_no_trace_hinders_no_other_verdict(
    tmp_path: Path, capsys: pytest.CaptureFixture[str]
) -> None:
    broken, written = tmp_path / "broken.ndjson", tmp_path / "verdicts.json"
    broken.write_text("plain words\n")
    bad = next(p for p in BAD if "commit-minority" in p.name)
    assert (
        run(["trace", "validate", str(broken), str(GOOD[0]), str(bad), "--json", str(written)]) == 2
    )
    assert "build it with `-tags with_tla`" in capsys.readouterr().err
    assert [found["verdict"] for found in json.loads(written.read_text())] == ["valid", "invalid"]


@pytest.mark.needs("unix files")
def test_a_pipe_is_read_like_a_file(tmp_path: Path, capsys: pytest.CaptureFixture[str]) -> None:
    """A trace is read more than once: to tell its format, and to show a line."""
    os.mkfifo(pipe := tmp_path / "pipe")
    threading.Thread(target=pipe.write_bytes, args=[BAD[0].read_bytes()], daemon=True).start()
    assert run(["trace", "validate", str(pipe)]) == 1
    assert "INVALID  at line 289" in capsys.readouterr().out


def test_without_leave_to_go_back_the_verdict_is_inconclusive(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """What a crash had left is then not tried otherwise, so nothing is said of the line."""
    monkeypatch.setattr(etcd, "MAX_RETRIES", 0)
    result = check_trace(DATA / "bad-snapshot-uncommitted-line1460.ndjson.gz", "etcd")
    assert result.verdict == "undecided"
    assert result.invalid_line is not None
    assert result.invalid_line.line == 1460


def test_what_a_refused_way_has_done_is_undone(monkeypatch: pytest.MonkeyPatch) -> None:
    """Each line is explained after a detour: a way that takes its steps and is refused then."""
    straight = etcd.ways

    def detours(replay: Replay, event: Event, n: Node) -> list[Way]:
        found = straight(replay, event, n)

        def detour() -> None:
            found[0]()
            raise TraceMismatch("detour", "", "the way back is the point")

        return [partial(detour), *found]

    monkeypatch.setattr(etcd, "ways", detours)
    assert check_trace(DATA / "crash-1.ndjson.gz", "etcd").verdict == "valid"


def test_a_search_that_blames_nothing_refuses_what_can_be_explained(
    monkeypatch: pytest.MonkeyPatch,
) -> None:
    """The likelier explanation of one line is wrong, and a later line depends on that choice."""
    monkeypatch.setattr(etcd.TraceChecker, "_depends_on", lambda *_: frozenset())
    assert check_trace(DATA / "rejectconf+learner-9100273.ndjson.gz", "etcd").verdict == "invalid"
