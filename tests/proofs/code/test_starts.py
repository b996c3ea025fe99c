"""The proof covers each Config that can be made, and each way in which a node can start."""

import shutil

import pytest

from ionian.checks.code_proofs import compare_with_runs, subject_of
from ionian.proofs.code.real_runs import paxos
from tests.conformance.refactor_check.repositories import ROOT, Repository
from tests.proofs.code.generated.edited_code import Code
from tests.proofs.code.generated.proof_rewrites import persist_a_flag

pytestmark = [pytest.mark.inside, pytest.mark.slow]
CONFIG, PROPOSER = "impl/paxos/config.py", "impl/paxos/proposer.py"
UNSAFE_SIZES = "if q1 + q2 <= n:"


@pytest.mark.parametrize("checked", ["n != 2", "len(self.proposers) + len(self.learners) != 1"])
def test_a_role_may_have_few_nodes(checked, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(CONFIG, UNSAFE_SIZES, f"if q1 + q2 <= n and {checked}:")
    found = copy.ionian("prove impl paxos --call config --workers 1")
    assert "REFUTED" in found.text or "INCONCLUSIVE" in found.text


@pytest.mark.long
def test_an_option_outside_the_scope_hides_no_unsafe_sizes(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(CONFIG, UNSAFE_SIZES, "if q1 + q2 <= n and len(self.proposers) > 1:")
    option = "pause: int = field(default=1, metadata={'least': 1})"
    copy.edit(CONFIG, "is_quorum: QuorumSystem =", f"{option}\n    is_quorum: QuorumSystem =")
    found = copy.ionian("refine impl paxos --against HEAD --seeds 1 --nodes 1 --workers 1")
    assert found.status == 3
    assert "obligations are open" in found.text


@pytest.mark.parametrize(
    ("before", "expected"),
    [
        ('for name in ("proposers"', "PARTLY PROVED"),
        ("if self.phase_1_quorum is not", "REFUTED"),
    ],
)
def test_a_config_may_correct_an_option_before_it_uses_it(before, expected, tmp_path):
    copy = Repository(tmp_path / "copy")
    option = "margin: int = field(default=1, metadata={'least': 1})"
    copy.edit(CONFIG, "is_quorum: QuorumSystem =", f"{option}\n    is_quorum: QuorumSystem =")
    used = "at_least(len(self.acceptors) // 2 + self.margin, self.acceptors)"
    copy.edit(CONFIG, "first = second = system", f"first, second = system, {used}")
    correction = "object.__setattr__(self, 'margin', max(1, self.margin))"
    copy.edit(CONFIG, before, f"{correction}\n        {before}")
    assert expected in copy.ionian("prove impl paxos --call config --call learner --workers 1").text


@pytest.mark.long
@pytest.mark.parametrize("voters", [1, 2])
def test_raft_may_have_few_voters(voters, tmp_path):
    copy, check = Repository(tmp_path / "copy"), "elif self.id not in self.voters"
    copy.edit("impl/raft/config.py", check, f"{check} and len(self.voters) != {voters}")
    found = copy.ionian("prove impl raft --call config --workers 1")
    assert "neither proved nor excluded" in found.text


SOME_KEYS = """self._stats = {"asks": 0}
        if config.retry_ticks < 1000:
            self._stats["ticks"] = 0"""
SOME_ZEROS = """if config.retry_ticks < 1000:
            stats = _Stats(0)
        else:
            stats = _Stats(-1)
        self._stats = stats"""


@pytest.mark.parametrize(
    ("made", "fact", "holds"),
    [
        (SOME_KEYS, "'asks' in self._stats", True),
        (SOME_KEYS, "'ticks' in self._stats", False),
        (SOME_ZEROS, "self._stats.asks < 1000", False),
    ],
    ids=["a key of all nodes", "a key of some nodes", "a counter of some nodes"],
)
def test_joins_in_a_constructor_do_not_narrow_a_shape(made, fact, holds, tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(PROPOSER, "class Phase", "@dataclass\nclass _Stats:\n    asks: int\nclass Phase")
    copy.edit(PROPOSER, "self._wait = 0", f"self._wait = 0\n        {made}")
    copy.edit(PROPOSER, "self._wait -= 1", f"self._wait -= 1; assert {fact}")
    found = copy.ionian("prove impl paxos --call tick --nodes 1 --workers 1")
    assert ("PARTLY PROVED" in found.text) == holds
    assert holds or "assert" in found.text


NEW_PROPOSER = '''@PROPOSER.clause()
def new_proposer_has_not_proposed(w):
    """A new proposer has proposed nothing."""
    is_new, is_own = w.machine._is_new, lambda m: w.names.belongs_to(w.me, m.ballot)
    yield w.spec.each("accepts", lambda m: implies(is_new, not_(is_own(m))))


# --- Learner'''


def test_an_empty_disk_does_not_show_that_a_node_has_sent_nothing(tmp_path):
    copy = Repository(tmp_path / "copy")
    shutil.copytree(ROOT / "proofs", copy.folder / "proofs")
    copy.edit(PROPOSER, "state or ProposerState()", "state or ProposerState(1)")
    copy.edit(PROPOSER, "self._wait = 0", "self._wait = 0; self._is_new = state is None")
    copy.edit("proofs/code/paxos/fields.py", '"_refusals":', '"_is_new": FLAG, "_refusals":')
    copy.edit("proofs/code/paxos/invariant.py", "# --- Learner", NEW_PROPOSER)
    found = copy.ionian("prove impl paxos --call restart --workers 1")
    assert found.status == 1
    assert "A new proposer has proposed nothing" in found.text


def test_a_restart_may_change_an_option_that_a_clause_reads(tmp_path):
    copy, code = Repository(tmp_path / "copy"), Code("another option after a restart", steps=1)
    shutil.copytree(ROOT / "proofs", copy.folder / "proofs")
    persist_a_flag(code, None)
    for file, text in code.files.items():
        (copy.folder / file).write_text(text)
    found = copy.ionian("prove impl paxos --call restart --workers 1")
    assert "an acceptor that has voted has the flag" in found.text


@pytest.mark.long
def test_the_first_state_may_depend_on_an_option(tmp_path):
    copy = Repository(tmp_path / "copy")
    copy.edit(PROPOSER, "or ProposerState()", "or ProposerState(config.retry_ticks)")
    assert "PARTLY PROVED" in copy.ionian("prove impl paxos --call restart --workers 1").text


def test_an_option_may_be_keyword_only(tmp_path):
    copy, option = Repository(tmp_path / "copy"), "x: bool = field(default=False, kw_only=True)"
    copy.edit(CONFIG, "retry_ticks: int =", f"{option}\n    retry_ticks: int =")
    assert "PARTLY PROVED" in copy.ionian("prove impl paxos --call config --workers 1").text


def test_a_cluster_that_config_refuses_is_no_real_run(monkeypatch):
    made, run = [], paxos._Cluster.run
    accepts = paxos._accepts
    monkeypatch.setattr(paxos, "_accepts", lambda drawn: drawn["learners"] and accepts(drawn))
    monkeypatch.setattr(paxos._Cluster, "run", lambda self: made.append(self) or run(self))
    assert compare_with_runs(subject_of("paxos", 0)).runs == len(made) == paxos.Runs.count
