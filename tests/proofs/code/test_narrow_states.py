"""A pre-state is built, and not reached. Code whose real states it lacks is never proved."""

import pytest

from tests.conformance.refactor_check.repositories import Repository
from tests.proofs.code.editing import Edit, doubts_for_any_size, edited, refute_calls
from tests.tiers import long_except

pytestmark = [pytest.mark.inside, pytest.mark.slow]
POST_INIT = "    def __post_init__(self) -> None:\n"
HIDDEN = f"    weight = 1\n{POST_INIT}        object.__setattr__(self, 'weight', 2)\n"
TICKS = "        self.election_elapsed += 1\n"
FORGETS_THE_VOTE = "        if self.config.weight == 2:\n            self.voted_for = None\n"
JITTER = "    jitter: float = field(default=0.0, metadata={'is_share': True})\n"


def with_hidden_attribute(module, cls):
    return module, f", slots=True)\nclass {cls}:\n", f")\nclass {cls}:\n{HIDDEN}"


CASES = {
    "an attribute of a Config": (  # the proof must see the derived value, not that of the class
        "raft --call tick",
        [("raft/config", POST_INIT, HIDDEN), ("raft/core", TICKS, FORGETS_THE_VOTE + TICKS)],
        "REFUTED",
    ),
    "an attribute of a message": (
        "paxos --call Accept",
        [with_hidden_attribute("paxos/messages", "Accepted")],
        "Accepted.weight is set, but not declared",
    ),
    "an attribute of a state": (
        "paxos --call Accept",
        [with_hidden_attribute("paxos/acceptor", "AcceptorState")],
        "outside its shape",
    ),
    "an option that the constructor replaces only far below its range": (
        "paxos --call config",
        [
            (
                "paxos/config",
                POST_INIT,
                f"{POST_INIT}        if self.retry_ticks < -5:\n"
                "            object.__setattr__(self, 'retry_ticks', 1)\n",
            )
        ],
        "neither proved nor excluded",
    ),
    "a drift above 1": (
        "raft --call config",
        [("raft/config", "0 <= self.max_drift < 1", "0 <= self.max_drift < 100")],
        "neither proved nor excluded",
    ),
    "another share in place of the drift": (
        "raft --call tick",
        [
            ("raft/config", POST_INIT, JITTER + POST_INIT),
            ("raft/lease", "+ config.max_drift", "+ config.jitter"),
        ],
        "lease",
    ),
}


@pytest.mark.parametrize("case", long_except(["an attribute of a message"], CASES))
def test_code_beyond_the_pre_states_is_not_proved(case, tmp_path):
    words, edits, reason = CASES[case]
    copy = Repository(tmp_path / "copy")
    for module, old, new in edits:
        copy.edit(f"impl/{module}.py", old, new)
    found = copy.ionian(f"prove impl {words} --nodes 1 --workers 1")
    assert "PROVED" not in found.text
    assert reason in found.text


def test_a_superseded_snapshot_may_be_a_placeholder():
    old = "        if log.snapshot is snapshot:\n"
    new = "        if snapshot is not None and snapshot.last_index == 0:\n"
    with edited(Edit("raft.core", old, f"{new}            self.voted_for = None\n{old}")):
        assert refute_calls("raft", "advance, not leading", nodes=2).refuted


def test_a_new_field_holds_only_a_real_snapshot(tmp_path):
    copy, union = Repository(tmp_path / "copy"), "\n\nMessage = ("
    copy.edit("impl/raft/messages.py", union, f"    base: Snapshot = Snapshot(1, 1, b'')\n{union}")
    found = copy.ionian("prove impl raft --call transfer_leadership --nodes 2 --workers 1")
    assert "A snapshot has the state" in found.text


def test_the_summary_of_store_takes_only_the_entries_of_its_contract():
    uneven = "Entries(max(first, after_snapshot), [], page.commands)"
    with edited(Edit("raft.log", "entries_from(page, after_snapshot)", uneven)):
        assert any("a term for each" in d.reason for d in doubts_for_any_size("raft", "start"))


@pytest.mark.parametrize("command", ["prove", "refine"])
def test_code_that_exits_on_import_does_not_pass(command, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit("impl/paxos/learner.py", "class Learner(", "exit()\nclass Learner(")
    found = copy.ionian(f"{command} impl paxos")
    assert found.status == 2
    assert "impl/paxos/learner.py:" in found.errors
