"""Correct Rafts differ from Figure 2: they send late, know less and say less.

Each such trace is valid, and a faulty variant of it is not.

The traces are in `tests/data/correct-rafts`. They are small models of what hashicorp/raft,
SOFAJRaft, willemt/raft and others do.
"""

import gzip
import json
import random
from pathlib import Path

import pytest

from ionian.model_check.traces.ionian.lines import STATE_FIELDS
from ionian.model_check.traces.validate import check_trace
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
    simulated,
    start,
    step,
    stored,
)

FOLDER = Path("tests/data/correct-rafts")
VARIANTS: dict[str, tuple[dict[str, str], int, str]] = {
    "message-leaves-after-stepping-down": (
        {'"entries": [1], "leader_commit": 0': '"entries": [1, 1], "leader_commit": 0'},
        12,
        "a must not send entry 2: its log ends at entry 1",
    ),
    "leader-commit-a-moment-old": (
        {'"leader_commit": 0}, "note"': '"leader_commit": 2}, "note"'},
        16,
        "a's append_entries to b has leader_commit 2; it must have leader_commit 1",
    ),
    "heartbeat-without-log-fields": (
        {'"leader_commit": 0}, "note"': '"leader_commit": 1}, "note"'},
        14,
        "a's append_entries to b has leader_commit 1; it must have leader_commit 0",
    ),
    "refusal-of-what-is-compacted": (
        {'"term": 2, "success": false': '"term": 3, "success": false'},
        27,
        "b must not send this append_reply of term 3: it has reached only term 2",
    ),
    "snapshot-sent-before-commit-index-is-raised": (
        {'"snapshot_index": 2': '"snapshot_index": 1'},
        22,
        "a must not send a snapshot up to entry 2: its commit_index is 1",
    ),
    "bootstrapped-disks": (
        {'"last_log_term": 1': '"last_log_term": 2'},
        2,
        "a starts for the first time with term 1, but its last entry is of term 2",
    ),
    "commit-index-raised-in-a-step-of-its-own": (
        {'"leader_commit": 1': '"leader_commit": 0'},
        16,
        "b must not set commit_index to 1: it has learned of commits only up to entry 0",
    ),
    "conflict-deleted-by-a-rejected-message": (
        {'"prev_log_index": 1, "prev_log_term": 2': '"prev_log_index": 0, "prev_log_term": 0'},
        16,
        "b must not delete entry 1: this append_entries does not conflict with it",
    ),
    "heartbeat-answered-with-nothing-to-write": (
        {
            '{"event": "send", "node": "a", "message": {"kind": "append_entries"': """\
{"event": "step", "node": "a", "term": 1, "voted_for": "a", "role": "leader", "last_log_index": 1, \
"last_log_term": 1, "commit_index": 0, "entries": [1]}
{"event": "send", "node": "a", "message": {"kind": "append_entries\"""",
            '"last_log_index": 0, "last_log_term": 0, "commit_index": 0, "message": '
            '{"kind": "append_entries"': """\
"last_log_index": 1, "last_log_term": 1, "commit_index": 0, \
"message": {"kind": "append_entries\"""",
            '"entries": []': '"entries": [1]',
            '"success": true, "match_index": 0': '"success": true, "match_index": 1',
        },
        17,
        "b must not send this append_reply to a yet: b's lines from 16 on are not on its disk",
    ),
    "vote-refused-before-the-term-is-written": (
        {
            '"to": "a", "term": 2, "vote_granted": false': (
                '"to": "c", "term": 2, "vote_granted": true'
            )
        },
        16,
        "b must not send this vote_reply to c yet: b's lines from 14 on are not on its disk",
    ),
    "raft-rs-commit-by-vote": (
        {
            '"entries": [], "leader_commit": 1': '"entries": [], "leader_commit": 0',
            '1, "message": {"from": "a"': '0, "message": {"from": "a"',
            '"commit_index": 1}': '"commit_index": 0}',
        },
        27,
        "b must not set commit_index to 1: it has learned of commits only up to entry 0",
    ),
    "raft-rs-commit-by-read": (
        {'"leader_commit": 1': '"leader_commit": 0'},
        21,
        "b must not set commit_index to 1: it has learned of commits only up to entry 0",
    ),
    "raft-rs-heartbeat-commit": (
        {'0, "entries": [], "leader_commit": 1': '0, "entries": [], "leader_commit": 0'},
        19,
        "b must not set commit_index to 1: this append_entries has leader_commit 0 "
        "and covers the log up to entry 0",
    ),
    "raft-rs-success-to-old-leader": (
        {'"success": true, "match_index": 0': '"success": true, "match_index": 1'},
        17,
        "b must not send append_reply to a: "
        "it has received no append_entries or install_snapshot of term 2 from a",
    ),
    "raft-rs-stored-commit-lost-write": (
        {
            '"follower", "last_log_index": 1, "last_log_term": 1, "commit_index": 1}': (
                '"follower", "last_log_index": 2, "last_log_term": 1, "commit_index": 2}'
            )
        },
        25,
        "a must not come up with commit_index 2: it had learned of commits only up to entry 1",
    ),
}
"""For each trace: what is replaced in the faulty variant, the line at which the variant is invalid,
and why.
"""


def test_each_trace_has_a_variant() -> None:
    assert {path.stem for path in FOLDER.glob("*.ndjson")} == VARIANTS.keys()


@pytest.mark.parametrize("name", VARIANTS)
def test_a_correct_raft_is_valid_and_its_faulty_variant_is_not(name: str, tmp_path: Path) -> None:
    text, (changes, line, why) = (FOLDER / f"{name}.ndjson").read_text(), VARIANTS[name]
    variant = tmp_path / "variant.ndjson"
    variant.write_text(text)
    assert check_trace(variant).verdict == "valid"
    for old, new in changes.items():
        assert old in text
        text = text.replace(old, new)
    variant.write_text(text)
    found = check_trace(variant).invalid_line
    assert found is not None
    assert (found.line, found.reason.why) == (line, why)


# --- More of the same kinds, scripted

X = {"last_log_index": 1, "last_log_term": 1}
FOLLOWS = {"term": 1, "voted_for": "a"}
C_ASKS = message("request_vote", "c", "b", 2, last_log_index=1, last_log_term=1)
C_GETS = message("vote_reply", "b", "c", 2, vote_granted=True)
TO_C = call("c", [[1, "x"]])
C_LEADS = {"term": 2, "voted_for": "c", "role": "leader", "last_log_index": 2, "last_log_term": 2}
Z = message(
    "append_entries",
    "c",
    "a",
    2,
    prev_log_index=1,
    prev_log_term=1,
    entries=[[2, "z"]],
    leader_commit=0,
)
DEPOSED = [
    *REPLICATION,
    step(
        "a",
        **LEADS,
        last_log_index=3,
        last_log_term=1,
        commit_index=1,
        entries=[[1, "y"], [1, "w"]],
    ),
    send(TO_C),
    receive(TO_C, term=1, **X),
    step("c", term=2, voted_for="c", role="candidate", **X),
    send(C_ASKS),
    receive(C_ASKS, term=2, voted_for="c", **X),
    send(C_GETS),
    receive(C_GETS, **C_LEADS, entries=[[2, "z"]]),
    send(Z),
    receive(Z, term=2, last_log_index=2, last_log_term=2, commit_index=1),
]
"""a led term 1 with the entries x, y and w. Now c leads term 2, and has replaced y and w with z."""


def why(lines: list[Line], folder: Path, header: Line = HEADER) -> str:
    """Why the last line is invalid; empty if the trace is valid."""
    found = checked([header, *lines], folder).invalid_line
    assert found is None or found.line == len(lines) + 1
    return found.reason.why if found else ""


def test_a_deposed_leader_sends_what_its_log_had_in_its_term(tmp_path: Path) -> None:
    snapshot = message("install_snapshot", "a", "c", 1, last_included_index=1, last_included_term=1)
    late = [
        call("b", [[1, "y"], [1, "w"]], prev=1, commit=1),
        call("b", [], prev=3),
        call("b", []),
        snapshot,
    ]
    assert not why([*DEPOSED, *map(send, late)], tmp_path)


@pytest.mark.parametrize(
    ("torn", "reason"),
    [
        (
            call("b", [[1, "x"], [2, "z"]]),
            "a's append_entries of term 1 to b has entry 1 from a's log of term 1, "
            "and entry 2 from its log of term 2. Its log never had them together",
        ),
        (
            call("b", [[2, "z"]], prev=1),
            "a's append_entries of term 1 to b has entry 2 from a's log of term 2. "
            "Its log never had them together",
        ),
        (
            call("b", [[1, "y"]], prev=1, commit=2),
            "a's append_entries to b has leader_commit 2; it must have leader_commit 1",
        ),
        (
            call("b", [[1, "x"]], term=2),
            "a must not send append_entries: it is a follower in term 2, not the leader",
        ),
        (
            message("install_snapshot", "a", "c", 1, last_included_index=2, last_included_term=1),
            "a must not send a snapshot up to entry 2: its commit_index is 1",
        ),
    ],
    ids=["torn", "of another term", "commits too much", "never led", "snapshot"],
)
def test_what_was_never_in_the_log_together(torn: Line, reason: str, tmp_path: Path) -> None:
    assert why([*DEPOSED, send(torn)], tmp_path) == reason


def test_after_a_restart_nothing_of_the_old_term_is_left_to_send(tmp_path: Path) -> None:
    lines = [*REPLICATION, start("a", term=1, voted_for="a", **X), send(call("b", [], prev=1))]
    assert (
        why(lines, tmp_path)
        == "a must not send append_entries: it is a follower in term 1, not the leader"
    )


def test_a_leader_may_step_down_and_send_before_its_entry_is_written(tmp_path: Path) -> None:
    """With writes logged. Then it may lose the entry in a crash."""
    write, written = {"event": "write", "node": "a"}, {"event": "written", "node": "a"}
    voted = [{"event": "write", "node": "b"}, {"event": "written", "node": "b"}]
    elected = [*ELECTION[:4], write, written, *ELECTION[4:6], *voted, *ELECTION[6:]]
    lines = [
        *elected,
        step("a", **LEADS, **X, entries=[[1, "x"]]),
        step("a", term=1, voted_for="a", **X),
        send(FIRST),
    ]
    assert not why([*lines, start("a", term=1, voted_for="a")], tmp_path, LOGGED)


def test_a_follower_may_commit_later_and_acknowledge_less(tmp_path: Path) -> None:
    two = {"last_log_index": 2, "last_log_term": 1}
    second = call("b", [[1, "y"]], prev=1, commit=1)
    lines = [
        *REPLICATION,
        step("a", **LEADS, **two, commit_index=1, entries=[[1, "y"]]),
        send(second),
        receive(second, **FOLLOWS, **two),
        send(stored("b", 1)),
        step("b", term=2, voted_for="b", role="candidate", **two),
        step("b", term=2, voted_for="b", role="candidate", **two, commit_index=1),
    ]
    assert not why(lines, tmp_path)
    falls = step("b", term=2, voted_for="b", role="candidate", **two)
    assert why([*lines, falls], tmp_path) == "b's commit_index must not fall from 1 to 0"


def test_a_restarted_node_may_raise_its_commit_index_to_its_snapshot_later(tmp_path: Path) -> None:
    up = {"term": 1, "voted_for": "a", **X, "snapshot_index": 1}
    lines = [*REPLICATION, start("a", **up), step("a", **up, commit_index=1)]
    assert not why(lines, tmp_path)


def test_a_restarted_node_may_have_its_commit_index_on_its_disk(tmp_path: Path) -> None:
    """Also from an AppendEntries that it had handled without a line."""
    b, tells = {"term": 1, "voted_for": "a", **X}, call("b", [], commit=1, prev=1)
    assert not why(
        [*REPLICATION, start("a", **b, commit_index=1), start("a", **b, commit_index=1)], tmp_path
    )
    assert not why([*REPLICATION, send(tells), start("b", **b, commit_index=1)], tmp_path)
    unknown = "must not come up with commit_index 1: it had learned of commits only up to entry 0"
    assert why([*REPLICATION, start("b", **b, commit_index=1)], tmp_path) == f"b {unknown}"
    assert (
        why([*REPLICATION, start("a", **b), start("a", **b, commit_index=1)], tmp_path)
        == f"a {unknown}"
    )


def test_a_follower_deletes_no_more_than_the_conflict(tmp_path: Path) -> None:
    probe = message(
        "append_entries",
        "c",
        "a",
        2,
        prev_log_index=2,
        prev_log_term=2,
        entries=[],
        leader_commit=0,
    )
    lines = [*DEPOSED[:-2], send(probe)]
    assert not why([*lines, receive(probe, term=2, **X, commit_index=1)], tmp_path)
    assert (
        why([*lines, receive(probe, term=2, commit_index=1)], tmp_path)
        == "a must not delete entry 1: this append_entries does not conflict with it"
    )


def test_a_heartbeat_is_answered_while_an_entry_is_being_written(tmp_path: Path) -> None:
    """The answer acknowledges nothing that is not on the disk yet."""
    write, written = {"event": "write", "node": "b"}, {"event": "written", "node": "b"}
    elected = [
        *ELECTION[:4],
        {**write, "node": "a"},
        {**written, "node": "a"},
        *ELECTION[4:6],
        write,
        written,
        *ELECTION[6:],
    ]
    beat = call("b", [])
    lines = [
        *elected,
        step("a", **LEADS, **X, entries=[[1, "x"]]),
        send(FIRST),
        receive(FIRST, **FOLLOWS, **X),
        send(beat),
        receive(beat, **FOLLOWS, **X),
    ]
    assert not why([*lines, send(stored("b", 0))], tmp_path, LOGGED)
    assert (
        why([*lines, send(stored("b", 1))], tmp_path, LOGGED)
        == "b must not send this append_reply to a yet: b's lines from 16 on are not on its disk"
    )


# --- Disks that are not empty when the trace begins

A_DISK = {"voted_for": None, "last_log_index": 900, "last_log_term": 7, "commit_index": 0}
A_ASKS = message("request_vote", "a", "b", 9, last_log_index=900, last_log_term=7)
B_AGREES = message("vote_reply", "b", "a", 9, vote_granted=True)
A_LEADS = {"term": 9, "voted_for": "a", "role": "leader", "last_log_index": 901, "last_log_term": 9}
WINDOW = [
    start("a", term=8, **A_DISK, snapshot_index=880),
    start("b", term=7, voted_for="b", last_log_index=898, last_log_term=7, commit_index=0),
    start("c", term=8, voted_for="c", last_log_index=903, last_log_term=6, commit_index=0),
    step(
        "a",
        term=9,
        voted_for="a",
        role="candidate",
        last_log_index=900,
        last_log_term=7,
        snapshot_index=880,
    ),
    send(A_ASKS),
    receive(A_ASKS, term=9, voted_for="a", last_log_index=898, last_log_term=7),
    send(B_AGREES),
    receive(B_AGREES, **A_LEADS, snapshot_index=880, entries=[[9, "new"]]),
]
"""The three nodes have worked for long. c has entries 896 to 903 of a leader of term 6 that nobody
else has.
"""


def old(target: str, prev: int, prev_term: int, entries: list[Line], commit: int = 0) -> Line:
    """An AppendEntries of a in term 9, with entries from before the trace."""
    return message(
        "append_entries",
        "a",
        target,
        9,
        prev_log_index=prev,
        prev_log_term=prev_term,
        entries=entries,
        leader_commit=commit,
    )


def test_a_window_of_a_long_run(tmp_path: Path) -> None:
    to_b = old("b", 898, 7, [[7, "y"], [7, "z"], [9, "new"]])
    probe, to_c = (
        old("c", 900, 7, []),
        old(
            "c", 895, 5, [[7, "v"], [7, "w"], [7, "x"], [7, "y"], [7, "z"], [9, "new"]], commit=900
        ),
    )
    state = {"term": 9, "last_log_index": 901, "last_log_term": 9}
    lines = [
        *WINDOW,
        send(to_b),
        receive(to_b, **state, voted_for="a"),
        send(message("append_reply", "b", "a", 9, success=True, match_index=901)),
        receive(
            message("append_reply", "b", "a", 9, success=True, match_index=901),
            **A_LEADS,
            commit_index=901,
            snapshot_index=880,
        ),
        send(probe),
        receive(probe, term=9, last_log_index=903, last_log_term=6),
        send(message("append_reply", "c", "a", 9, success=False, match_index=0)),
        send(to_c),
        receive(to_c, **state, commit_index=900),
    ]
    assert not why(lines, tmp_path)
    changed = old("c", 898, 7, [[7, "Y"]])
    assert (
        why([*lines, send(changed)], tmp_path)
        == 'a\'s append_entries to c has entries[0] [7, "Y"]; it must have entries[0] [7, "y"]'
    )


def test_the_logs_of_before_count_in_elections(tmp_path: Path) -> None:
    asks = message("request_vote", "c", "b", 9, last_log_index=903, last_log_term=6)
    candidate = step(
        "c", term=9, voted_for="c", role="candidate", last_log_index=903, last_log_term=6
    )
    lines = [
        *WINDOW[:3],
        candidate,
        send(asks),
        receive(asks, term=9, voted_for="c", last_log_index=898, last_log_term=7),
    ]
    assert why(lines, tmp_path) == (
        "b must not vote for c: c's log (last term 6, index 903) is behind b's (last term "
        "7, index 898)"
    )


@pytest.mark.parametrize(
    ("name", "line"), [("stale-commit", 123), ("issue-697", 145), ("issue-695", 81)]
)
@pytest.mark.parametrize("share", [0.3, 0.6, 0.85])
def test_a_trace_may_begin_in_the_middle(
    name: str, line: int, share: float, tmp_path: Path
) -> None:
    """Of a real run with a bug.

    The nodes continue with what they had, messages are in progress, and the bug is found where it
    was.
    """
    header, *events = map(
        json.loads,
        gzip.decompress(Path(f"tests/data/consul/{name}.ndjson.gz").read_bytes()).splitlines(),
    )
    cut = int(line * share)
    last = {event["node"]: event for event in events[:cut] if "term" in event}
    starts = [
        {"event": "start", **{name: last[node][name] for name in ("node", *STATE_FIELDS)}}
        for node in header["nodes"]
    ]
    found = checked([header, *starts, *events[cut:]], tmp_path).invalid_line
    assert found is not None
    assert found.line == line - cut + len(starts)


# --- Whatever a correct cluster does


def delayed(lines: list[str], draw: random.Random) -> list[str]:
    """A trace in which half of all messages are sent later: at any time before they arrive, and
    before their sender restarts.
    """
    events = [json.loads(line) for line in lines[1:]]
    places = [float(i) for i in range(len(events))]
    arrives: dict[str, int] = {}
    restarts: dict[int, int] = {}
    for i, event in reversed(list(enumerate(events))):
        if event["event"] == "start":
            restarts[event["node"]] = i
        elif event["event"] == "receive":
            arrives[json.dumps(event["message"])] = i
        elif event["event"] == "send" and draw.random() < 0.5:
            latest = min(
                arrives.get(json.dumps(event["message"]), i + 100),
                restarts.get(event["node"], len(events)),
            )
            places[i] = draw.uniform(i, latest - 0.01)
    return [lines[0], *(lines[i + 1] for i in sorted(range(len(events)), key=lambda i: places[i]))]


@pytest.mark.parametrize("seed", [0, 1, 5])
def test_the_verdict_does_not_depend_on_when_messages_leave(seed: int, tmp_path: Path) -> None:
    assert not checked(
        delayed(simulated(seed, nodes=3 + 2 * (seed % 2)), random.Random(seed)), tmp_path
    ).invalid_line


# --- Commits that a node hears of in other ways

UNKNOWN = "must not set commit_index to 1"
HEARTBEAT = call("c", [], commit=1)
C_HOLDS = [*REPLICATION, send(TO_C), receive(TO_C, term=1, **X)]


def test_a_heartbeat_commits_only_what_its_receiver_has_acknowledged(tmp_path: Path) -> None:
    commits = [send(HEARTBEAT), receive(HEARTBEAT, term=1, **X, commit_index=1)]
    assert not why([*C_HOLDS, *commits], tmp_path)
    # Node c has the same entry, but from the leader before.
    asks = message("request_vote", "a", "b", 2, **X)
    gets = message("vote_reply", "b", "a", 2, vote_granted=True)
    again = {"term": 2, "voted_for": "a", **X, "commit_index": 1}
    later = call("c", [], commit=1, term=2)
    lines = [
        *C_HOLDS,
        step("a", **again, role="candidate"),
        send(asks),
        receive(asks, term=2, voted_for="a", **X),
        send(gets),
        receive(gets, **again, role="leader"),
        send(later),
    ]
    assert not why([*lines, receive(later, term=2, **X)], tmp_path)
    assert UNKNOWN in why([*lines, receive(later, term=2, **X, commit_index=1)], tmp_path)


def test_a_node_learns_only_of_entries_that_it_holds(tmp_path: Path) -> None:
    commits = step("c", term=1, commit_index=1)
    assert not why([*C_HOLDS, send(HEARTBEAT), commits | X], tmp_path)
    assert UNKNOWN in why([*REPLICATION, send(HEARTBEAT), commits], tmp_path)


def test_a_node_does_not_take_its_own_entry_for_the_committed_one(tmp_path: Path) -> None:
    """Node a has an entry of term 1 where c commits one of term 2."""
    asks = message("request_vote", "c", "b", 2, last_log_index=0, last_log_term=0)
    z = {"last_log_index": 1, "last_log_term": 2}
    leads = {"term": 2, "voted_for": "c", "role": "leader", **z}
    empty = {"prev_log_index": 0, "prev_log_term": 0}
    copies = message("append_entries", "c", "b", 2, **empty, entries=[[2, "z"]], leader_commit=0)
    has = message("append_reply", "b", "c", 2, success=True, match_index=1)
    lines = [
        *ELECTION,
        step("a", **LEADS, **X, entries=[[1, "x"]]),
        step("c", term=1),
        step("c", term=2, voted_for="c", role="candidate"),
        send(asks),
        receive(asks, term=2, voted_for="c"),
        send(C_GETS),
        receive(C_GETS, **leads, entries=[[2, "z"]]),
        send(copies),
        receive(copies, term=2, voted_for="c", **z),
        send(has),
        receive(has, **leads, commit_index=1),
        send(copies | {"leader_commit": 1}),
    ]
    assert not why([*lines, step("b", term=2, voted_for="c", **z, commit_index=1)], tmp_path)
    assert UNKNOWN in why([*lines, step("a", term=2, **X, commit_index=1)], tmp_path)


def test_a_stored_commit_index_survives_every_torn_write(tmp_path: Path) -> None:
    """The crash leaves a vote, or the first entry of two."""
    tells, more = call("b", [], commit=1, prev=1), call("b", [[1, "y"], [1, "z"]], commit=1, prev=1)
    knows = [*REPLICATION, send(tells), receive(tells, **FOLLOWS, **X, commit_index=1)]
    assert not why([*knows, start("b", term=2, voted_for="b", **X, commit_index=1)], tmp_path)
    three = {"last_log_index": 3, "last_log_term": 1, "commit_index": 1}
    appends = step("a", **LEADS, **three, entries=[[1, "y"], [1, "z"]])
    torn = start("b", **FOLLOWS, **three | {"last_log_index": 2})
    assert not why([*knows, appends, send(more), torn], tmp_path)
