"""The traces of mutants of `impl/raft` are rejected by the expected step of the spec."""

import json
import os
import subprocess
import sys
from dataclasses import dataclass
from pathlib import Path

import pytest

from tests.conformance.mutants.catalogue import MUTANTS, REPOSITORY, write_mutant

pytestmark = pytest.mark.inside


@dataclass(frozen=True)
class Shows:
    """In which run a bug shows: a short or a long one, and its seed; by which step it is refused,
    at which kind of line.
    """

    seed: int
    action: str
    event: str
    long: bool = False


SHOWN = {
    "a node votes twice in one term": Shows(3, "handle_request_vote", "receive"),
    "a node votes for a candidate whose log is behind": Shows(16, "handle_request_vote", "receive"),
    "a node votes in an election of an earlier term": Shows(
        10, "handle_request_vote", "receive", long=True
    ),
    "VoteReply leaves before the vote is on disk": Shows(0, "handle_request_vote", "send"),
    "RequestVote leaves before the candidate's own vote is on disk": Shows(0, "timeout", "send"),
    "a candidate leads with one vote too few": Shows(0, "become_leader", "step"),
    "a restart forgets the vote": Shows(0, "restart", "start"),
    "a pre-vote request raises the receiver's term": Shows(1, "adopt_term", "step"),
    "a pre-candidate raises its own term": Shows(1, "adopt_term", "step"),
    "an election after a transfer does not raise the term": Shows(2, "timeout", "step", long=True),
    "AppendEntries of an earlier term is accepted": Shows(
        6, "handle_append_entries", "receive", long=True
    ),
    "a new term keeps the old vote": Shows(0, "handle_request_vote", "receive"),
    "the search for a conflict stops one entry early": Shows(
        34, "handle_append_entries", "receive"
    ),
    "a conflict does not truncate the log": Shows(34, "handle_append_entries", "receive"),
    "an old AppendEntries truncates the log": Shows(2, "handle_append_entries", "receive"),
    "AppendReply leaves before the entries are on disk": Shows(0, "handle_append_entries", "send"),
    "AppendReply acknowledges one entry too many": Shows(0, "handle_append_entries", "send"),
    "a leader commits an entry of an earlier term by counting its copies": Shows(
        13, "advance_commit", "receive"
    ),
    "a leader commits with one copy too few": Shows(0, "advance_commit", "receive"),
    "a leader counts its own copy before it is on disk": Shows(50, "lose_unwritten", "start"),
    "a follower commits entries that AppendEntries did not cover": Shows(
        2, "handle_append_entries", "receive"
    ),
    "compaction drops one entry too many": Shows(94, "restart", "start", long=True),
    "half of the nodes count as a majority": Shows(0, "become_leader", "receive"),
    "the match indices are sorted the wrong way round": Shows(0, "advance_commit", "receive"),
    "the commit index can decrease": Shows(3, "handle_append_entries", "receive"),
    "pre-votes count as votes": Shows(35, "become_leader", "receive"),
    "a granted vote is not remembered": Shows(0, "handle_request_vote", "send"),
    "a candidate does not step down for the leader of its term": Shows(
        11, "handle_append_entries", "receive"
    ),
    "a node keeps its role in a later term": Shows(14, "become_leader", "receive"),
    "AppendReply acknowledges the whole log": Shows(
        2, "handle_append_entries", "receive", long=True
    ),
    "a follower skips the first new entry": Shows(6, "handle_append_entries", "receive"),
    "new entries get the previous term": Shows(0, "client_request", "receive"),
    "a heartbeat carries the wrong prev_log_term": Shows(14, "append_entries", "send"),
}
RARE = "takes a rarer run: a trace of it is in test_invalid_lines.py"
KNOWS_LESS = (
    "harmless: a leader that knows less sends again what the follower has, and commits later"
)
NOT_SHOWN = {
    "an old AppendReply lowers match_index": KNOWS_LESS,
    "probing a follower resets its match_index": KNOWS_LESS,
    "a vote is not saved if the term stays the same": (
        "hands out Readys without end; nothing in them is wrong"
    ),
    "entries are applied before they are committed": "a trace does not show what is applied",
    "a leader answers a read without confirming its leadership": "a trace does not show reads",
    "a new leader answers reads before its first entry is committed": "a trace does not show reads",
    "a read joins a heartbeat round that was already sent": "a trace does not show reads",
    "one follower is enough to confirm a read": "a trace does not show reads",
    "entries are applied twice": "a trace does not show what is applied",
    "the entries of a restored snapshot are applied again": "a trace does not show what is applied",
    "the election timer is not reset": "costs progress, not safety",
    "probing a follower never reaches the matching entry": "costs progress, not safety",
    "logs are compared by length before last term": (
        "takes a voter whose log is shorter and of a later term: rarer than these runs"
    ),
    "a candidate counts a vote of an earlier term": RARE,
    "AppendReply of an earlier term is accepted": RARE,
    "a follower does not check prev_log_term": RARE,
    "an old snapshot replaces a newer state": RARE,
    "a snapshot replaces a longer log": RARE,
    "a restored snapshot loses its last term": (
        "`ready` refuses such a storage first: a trace of it is in test_invalid_lines.py"
    ),
    "a finished write counts for entries that replaced it": (
        "needs a leader whose own entries are replaced while it writes them, and that crashes then"
    ),
}
"""What `ionian refine impl raft` finds and these few runs do not."""


def _first_invalid_line(name: str, folder: Path) -> dict[str, object]:
    mutant, shows = next(m for m in MUTANTS if m.name == name), SHOWN[name]
    write_mutant(mutant, folder)
    command = [
        sys.executable,
        "-m",
        "tests.model_check.traces.ionian.ionian_mutant",
        str(mutant.nodes),
        str(int(shows.long)),
        str(shows.seed),
    ]
    # The folder comes first, so its `impl` is the one that is run.
    environment = os.environ | {"PYTHONPATH": f"{folder}{os.pathsep}{REPOSITORY}"}
    done = subprocess.run(
        command,
        cwd=folder,
        env=environment,
        capture_output=True,
        text=True,
        timeout=120,
        check=True,
    )
    found: dict[str, object] = json.loads(done.stdout)
    return found


def test_all_bugs_of_the_core_are_covered() -> None:
    assert {m.name for m in MUTANTS if m.package == "raft"} == SHOWN.keys() | NOT_SHOWN.keys()


@pytest.mark.long
@pytest.mark.parametrize("name", SHOWN)
def test_an_injected_bug_is_refused_where_it_shows(name: str, tmp_path: Path) -> None:
    found = _first_invalid_line(name, tmp_path)
    assert found["verdict"] == "invalid", (
        "if the simulator has changed, ionian_mutant.py finds another seed"
    )
    assert (found["action"], found["text"]["event"]) == (SHOWN[name].action, SHOWN[name].event)
