"""Safe behaviours of MicroRaft and hashicorp/raft are valid.

Each is paired with the bug that resembles it.
"""

from itertools import product
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.model_check.shared.inputs.input_lines import InputError
from ionian.model_check.traces.ionian.lines import Header
from ionian.model_check.traces.ionian.members import Members
from tests.model_check.traces.ionian.ionian_traces import (
    ASKED,
    ELECTION,
    HEADER,
    LEADS,
    REPLICATION,
    STARTS,
    VOTED,
    Line,
    call,
    checked,
    message,
    receive,
    send,
    step,
    stored,
)

ONE, TWO = ({"last_log_index": last, "last_log_term": 1} for last in (1, 2))
FOLLOWS = {"term": 1, "voted_for": "a"}

BEAT = call("b", [], commit=1, prev=1)
B_HAS_COMMITTED = [
    HEADER,
    *REPLICATION,
    send(BEAT),
    receive(BEAT, **FOLLOWS, **ONE, commit_index=1),
]
SNAPSHOT = message("install_snapshot", "b", "c", 1, last_included_index=1, last_included_term=1)

BOTH = call("b", [1, 1])
SENDS_TWO = [
    HEADER | {"appends": "partial"},
    *ELECTION,
    step("a", **LEADS, **TWO, entries=[1, 1]),
    send(BOTH),
]
STORES_ONE = [*SENDS_TWO, receive(BOTH, **FOLLOWS, **ONE)]

LATER = HEADER | {"own_vote": "later"}
CAMPAIGNS = [*STARTS, step("a", term=1, role="candidate")]
GETS_A_VOTE = [*CAMPAIGNS, send(ASKED), receive(ASKED, **FOLLOWS), send(VOTED)]

ASKS_C, C_VOTES = ASKED | {"to": "c"}, VOTED | {"from": "c"}
ALL_VOTE = [
    *ELECTION[:-1],
    receive(VOTED, **FOLLOWS, role="candidate"),
    send(ASKS_C),
    receive(ASKS_C, **FOLLOWS),
    send(C_VOTES),
    receive(C_VOTES, **LEADS),
]
FOUR = HEADER | {"nodes": list("abcd")}
TWO_COMMIT = [*ALL_VOTE, *REPLICATION[len(ELECTION) :]]

OLDER = SNAPSHOT | {"from": "a", "to": "b"}
ALL = call("b", [], commit=2, prev=2)
B_HAS_A_SNAPSHOT = [
    *SENDS_TWO,
    receive(BOTH, **FOLLOWS, **TWO),
    send(stored("b", 2)),
    receive(stored("b", 2), **LEADS, **TWO, commit_index=2),
    send(ALL),
    receive(ALL, **FOLLOWS, **TWO, commit_index=2, snapshot_index=2),
    send(OLDER),
]

VALID = {
    "a follower sends a snapshot": [
        *B_HAS_COMMITTED,
        send(SNAPSHOT),
        receive(SNAPSHOT, term=1, **ONE, commit_index=1, snapshot_index=1),
    ],
    "a follower stores the first entry only": [*STORES_ONE, send(stored("b", 1))],
    "a candidate votes for itself later": [LATER, *GETS_A_VOTE, receive(VOTED, **LEADS)],
    "a candidate is no voter": [
        HEADER | {"voters": ["b"]},
        *GETS_A_VOTE,
        receive(VOTED, term=1, role="leader"),
    ],
    "two of four commit": [FOUR | {"commit_quorum": 2}, *TWO_COMMIT],
    "an older snapshot is ignored": [
        *B_HAS_A_SNAPSHOT,
        receive(OLDER, **FOLLOWS, **TWO, commit_index=2, snapshot_index=2),
    ],
}
INVALID = {
    "b must not send a snapshot up to entry 1: its commit_index is 0": [
        HEADER,
        *REPLICATION,
        send(SNAPSHOT),
    ],
    "b must not send this install_snapshot of term 2": [
        *B_HAS_COMMITTED,
        send(SNAPSHOT | {"term": 2}),
    ],
    "has match_index 2; it must have match_index 1": [*STORES_ONE, send(stored("b", 2))],
    "b's last_log_index must be 2 in this line, not 1": [HEADER, *STORES_ONE[1:]],
    "b must not delete entry 2": [
        *SENDS_TWO,
        receive(BOTH, **FOLLOWS, **TWO),
        receive(BOTH, **FOLLOWS, **ONE),
    ],
    'put "own_vote": "later" into the header': [HEADER, *CAMPAIGNS],
    "it has the votes of only 1 of 3 nodes (b)": [
        LATER,
        *GETS_A_VOTE,
        receive(VOTED, term=1, role="leader"),
    ],
    "only 2 of 4 nodes (a and b), and a majority is 3": [FOUR, *TWO_COMMIT],
    "on only 2 of 4 nodes, and with commit_quorum 3 it needs 3": [
        FOUR | {"commit_quorum": 3},
        *TWO_COMMIT,
    ],
    "the votes of only 3 of 4 nodes, and with commit_quorum 1 it needs 4": [
        FOUR | {"commit_quorum": 1},
        *ALL_VOTE,
    ],
    "b must not install this snapshot": [
        *B_HAS_A_SNAPSHOT,
        receive(OLDER, **FOLLOWS, **TWO, commit_index=2, snapshot_index=1),
    ],
    "b must clear voted_for in term 2": [
        HEADER,
        *ELECTION,
        step("c", term=2, voted_for="c", role="candidate"),
        step("b", term=2, voted_for="a"),
    ],
    "a has no line before this one": [HEADER, STARTS[1], receive(ASKED, **FOLLOWS)],
}


@pytest.mark.parametrize("habit", VALID)
def test_a_safe_habit_is_valid(habit: str, tmp_path: Path) -> None:
    assert checked(VALID[habit], tmp_path).verdict == "valid"
    assert (
        run(
            [
                "trace",
                "validate",
                str(tmp_path / "trace.ndjson"),
                "--html",
                str(tmp_path / "run.html"),
            ]
        )
        == 0
    )


@pytest.mark.parametrize("why", INVALID)
def test_the_bug_is_invalid_at_its_line(why: str, tmp_path: Path) -> None:
    found = checked(INVALID[why], tmp_path).invalid_line
    assert found is not None
    assert why in found.reason.why
    assert found.line == len(INVALID[why])


def test_an_election_shares_a_node_with_every_election_and_every_commit() -> None:
    for nodes in range(1, 8):
        for quorum in range(1, nodes + 1):
            members = Members(Header(tuple(range(nodes)), False, commit_quorum=quorum))
            elect, commit = (members.quorums(members.first, commits) for commits in (False, True))
            assert elect
            assert all(a & b for a, b in product(elect, elect + commit))


@pytest.mark.parametrize(
    ("quorum", "lines", "error"),
    [
        (0, STARTS, "between 1 and the number of voters, 3; got 0"),
        (4, STARTS, "between 1 and the number of voters, 3; got 4"),
        (
            2,
            [*ELECTION, step("a", **LEADS, **ONE, entries=[[1, {"voters": ["a", "b"]}]])],
            'remove "commit_quorum"',
        ),
    ],
)
def test_a_commit_quorum_must_fit_the_voters(
    quorum: int, lines: list[Line], error: str, tmp_path: Path
) -> None:
    with pytest.raises(InputError, match=error):
        checked([HEADER | {"commit_quorum": quorum}, *lines], tmp_path)
