"""A check without sizes runs the proof, and follows a broken one to a run."""

import json
import shutil
import subprocess
import sys

import pytest

from benchmarks.mutation.walk_seeds import EDITS, edited
from ionian import Scope, SpecError, assert_holds
from ionian.cli.main import run
from ionian.folders import folder_of
from ionian.model_check.explore.search.walks import on_their_own
from ionian.model_check.prove import for_a_check
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import SHIPPED
from tests.ionian.checks.lone_proof import proof_of
from tests.ionian.checks.proved_locks import (
    ACCEPTS,
    FREE,
    INIT,
    LOCK,
    WALKS,
    WEAK_LEMMA,
    WRONG_FOR_THREE,
)

pytestmark = pytest.mark.slow


@pytest.mark.parametrize("workers", ["1", "2"])
def test_a_proof_is_a_second_verdict(workers, ionian_check):
    status, report, found = ionian_check(LOCK, "--workers", workers)
    assert (status, found["verdict"], found["proof"]["verdict"]) == (0, "holds", "proved")
    assert "PROVED for any number of nodes" in report
    assert "checked, but not proved: deadlock" in report
    assert "larger scopes" not in report
    assert found["walked_scopes"] == []


@pytest.mark.parametrize(
    ("options", "expected"), [("--no-proof", 0), ("--nodes 2", 0), ("--no-walks", 3)]
)
def test_an_option_skips_what_would_find_the_bug(options, expected, ionian_check):
    status, report, _ = ionian_check(WRONG_FOR_THREE, *options.split())
    assert (status, "PROVED" in report) == (expected, False)


@pytest.mark.parametrize("options", ["", "--property exclusive"])
def test_a_broken_proof_leads_to_a_run(options, ionian_check, tmp_path):
    saved = str(tmp_path / "run.json")
    status, report, found = ionian_check(WRONG_FOR_THREE, "--itf", saved, *options.split())
    assert (status, found["scope"], found["proof"]["verdict"]) == (1, {"node": 3}, "not_proved")
    assert report.index("the proof breaks") < report.index("VIOLATED")
    assert "require(len(Node) == 2)" in report
    assert run(["replay", saved]) == 0


def test_a_question_is_proved_only_if_the_proof_is_about_it(ionian_check):
    assert "PROVED" in ionian_check(LOCK, "--invariant", "exclusive")[1]
    status, report, found = ionian_check(LOCK, "--invariant", "self.inside <= self.inside")
    assert (status, "PROVED" in report, found["proof"]) == (0, False, None)


@pytest.mark.parametrize(
    ("line", "expected", "headline"),
    [
        ("", 3, "INCONCLUSIVE no violation in 1 scope, but the proof breaks"),
        (ACCEPTS, 0, "HOLDS but larger scopes are unproved"),
    ],
)
def test_a_broken_proof_passes_only_if_the_spec_accepts_it(line, expected, headline, ionian_check):
    status, report, found = ionian_check(WEAK_LEMMA + line)
    assert (status, found["proof"]["open"]) == (expected, "enter/exclusive")
    assert headline in report
    assert (ACCEPTS.strip() in report, "PROVED" in report) == (not line, False)
    assert "not proved: the obligation enter/exclusive is open" in report
    (walked,) = found["walked_scopes"]
    assert (walked["scope"], walked["walks"] > 0) == ({"node": 3}, True)
    command = report.partition("why the proof breaks: ionian ")[2].replace("\\ ", "").split()
    assert run(command) == 3


def test_the_result_does_not_depend_on_the_workers(ionian_check, monkeypatch):
    monkeypatch.setattr(on_their_own, "JOB_EFFORT", 0.01)
    found = [ionian_check(WRONG_FOR_THREE, "--workers", n)[2] for n in ("1", "3")]
    assert found[0]["trace"] == found[1]["trace"]
    assert found[0]["proof"] == found[1]["proof"]


def test_the_list_says_where_to_walk_even_without_a_proof(ionian_check):
    text = WRONG_FOR_THREE.partition("    @lemma")[0]
    assert ionian_check(text)[0] == 0
    status, _, found = ionian_check(text + WALKS)
    assert (status, found["scope"], found["proof"]) == (1, {"node": 4}, None)


@pytest.mark.parametrize(
    ("guard", "scope"),
    [
        ("len(Node) % 2 == 0", {"node": 4, "f": 1}),
        ("len(Node) == 2 * self.f", {"node": 4, "f": 2}),
    ],
)
def test_walks_take_the_next_scope_that_init_allows(guard, scope, ionian_check):
    text = WRONG_FOR_THREE.replace("Scope(node=2)", "Scope(node=2, f=1)\n    f: Constant")
    status, _, found = ionian_check(text.replace(INIT, f"{INIT}require({guard}); "))
    assert (status, found["scope"]) == (1, scope)


def test_no_walks_are_announced_if_init_allows_no_further_scope(ionian_check):
    status, report, _ = ionian_check(WEAK_LEMMA.replace(INIT, f"{INIT}require(len(Node) == 2); "))
    assert (status, "not proved" in report, "random walks" in report) == (3, True, False)


def test_a_size_that_no_entry_raises_is_walked_too(ionian_check):
    text = WRONG_FOR_THREE.replace("Scope(node=2)", "Scope(node=2, f=1)\n    f: Constant")
    status, _, found = ionian_check(text + WALKS.replace("node=4", "f=2"))
    assert (status, found["scope"]) == (1, {"node": 3, "f": 1})


@pytest.mark.parametrize(
    ("members", "is_proved"),
    [("", True), ("    def is_free(self, n: Node) -> bool:\n        return False\n\n", False)],
)
def test_a_subclass_that_only_adds_lemmas_is_the_proof(members, is_proved, load_spec, capsys):
    text = LOCK.replace("    @lemma", f"class Proof(Lock):\n{members}    @lemma")
    assert run(["check", f"{load_spec(text).__file__}:Lock", "--engine", "interpreter"]) == 0
    report = capsys.readouterr().out
    assert ("PROVED" in report, "random walks" in report) == (is_proved, False)


def test_a_spec_without_a_list_says_nothing_about_its_rules(ionian_check):
    text = LOCK.replace("require(self.is_free(n))", 'require(self.is_free(n), rule="wait")')
    _, report, found = ionian_check(text)
    assert ("rule" in report.partition("HOLDS")[2], found["untested_in_all_scopes"]) == (False, [])


def test_a_reached_witness_gets_no_advice_to_exclude_its_scope(ionian_check):
    status, report, _ = ionian_check(LOCK, "--witness", "len(self.waiting) == 3")
    assert (status, "require(" in report) == (0, False)


def test_a_spec_that_the_prover_cannot_take_gets_one_line_and_walks(ionian_check):
    guard = "require(any(n in some for some in subsets(Node)))"
    text = WRONG_FOR_THREE.replace("self.waiting |= {n}", f"{guard}; self.waiting |= {{n}}")
    status, _, found = ionian_check(text)
    assert status == 1
    assert "subsets" in found["proof"]["refusal"]
    assert "\n" not in found["proof"]["refusal"]


def test_a_run_outranks_a_proof(ionian_check, monkeypatch, tmp_path):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")

    def accept_all(_task, obligations, _jobs, discharged, _poll):
        discharged.update({each: Discharge(each, "unsat") for each in obligations})

    monkeypatch.setattr(for_a_check, "first_open", accept_all)
    spec = tmp_path / "lock.py"
    spec.write_text(LOCK.replace(FREE, "return True"))
    command = ["check", str(spec), "--engine", "interpreter", "--workers", "1"]
    assert run([*command, "--max-depth", "1"]) == 0
    assert run([*command, "--json", str(tmp_path / "result.json")]) == 1
    caveats = json.loads((tmp_path / "result.json").read_text())["caveats"]
    assert "bug of Ionian" in caveats[0]["what"]


def test_the_cache_answers_only_for_the_same_spec(monkeypatch, tmp_path, capsys):
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    reports = []
    for number, text in enumerate([LOCK, WEAK_LEMMA] * 2):
        if number == 2:
            monkeypatch.delattr(for_a_check, "first_open")
            monkeypatch.delattr(on_their_own, "_job")
        (tmp_path / "lock.py").write_text(text)
        run(["check", str(tmp_path / "lock.py"), "--engine", "interpreter", "--workers", "1"])
        reports.append(capsys.readouterr().out.rpartition("\n\n")[2])
    assert reports[:2] == reports[2:]
    assert ["PROVED" in report for report in reports] == [True, False] * 2


@pytest.mark.parametrize(
    ("target", "unfinished"),
    [((for_a_check, "first_open"), "the proof"), ((on_their_own, "walk"), "the random walks")],
)
def test_an_interrupt_keeps_the_result_so_far(target, unfinished, ionian_check, monkeypatch):
    def interrupt(*_):
        raise KeyboardInterrupt

    monkeypatch.setattr(*target, interrupt)
    status, report, found = ionian_check(WEAK_LEMMA, "--workers", "1")
    assert (status, found["stopped"]) == (3, "interrupted")
    assert f"no violation in 1 scope, but {unfinished}" in report


def test_the_users_limit_ends_the_walks_without_a_verdict(ionian_check):
    text = WEAK_LEMMA.partition("    @lemma")[0] + WALKS.replace("0.01", "600")
    status, _, found = ionian_check(text, "--max-time", "2")
    assert (status, found["stopped"]) == (3, "time limit of 2 s")


def test_a_proof_that_changes_the_spec_proves_nothing(load_spec):
    module = load_spec(f"""{WRONG_FOR_THREE}
class Other(Lock, variant=True):
    def is_free(self, n: Node) -> bool:
        {FREE}

    @lemma("locks")
    def more(self) -> bool:
        return self.holder is None or self.holder in self.inside
""")
    goals = for_a_check.Goals(required=frozenset({"exclusive"}))
    solvers = for_a_check.Solvers(jobs=1)
    with pytest.raises(SpecError, match="Other changes the action `enter`, by replacing `is_free`"):
        for_a_check.prove_briefly(module.Lock, lambda: module.Other, goals, (), solvers)


def test_an_assertion_proves_and_walks(load_spec):
    assert assert_holds(load_spec(LOCK).Lock, engine="interpreter").warnings == []
    with pytest.raises(
        AssertionError, match="inconclusive, no violation in 1 scope, but the proof"
    ):
        assert_holds(load_spec(WEAK_LEMMA).Lock, engine="interpreter")
    (warning,) = assert_holds(load_spec(WEAK_LEMMA + ACCEPTS).Lock, engine="interpreter").warnings
    assert warning == "not proved: the obligation enter/exclusive is open"
    wrong = load_spec(WRONG_FOR_THREE).Lock
    assert assert_holds(wrong, engine="interpreter", proof=False)
    assert assert_holds(wrong, Scope(node=2), engine="interpreter")
    with pytest.raises(AssertionError, match=r"node=3.*violated"):
        assert_holds(wrong, engine="interpreter")


@pytest.mark.parametrize(
    ("entry", "error"),
    [
        ('walk=True, constraints=("calm",)', "`calm` is not a constraint"),
        ('constraints=("calm",)', "only walks obey `constraints`"),
        ("walk=True, by_default=True", "write two entries"),
    ],
)
def test_a_wrong_entry_is_refused(entry, error, load_spec, capsys):
    text = LOCK + WALKS.replace("walk=True", entry)
    assert run(["check", load_spec(text).__file__]) == 2
    assert error in " ".join(capsys.readouterr().err.split())


@pytest.mark.parametrize(
    "name", [n if n == "paxos" else pytest.param(n, marks=pytest.mark.long) for n in SHIPPED]
)
def test_the_brief_proof_suffices_for_a_shipped_spec(name):
    spec = find_protocol(name)
    found = proof_of(spec)
    assert (found.obstacle, found.switched_off) == ("", ())
    assert set(found.properties) == {claim.name for claim in spec.ir.safety_properties}


@pytest.mark.long
@pytest.mark.parametrize(
    "file",
    [
        "spec/raft_family/pre_vote.py",
        "examples/first_ballot/variant.py",
        "examples/follower_commit/variant.py",
        "examples/variants/flexible_paxos.py",
        *(f"proofs/chapters/reads.py:{name}" for name in ("Reads", "ReadIndex", "Leases")),
    ],
)
def test_the_brief_proof_suffices_for_a_shipped_variant(file):
    assert proof_of(find_protocol(str(folder_of("spec").parent / file))).obstacle == ""


@pytest.mark.long
@pytest.mark.parametrize("edit", list(EDITS)[:4])
def test_an_edit_of_raft_in_place_gets_a_run(edit, tmp_path):
    copy = shutil.copytree(folder_of("spec"), tmp_path / "spec")
    (copy / "raft.py").write_text(edited(edit), encoding="utf-8")
    command = [sys.executable, "-m", "ionian", "check", "raft"]
    done = subprocess.run(command, cwd=tmp_path, capture_output=True, text=True, check=False)
    assert (done.returncode, "no violation in 6 scopes" in done.stdout) == (1, True)
