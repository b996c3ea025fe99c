"""Traces of other Rafts: each is valid, or invalid at its line for its reason."""

from pathlib import Path

import pytest

from ionian.model_check.traces.validate import check_trace

DATA = Path(__file__).parents[2] / "data"

INVALID = {
    "consul/stale-commit": (
        123,
        "a must not set commit_index to 7: this append_entries has leader_commit 7",
    ),
    "consul/issue-695": (81, "b must not append an entry of its own: it is a follower"),
    "consul/issue-697": (145, "a must delete entries 28 to 46: its entry 27 is of term 1"),
    "consul/stale-entries-sent": (
        529,
        'd must not send [1, "0:never-committed0"] as entry 7: '
        "e's install_snapshot has replaced it",
    ),
    "recorded/hashicorp-raft/refused-torn-call-of-a-deposed-leader": (
        416,
        "d's append_entries of term 1 to e has entries 7 to 25 from d's log of term 1",
    ),
    "wild/consensual": (265, "a must not commit entry 2 yet: the entry is of term 7"),
    "recorded/other-rafts/liferaft-commits-an-entry-that-conflicts": (
        167,
        "b must reject this append_entries: its prev_log_term is 2",
    ),
    "wild/liferaft": (6, "c's request_vote to a has last_log_term 1"),
    "recorded/other-rafts/pyraftlog-commits-beyond-what-the-call-vouches-for": (
        270,
        "c must not set commit_index to 4: this append_entries has leader_commit 4",
    ),
    "wild/pyraftlog": (96, "c must not commit entry 1: it is known to be on only 1 of 3 nodes (c)"),
    "recorded/other-rafts/small/candidate-of-no-vote": (
        9,
        "b must not be candidate of term 2 with voted_for c",
    ),
    "recorded/other-rafts/small/commit-not-clamped": (
        21,
        "a must not set commit_index to 1: this append_entries has leader_commit 1",
    ),
    "recorded/other-rafts/small/log-cut-where-it-agreed": (
        15,
        "b must not delete entry 1: this append_entries does not conflict with it",
    ),
    "recorded/other-rafts/small/term-goes-back": (12, "b's term must not fall from 2 to 1"),
    "wild/raft-rs": (59, "a must not send entry 5: its log ends at entry 3"),
    "wild/zmq-raft": (
        262,
        "b must not delete entry 4: this append_entries does not conflict with it",
    ),
    "wild/pysyncobj-0.3.11-commit-index-falls": (
        298,
        "b's commit_index must not fall from 96 to 94",
    ),
    "wild/pysyncobj-0.3.11-commits-earlier-terms": (
        141,
        "c must not commit entry 5 yet: the entry is of term 2",
    ),
    "wild/pysyncobj-0.3.14-restart-forgets-term-and-vote": (
        518,
        "a comes up with term 0, but its disk held term 7",
    ),
    "wild/pysyncobj": (
        73,
        "c must not delete entries 10 to 14: this append_entries does not conflict",
    ),
}
"""For each faulty trace its invalid line, and how the reason begins. All others are valid."""


def _name(path: Path) -> str:
    return path.relative_to(DATA).as_posix().partition(".ndjson")[0]


PATHS = sorted(
    p for p in DATA.rglob("*.ndjson*") if _name(p) in INVALID or _name(p).startswith("recorded/")
)


def test_no_faulty_trace_is_missing() -> None:
    assert INVALID.keys() <= set(map(_name, PATHS))


@pytest.mark.parametrize("path", PATHS, ids=_name)
def test_each_trace_has_its_verdict(path: Path) -> None:
    line, why = INVALID.get(_name(path), (None, ""))
    found = check_trace(path).invalid_line
    assert (found and found.line) == line
    assert found is None or found.reason.why.startswith(why)
