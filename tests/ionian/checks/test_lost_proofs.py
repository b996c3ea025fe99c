"""A check without sizes passes only with the evidence that the original has."""

import json
from dataclasses import replace
from types import SimpleNamespace

import pytest

from ionian import check
from ionian.checks import scope_search
from ionian.cli.main import run
from ionian.model_check.checking.proof_outcome import ProofOutcome
from ionian.model_check.explore.common.effort import EFFORT_SPENT
from ionian.model_check.prove import for_a_check, saved_hints
from ionian.model_check.prove.solving import solver_calls
from ionian.model_check.prove.solving.prover import Discharge, Prover
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import SHIPPED
from ionian.shipped_proofs.of_a_spec import proved_as_shipped
from tests.ionian.checks.proved_locks import ACCEPTS, LOCK, WEAK_LEMMA

pytestmark = pytest.mark.slow

VARIANT = "\nclass Variant(Lock, variant=True):\n"
NOT_INDUCTIVE = """
    first: Set[Node]
    second: Set[Node]
    third: Set[Node]

    def init(self) -> None:
        super().init()
        self.first = Set()
        self.second = Set()
        self.third = Set()

    @action
    def shift(self) -> None:
        self.third = self.second
        self.second = self.first

    @invariant
    def third_is_empty(self) -> bool:
        return all(n not in self.third for n in Node)

    @invariant
    def second_is_empty(self) -> bool:
        return all(n not in self.second for n in Node)
"""
MARKED = """
    marked: Set[Node]

    def init(self) -> None:
        super().init()
        self.marked = Set()
"""
REFUSED = """
    @invariant
    def is_in_a_subset(self) -> bool:
        return any(self.inside == some for some in subsets(Node))
"""
SEPARATE_PROOF = LOCK.replace("    @lemma", "class Proof(Lock):\n    @lemma")
UNNEEDED = """
    @lemma("locks")
    def nobody_waits(self) -> bool:
        return all(n not in self.waiting for n in Node)
"""
PAXOS = """
from ionian import *
from ionian.spec.paxos import *

class Variant(Paxos, variant=True):
    default_scope = Scope(acceptor=2, ballot=2, value=2)
    thorough_scopes = ()
"""
FIRST_BALLOT = """
    @action
    def phase_2a(self, b: Ballot, v: Value, q: Quorum[Acceptor]) -> None:
        if b == 0:
            require(all(m.ballot != b for m in self.accepts))
            self.accepts |= {Accept(b, v)}
        else:
            super().phase_2a(b, v, q)
"""
HURRIES = """
    @action
    def hurry(self, b: Ballot, v: Value, x: Acceptor, y: Acceptor) -> None:
        require(x != y and all(m.ballot != b for m in self.accepts))
        require(Promise(acceptor=x, ballot=b, highest_vote=None) in self.promises)
        require(Promise(acceptor=y, ballot=b, highest_vote=None) in self.promises)
        self.accepts |= {Accept(b, v)}
"""


def test_an_added_invariant_may_stay_open(ionian_check):
    text = LOCK + VARIANT + NOT_INDUCTIVE
    status, report, found = ionian_check(text, name="Variant")
    assert (status, found["lost_proofs"], found["proof"]["verdict"]) == (0, [], "not_proved")
    assert found["proof"]["properties"] == ["exclusive", "inside_holds"]
    assert "PROVED 2 of them, for any" in report
    assert "checked, but not proved: third_is_empty, second_is_empty" in report
    assert found["walked_scopes"]


def test_a_property_is_not_proved_with_an_open_invariant(ionian_check):
    """`second_is_empty` would make `third_is_empty` inductive, but is not inductive itself."""
    text = LOCK + VARIANT + NOT_INDUCTIVE
    lemma = '\n    @lemma("marks")\n    def first_is_empty(self) -> bool:\n'
    lemma += "        return all(n not in self.first for n in Node)\n"
    assert "third_is_empty" in ionian_check(text, name="Variant")[2]["proof"]["unproved"]
    assert ionian_check(text + lemma, name="Variant")[2]["proof"]["unproved"] == []


def test_an_added_invariant_that_the_prover_refuses_costs_no_other_proof(ionian_check):
    status, _, found = ionian_check(LOCK + VARIANT + REFUSED, name="Variant")
    assert (status, found["proof"]["unproved"]) == (0, ["is_in_a_subset"])
    assert "exclusive" in found["proof"]["properties"]


@pytest.mark.parametrize(("line", "expected"), [("", 3), (ACCEPTS, 0)])
def test_a_step_that_the_prover_refuses_loses_the_proof(line, expected, ionian_check):
    wait = "\n    @action\n    def wait(self, n: Node) -> None:\n"
    wait += "        require(any(n in some for some in subsets(Node)))\n        super().wait(n)\n"
    status, _, found = ionian_check(LOCK + VARIANT + wait + line, name="Variant")
    assert (status, "exclusive" in found["lost_proofs"]) == (expected, True)
    assert found["walked_scopes"]


def test_an_invariant_that_the_parent_has_added_and_proved_must_stay_proved(
    ionian_check, monkeypatch
):
    parent = VARIANT + MARKED + "\n    @invariant\n    def no_marks(self) -> bool:\n"
    parent += "        return all(n not in self.marked for n in Node)\n"
    child = """
class Child(Variant, variant=True):
    asked: Set[Node]

    def init(self) -> None:
        super().init()
        self.asked = Set()

    @action
    def wait(self, n: Node) -> None:
        super().wait(n)
        self.marked |= self.asked
"""
    assert ionian_check(LOCK + parent, name="Variant")[2]["proof"]["unproved"] == []
    status, _, found = ionian_check(LOCK + parent + child, name="Child")
    assert (status, found["lost_proofs"]) == (3, ["no_marks"])

    def stopped_for_the_parent(spec, *others, honest=for_a_check.prove_briefly):
        stopped = ProofOutcome(unproved=("no_marks",), open="wait/no_marks", is_stopped=True)
        return stopped if spec.__name__ == "Variant" else honest(spec, *others)

    monkeypatch.setattr(for_a_check, "prove_briefly", stopped_for_the_parent)
    status, _, found = ionian_check(LOCK + parent + child, name="Child")
    assert (status, found["stopped"]) == (3, "Z3's limit by the clock")


def test_a_variant_needs_the_proof_that_its_parent_has_in_another_class(ionian_check):
    text = SEPARATE_PROOF + VARIANT + "    pass\n" + MARKED
    status, report, _ = ionian_check(text, name="Variant")
    assert (status, "class VariantProof(Variant, Proof)" in report) == (3, True)
    text += "\nclass VariantProof(Variant, Proof):\n    pass\n"
    status, report, _ = ionian_check(text, name="Variant")
    assert (status, "PROVED" in report) == (0, True)


def test_a_lemma_that_safety_does_not_need_may_fail(ionian_check):
    status, _, found = ionian_check(SEPARATE_PROOF + UNNEEDED, name="Lock")
    assert (status, found["proof"]["verdict"]) == (0, "proved")


def test_a_false_lemma_proves_nothing(ionian_check):
    weak = WEAK_LEMMA.replace("    @lemma", "class Proof(Lock):\n    @lemma")
    false = UNNEEDED.replace("self.waiting", "self.inside")
    status, _, found = ionian_check(weak + false, name="Lock")
    assert (status, found["proof"]["properties"]) == (3, [])


@pytest.mark.parametrize(("members", "expected"), [(FIRST_BALLOT, 0), (HURRIES, 3)])
def test_a_variant_of_a_shipped_spec_keeps_or_loses_its_proof(
    members, expected, ionian_check, monkeypatch
):
    monkeypatch.setattr(for_a_check, "FULL_TIMEOUT", 0.1)
    monkeypatch.setattr(solver_calls, "CLOCK_FACTOR", 1000)  # a busy machine stops brief queries
    status, _, found = ionian_check(PAXOS + members, "--no-walks", name="Variant")
    assert (status, "agreement" in found["lost_proofs"]) == (expected, bool(expected))
    assert ("agreement" in found["proof"]["properties"]) == (not expected)


@pytest.mark.parametrize("name", SHIPPED)
def test_the_record_has_each_property_of_a_shipped_spec(name):
    stated = {claim.name for claim in find_protocol(name).ir.safety_properties}
    assert stated <= proved_as_shipped(find_protocol(name))


@pytest.mark.parametrize(
    ("text", "options", "expected"),
    [(LOCK, [], 0), (LOCK, ["--no-proof"], 3), (WEAK_LEMMA + ACCEPTS, [], 3)],
    ids=["proved", "skipped", "accepted"],
)
def test_an_unfinished_scope_passes_only_with_a_proof(
    text, options, expected, ionian_check, monkeypatch
):
    def stopping(protocol, **settings):
        result = check(protocol, **settings)
        return replace(result, stopped=EFFORT_SPENT) if protocol.scope.sizes["node"] > 2 else result

    monkeypatch.setattr(scope_search, "check", stopping)
    listed = "    thorough_scopes = (ThoroughScope(Scope(node=3), by_default=True),)\n"
    status, report, _ = ionian_check(text + listed, *options)
    assert (status, "1 more did not finish" in report) == (expected, bool(expected))


@pytest.fixture
def hard_lock(tmp_path, monkeypatch):
    """A spec whose one obligation needs more time than both attempts of a check give it."""
    monkeypatch.setattr(for_a_check, "FULL_TIMEOUT", 2 * for_a_check.TIMEOUT)
    work_on = Prover.work_on

    def resisting(self, job, hint, related, cache=None, **options):
        obligation = getattr(job, "obligation", job)
        if obligation.label != "enter/exclusive" or self.limits.timeout > 3 * for_a_check.TIMEOUT:
            return work_on(self, job, hint, related, cache, **options)
        reader = cache and SimpleNamespace(key_of=cache.key_of, find=cache.find, keep=lambda *_: 0)
        found = work_on(self, job, hint, related, reader, **options)
        return found if getattr(found, "is_reused", False) else Discharge(obligation, "unknown")

    monkeypatch.setattr(Prover, "work_on", resisting)
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.chdir(tmp_path)
    (tmp_path / "lock.py").write_text(LOCK)
    return ["check", "lock.py", "--engine", "interpreter", "--no-walks"]


@pytest.mark.needs("fork")
def test_a_timeout_does_not_outlive_a_finished_proof(hard_lock, monkeypatch):
    monkeypatch.delenv("IONIAN_OBLIGATION_CACHE")
    assert [run(hard_lock), run(["prove", "lock.py"]), run(hard_lock)] == [3, 0, 0]


@pytest.mark.needs("fork")
def test_saved_hints_repeat_a_hard_proof_without_the_cache(hard_lock, tmp_path):
    assert [run(hard_lock), run(["prove", "lock.py"]), run(hard_lock)] == [3, 0, 3]
    assert [run(["prove", "lock.py", "--save-hints"]), run(hard_lock)] == [0, 0]
    saved = json.loads((tmp_path / "lock.hints.json").read_text())["obligations"]
    assert [(each["lemma"], each["effort"]) for each in saved if "effort" in each] == [
        ("exclusive", 4 * for_a_check.TIMEOUT)
    ]


@pytest.mark.needs("fork")
def test_hints_that_do_not_suffice_are_no_success(hard_lock, monkeypatch, capsys):
    monkeypatch.setattr(saved_hints, "_MAX_FACTOR", 0.2)
    assert run(["prove", "lock.py", "--save-hints"]) == 3
    assert "`check` cannot repeat enter/exclusive" in capsys.readouterr().err


def test_saving_hints_destroys_nothing(tmp_path, monkeypatch):
    monkeypatch.chdir(tmp_path)
    (tmp_path / "lock.py").write_text(WEAK_LEMMA)
    assert run(["prove", "lock.py", "--save-hints"]) == 3
    file = tmp_path / "lock.hints.json"
    assert not file.exists()
    file.write_text(other := '{"protocol": "Other", "obligations": []}')
    assert (run(["prove", "lock.py", "--save-hints"]), file.read_text()) == (2, other)
    assert run(["prove", "paxos", "--save-hints"]) == 2
    assert run(["prove", "lock.py", "--save-hints", "--property", "exclusive"]) == 2
