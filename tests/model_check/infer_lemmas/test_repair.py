"""`prove --suggest` repairs an inherited proof, and only the ordinary prover says that it has."""

import os
import re
import shlex
import shutil
import subprocess
import sys
from dataclasses import replace
from pathlib import Path

import pytest

from ionian.cli.main import run
from ionian.folders import folder_of
from ionian.model_check.infer_lemmas import refuting, repairing
from ionian.model_check.infer_lemmas.repair import sieve
from ionian.model_check.infer_lemmas.repair.search import Search
from ionian.model_check.infer_lemmas.repair.sieve import Sieve
from ionian.model_check.prove.proof import prove
from ionian.model_check.prove.proof_obligations.selection import Selection
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.shipped_proofs.repairs import inherited_by
from ionian.shipped_proofs.spare_lemmas import multi_paxos, raft
from tests.ordinary_edits import answers

pytestmark = pytest.mark.slow

FOLDERS = (Path(__file__).parent / "edits", answers.FOLDER / "extensions")
PATIENT = 3_000  # seconds of the clock, on a busy machine
REMEMBERS = "paxos_leader_remembers"
WITHOUT_MEMORY = ("        self.used |= {b}\n", "")


def long(*values):
    return pytest.param(*values, marks=pytest.mark.long, id=values[0])


@pytest.fixture
def edit(tmp_path, monkeypatch):
    """Write an edit to `edit.py`, perhaps with a change."""
    monkeypatch.chdir(tmp_path)
    monkeypatch.setenv("COLUMNS", "80")

    def write(name, old="", new=""):
        file = next(file for folder in FOLDERS for file in folder.glob(f"{name}.py"))
        text = file.read_text(encoding="utf-8")
        assert old in text
        Path("edit.py").write_text(text.replace(old, new), encoding="utf-8")

    return write


@pytest.fixture
def ionian(capsys):
    def command(words):
        status = run([*shlex.split(words), "--workers", "1"])
        return status, capsys.readouterr().out

    return command


@pytest.fixture
def without_search_for_a_run(monkeypatch):
    """The edit is correct, and that search takes seconds."""
    monkeypatch.setattr(repairing, "refute_edit", lambda *_: None)


def repaired(seconds=PATIENT):
    return repairing.repair(find_protocol("edit.py"), inherited_by("edit.py"), max_seconds=seconds)


def printed_text(report):
    """The lines between the instruction and the prover's report."""
    return re.search(r":\n\n(.*?\n)\n(?!from |class |\s)", report, re.DOTALL)[1]


def paste(report, file="edit.py"):
    with Path(file).open("a", encoding="utf-8") as opened:
        opened.write(f"\n\n{printed_text(report)}")


def advised(report):
    return re.search(r"^next, .*?: ionian (.*)", report.replace("\\\n", ""), re.MULTILINE)[1]


@pytest.mark.parametrize("name", [long(REMEMBERS), long("raft_notice_of_commit")])
def test_the_reports_lead_from_a_lost_proof_to_a_passing_check(name, edit, ionian):
    edit(name)
    status, lost = ionian("check edit.py")
    assert (status, advised(lost)) == (3, "prove edit.py:Edit --suggest")
    status, report = ionian(f"{advised(lost)} --max-time {PATIENT}")
    assert status == 0
    paste(report)
    assert ionian(advised(report))[0] == 0
    assert Path("edit.hints.json").exists()
    assert ionian("check edit.py")[0] == 0


def test_the_printed_text_is_a_proof(edit, ionian):
    edit(REMEMBERS)
    status, report = ionian(f"prove edit.py --suggest --max-time {PATIENT}")
    assert (status, printed_text(report)) == (
        0,
        "from ionian import lemma\n"
        "from ionian.proofs.paxos.proof import PaxosProof\n\n\n"
        "class EditProof(Edit, PaxosProof):\n"
        "    @lemma\n"
        "    def accept_ballot_in_used(self) -> bool:\n"
        '        """Each `Accept`\'s `ballot` is in `used`."""\n'
        "        return all(m.ballot in self.used for m in self.accepts)\n",
    )
    paste(report)
    assert ionian("prove edit.py")[0] == 0
    assert "The proof needs no further lemma." in ionian("prove edit.py --suggest")[1]


@pytest.mark.parametrize(
    ("name", "shows"),
    [
        ("paxos_vote_is_own_bound", "def votes_bind("),
        long("paxos_collects_promises", "def promises_report_the_highest_for_heard("),
        long("paxos_repeats_decision", "As inherited, unless `decides` has a matching `Decide`."),
        long("multi_active_leader", "def promises_cover_all_slots("),
        ("paxos_promise_ceiling", "not self.below(self.ceiling[a], self.max_bal[a])"),
        long("multi_paxos_handover", "or (self.is_unused(b, m.slot) and b in self.retired)"),
        long("raft_own_append", "self.leader_log[self.current_term[n]] = self.log[n]"),
        long("raft_term_start", "if self.inherited[n] < i"),
    ],
)
def test_each_kind_of_repair(name, shows, edit):
    edit(name)
    found = repaired()
    assert (found.verdict, shows in found.patch.text) == ("proved", True)


@pytest.mark.parametrize(
    ("name", "old", "new"),
    [
        (REMEMBERS, *WITHOUT_MEMORY),
        long("paxos_collects_promises", "best.ballot < vote.ballot", "vote.ballot < best.ballot"),
        long("paxos_repeats_decision", "self.chosen_in(b, v)", "Accept(b, v) in self.accepts"),
        long("raft_notice_of_commit", "self.commit_index[n])}", "self.log[n].last)}"),
    ],
)
def test_an_unsafe_edit_is_never_proved(name, old, new, edit):
    edit(name, old, new)
    found = repaired()
    assert (found.proof, found.verdict in ("violated", "not_proved")) == (None, True)


@pytest.mark.usefixtures("without_search_for_a_run")
def test_a_search_that_sees_no_counterexample_proves_nothing(edit, monkeypatch):
    monkeypatch.setattr(Sieve, "counterexample", lambda *_: None)
    edit(REMEMBERS)
    found = repaired()
    assert found.verdict == "not_proved"
    assert [each.obligation.label for each in found.left] == ["phase_2a/one_proposal_per_ballot"]


def test_another_lemma_is_chosen_if_z3_does_not_finish(edit, monkeypatch):
    real = repairing.first_open

    def undecided_at_one_lemma(task, queue, *others):
        hard = (each for each in queue if each.lemma == "accept_ballot_in_used")
        return next((Discharge(each, "unknown") for each in hard), None) or real(
            task, queue, *others
        )

    monkeypatch.setattr(repairing, "first_open", undecided_at_one_lemma)
    edit(REMEMBERS)
    found = repaired()
    assert (found.verdict, "accept_ballot_in_used" in found.patch.text) == ("proved", False)


@pytest.mark.long
def test_an_order_that_no_small_cluster_needs_is_added(edit):
    edit("paxos_brief_promise")
    found = repaired()
    assert found.verdict == "proved"
    assert "m.voted_in is not None and m2.ballot <= m.voted_in" in found.patch.text
    assert "m.voted_in < m.ballot" in found.patch.text


@pytest.mark.usefixtures("without_search_for_a_run")
def test_a_failure_names_what_is_left_and_what_has_helped(edit, ionian, monkeypatch):
    real = Search._choose

    def with_one_goal_stuck(search):
        choice = real(search)
        return replace(choice, stuck=tuple(search.open)) if choice.guesses else choice

    monkeypatch.setattr(Search, "_choose", with_one_goal_stuck)
    monkeypatch.setattr("ionian.model_check.infer_lemmas.repair.search._MAX_WEAKENINGS", 0)
    monkeypatch.setattr("ionian.cli.proofs.suggest.is_too_large", lambda _: True)
    edit(REMEMBERS)
    status, report = ionian("prove edit.py --suggest")
    assert (status, "accept_ballot_in_used" in printed_text(report)) == (3, True)
    assert "open: phase_2a does not preserve one_proposal_per_ballot\n" in report
    assert "NOT PROVED  not repaired" in report


def test_an_added_invariant_that_stays_open_is_not_called_proved(edit):
    added = "    @invariant\n    def few(self) -> bool:\n        return len(Ballot) < 9\n\n"
    edit(REMEMBERS, "    @action\n", f"{added}    @action\n")
    Path("edit.py").write_text(f"from ionian import invariant\n{Path('edit.py').read_text()}")
    found = repaired()
    assert (found.verdict, found.unproved, found.proof.verdict) == (
        "not_proved",
        ("few",),
        "proved",
    )


def test_the_time_limit_ends_a_repair(edit):
    edit(REMEMBERS)
    found = repaired(seconds=0)
    assert (found.verdict, found.is_cut_short) == ("not_proved", True)


@pytest.mark.usefixtures("without_search_for_a_run")
def test_the_effort_ends_a_repair(edit, monkeypatch):
    monkeypatch.setattr(sieve, "MAX_QUESTIONS", 2)
    edit(REMEMBERS)
    found = repaired()
    assert (found.stopped, found.is_cut_short) == ("the search has used up its effort", False)


def test_an_unsafe_edit_gets_a_long_run_although_the_repair_runs_out_of_time(edit, monkeypatch):
    monkeypatch.setattr(repairing, "_FOR_LEMMAS", 0)
    monkeypatch.setattr(refuting, "_COMPILED_SECONDS", PATIENT / 10)
    edit("paxos_collects_promises", "best.ballot < vote.ballot", "vote.ballot < best.ballot")
    found = repaired()
    assert (found.verdict, found.is_cut_short) == ("violated", True)
    assert found.cross_check.refutation.trace.violates == "agreement"


@pytest.mark.long
def test_a_false_inherited_lemma_is_no_violation(edit, ionian, monkeypatch):
    monkeypatch.setattr("ionian.model_check.infer_lemmas.repair.search._MAX_WEAKENINGS", 0)
    edit("paxos_vote_is_own_bound")
    with Path("edit.py").open("a", encoding="utf-8") as opened:
        opened.write("from ionian.proofs.paxos.proof import PaxosProof\n")
        opened.write("class EditProof(Edit, PaxosProof): pass\n")
    status, report = ionian(f"prove edit.py:EditProof --suggest --max-time {PATIENT}")
    assert (status, "open: phase_2b does not preserve votes_bind" in report) == (3, True)


GUESSES = """\
from edit import Edit
from ionian import lemma
from ionian.spec.paxos import Accept, Paxos


class Guesses(Edit):
    def is_used(self, m: Accept) -> bool:
        return m.ballot in self.used

    @lemma
    def nothing_is_used(self) -> bool:
        return all(not self.is_used(m) for m in self.accepts)

    @lemma
    def proposals_use_their_ballots(self) -> bool:
        "A leader remembers each proposal."
        return all(self.is_used(m) for m in self.accepts)


class ForAnotherSpec(Paxos):
    pass
"""


def test_a_true_candidate_is_preferred_and_keeps_its_words(edit, ionian):
    edit(REMEMBERS)
    Path("guesses.py").write_text(GUESSES, encoding="utf-8")
    command = f"prove edit.py --suggest --max-time {PATIENT} --candidates guesses.py"
    assert ionian(f"{command}:ForAnotherSpec")[0] == 2
    status, report = ionian(f"{command}:Guesses")
    assert status == 0
    assert printed_text(report).endswith(
        "(Edit, PaxosProof):\n"
        "    @lemma\n"
        "    def proposals_use_their_ballots(self) -> bool:\n"
        '        """A leader remembers each proposal."""\n'
        "        return all(m.ballot in self.used for m in self.accepts)\n"
    )


@pytest.mark.long
def test_an_edit_in_place_is_repaired(tmp_path):
    for name in ("spec", "proofs"):
        shutil.copytree(folder_of(name), tmp_path / name)
    spec = tmp_path / "spec/paxos.py"
    text = spec.read_text(encoding="utf-8")
    for old, new in {
        "    prepares: Set[Prepare]\n": "    used: Set[Ballot]\n    prepares: Set[Prepare]\n",
        "self.accepts = Set()\n": "self.accepts = Set()\n        self.used = Set()\n",
        "all(m.ballot != b for m in self.accepts)": "b not in self.used",
        "|= {Accept(b, v)}\n": "|= {Accept(b, v)}\n        self.used |= {b}\n",
    }.items():
        assert old in text
        text = text.replace(old, new)
    spec.write_text(text, encoding="utf-8")

    def ionian(words):
        command = [sys.executable, "-m", "ionian", *shlex.split(words), "--workers", "1"]
        environment = os.environ | {"COLUMNS": "80"}
        done = subprocess.run(
            command, cwd=tmp_path, env=environment, capture_output=True, text=True, check=False
        )
        return done.returncode, done.stdout

    status, lost = ionian("check paxos")
    assert (status, advised(lost)) == (3, "prove paxos --suggest")
    status, report = ionian(advised(lost))
    assert (status, "class PaxosProof in proofs/paxos/proof.py" in " ".join(report.split())) == (
        0,
        True,
    )
    paste(report, tmp_path / "proofs/paxos/proof.py")
    assert ionian(advised(report))[0] == 0
    assert ionian("check paxos")[0] == 0


@pytest.mark.long
@pytest.mark.parametrize("spares", [raft.Spares, multi_paxos.Spares])
def test_the_spare_lemmas_are_true(spares):
    names = tuple(p.name for p in spares.ir.properties if p.name in vars(spares))
    assert names
    assert (
        prove(lambda: spares, selection=Selection(names), jobs=IN_THIS_PROCESS).verdict == "proved"
    )
