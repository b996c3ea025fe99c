"""An action that calls inherited ones is proved in parts, but only if the whole step is right."""

from collections import Counter
from dataclasses import replace

import pytest

from ionian.model_check.prove.encoding.sorts import TRUE
from ionian.model_check.prove.for_a_check import Goals, Solvers, prove_briefly, task_for
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.prove.proof_obligations import cuts
from ionian.model_check.prove.proof_obligations.cuts import END, Claim
from ionian.model_check.prove.proof_obligations.obligations import Encoding, Obligation
from ionian.model_check.prove.solving import in_parts
from ionian.model_check.prove.solving.cache import Caching
from ionian.model_check.prove.solving.processes import IN_THIS_PROCESS, discharge_all
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.shipped_proofs.inherited import with_inherited
from tests.model_check.prove.solving.random_merges import (
    BASE,
    MERGES,
    VARIANT,
    action,
    compare,
    invariant,
    method,
    random_spec,
)

pytestmark = [pytest.mark.slow, pytest.mark.usefixtures("brief_cross_check")]


def compared(seeds, load_spec):
    met = Counter()
    for seed in seeds:
        compare(load_spec(random_spec(seed)).Merged, met)
    return met


@pytest.mark.parametrize("rounds", [3, pytest.param(40, marks=pytest.mark.long)])
def test_the_parts_claim_only_what_the_whole_step_does(rounds, load_spec):
    met = compared(range(rounds * len(MERGES)), load_spec)
    assert all(met[kind] >= 5 for kind in ("open", "alone", "with other lemmas")), met


def trust_the_cut(monkeypatch):
    """A part assumes lemmas that are not proved at its cut, although they hold before the step."""
    honest = in_parts._Derivation.proof_of
    monkeypatch.setattr(in_parts._Derivation, "_assumed", lambda *_: [])
    monkeypatch.setattr(
        in_parts._Derivation,
        "proof_of",
        lambda self, goals: replace(honest(self, goals), support=tuple(self._of_states)),
    )


def confuse_the_states(monkeypatch):
    """Earlier guards and local names are read in the state at the cut."""
    monkeypatch.setattr(cuts._PartSteps, "_earlier_state", lambda self: self._state)


def follow_one_path(monkeypatch):
    """The conditions of the first path to a cut count for all paths."""
    monkeypatch.setattr(cuts, "_in_common", lambda paths: paths[0].ground)


@pytest.mark.parametrize("mistake", [trust_the_cut, confuse_the_states, follow_one_path])
def test_the_comparison_finds_a_wrong_cut(mistake, load_spec, monkeypatch):
    mistake(monkeypatch)
    with pytest.raises(AssertionError, match="refutes"):
        compared(range(3 * len(MERGES)), load_spec)


def merged(first, second, *lemmas, body="super().first(t)\nsuper().second(t)"):
    claims = (invariant(f"lemma_{number}", claim) for number, claim in enumerate(lemmas))
    calls = action("first", first) + action("second", second)
    return "".join((BASE, calls, *claims, VARIANT, action("merged", body)))


def proof_in_parts(spec):
    prover = Prover(spec, frozenset(), Limits(0.5))
    return prover.parts.prove(Obligation("merged", "lemma_0"), None, is_fresh=True)


@pytest.mark.parametrize(("first", "is_proved"), [("self.y = t", True), ("self.x = t", False)])
@pytest.mark.parametrize(
    "body",
    [
        "require(self.x == 0)\nsuper().first(t)\nsuper().second(t)\nself.a = self.x != 0",
        "old = self.x\nsuper().first(t)\nsuper().second(t)\nself.a = self.x != old",
    ],
    ids=["guard", "local"],
)
def test_what_precedes_a_cut_is_about_the_earlier_state(body, first, is_proved, load_spec):
    spec = load_spec(merged(first, "self.b = True", "not self.a", body=body)).Merged
    assert (proof_in_parts(spec) is not None) == is_proved


def test_a_value_at_a_cut_may_be_beyond_its_sort(load_spec, monkeypatch):
    second = "self.a = all(u != self.x for u in Term)\nself.x = 0"
    spec = load_spec(merged("self.x += 1", second, "not self.a")).Merged
    assert proof_in_parts(spec) is None
    monkeypatch.setattr(cuts.CutAction, "_beyond_bounds", lambda *_: ())
    with pytest.raises(AssertionError, match="CPython refutes"):
        compare(spec, Counter())


@pytest.mark.parametrize(
    ("second", "between"),
    [
        ("self.a = all(u != self.x for u in Term)", "super().third(t)"),
        ("require(all(u != self.x for u in Term))\nself.a = True", ""),
    ],
    ids=["until a later cut", "on a path that is otherwise impossible"],
)
def test_a_value_beyond_its_sort_is_never_assumed_away(second, between, load_spec):
    body = f"super().first(t)\n{between}\nsuper().second(t)"
    text = merged("self.x += 1", f"{second}\nself.x = 0", "not self.a", body=body)
    spec = load_spec(text.replace(VARIANT, action("third", "self.b = True") + VARIANT)).Merged
    met = Counter()
    compare(spec, met)
    assert met == {"open": 1}


@pytest.mark.parametrize(("first", "is_proved"), [("self.x = self.y", True), ("self.x = 0", False)])
def test_a_lemma_must_have_a_value_at_a_cut(first, is_proved, load_spec):
    """For x = 0, the second lemma has no value, but its formula is true."""
    with_value = "not self.b and self.x - 1 == self.x - 1"
    text = merged(first, "self.a = self.b", "not self.a", with_value, "self.x > 0", "self.y > 0")
    assert (proof_in_parts(load_spec(text).Merged) is not None) == is_proved


def test_a_lemma_that_is_false_at_a_cut_is_replaced_by_another(load_spec):
    lemmas = "not self.a", "not self.b and self.x == 0", "not self.b"
    spec = load_spec(merged("self.x = t", "self.a = self.b\nself.x = 0", *lemmas)).Merged
    prover = Prover(spec, frozenset(), Limits(0.5))
    hinted = Obligation("second", "lemma_0")
    prover.parts.hints = {hinted: replace(prover.discharge(hinted), support=(("lemma_1",),))}
    proof = prover.parts.prove(Obligation("merged", "lemma_0"), None, is_fresh=True)
    claims = {each.claim for each in proof.claims}
    assert claims == {Claim(END, "lemma_0"), Claim(1, "lemma_2"), Claim(1, cuts.IN_BOUNDS)}


def test_only_invariants_are_cut(load_spec):
    claim = method("action_property", "rises(self, after) -> bool", "return self.x <= after.x")
    text = merged("self.x -= 1", "self.x = t", "not self.a").replace(VARIANT, claim + VARIANT)
    prover = Prover(load_spec(text).Merged, frozenset(), Limits())
    asked = {each.label: prover.parts.applies_to(each) for each in prover.encoding.obligations}
    assert {"merged/rises", "merged/defined"} <= asked.keys()
    assert [label for label, is_cut in asked.items() if is_cut] == ["merged/lemma_0"]


# --- A check

CHAIN = merged("self.y = max(self.y, t)", "self.a = self.y < self.x", "not self.a").replace(
    VARIANT, method("lemma", "is_below(self) -> bool", "return self.x <= self.y") + VARIANT
)


@pytest.fixture
def only_in_parts(tmp_path, monkeypatch):
    """A spec in which the solver gets nowhere with the whole step."""
    honest = Encoding.queries

    def hopeless(self, obligation):
        queries = honest(self, obligation)
        is_hard = obligation == Obligation("merged", "lemma_0")
        return [replace(query, goal=TRUE) for query in queries] if is_hard else queries

    monkeypatch.setattr(Encoding, "queries", hopeless)
    monkeypatch.setenv("IONIAN_CACHE_DIR", str(tmp_path / "cache"))
    monkeypatch.chdir(tmp_path)
    (tmp_path / "merged.py").write_text(CHAIN)
    return tmp_path


@pytest.mark.parametrize(("more", "proved"), [("pass", ("lemma_0",)), ("self.x = t", ())])
def test_a_check_proves_the_lemmas_that_the_parts_assume(more, proved, only_in_parts, load_spec):
    """No whole step needs `is_below`."""
    spec = load_spec(CHAIN + '    dropped_actions = ("second",)\n' + action("more", more)).Merged
    goals = Goals(required=frozenset({"lemma_0"}))
    outcome = prove_briefly(spec, lambda: spec, goals, (), Solvers(jobs=IN_THIS_PROCESS))
    assert outcome.properties == proved


# --- Raft

RAFT = """
from ionian import *
from ionian.spec.raft import *

class Merged(Raft, variant=True):
    @action
    def merged(self, n: Node, v: Value, i: Index) -> None:
        super().{}
        super().{}
"""


def outcome_in_raft(first, second, name, load_spec):
    spec = load_spec(RAFT.format(first, second)).Merged
    proof = provable_part(lambda: with_inherited(lambda: spec))
    task, outcomes = task_for(lambda: proof, (), None, Caching.OFF), []
    discharge_all(task, [Obligation("merged", name)], IN_THIS_PROCESS, outcomes.append)
    return outcomes[0]


def test_two_steps_may_violate_a_property_that_each_satisfies(load_spec):
    found = outcome_in_raft("restart(n)", "timeout(n)", "commit_index_never_decreases", load_spec)
    assert found.result == "sat"
    assert found.counterexample is not None


def test_a_leader_may_append_and_commit_in_one_step(load_spec):
    """At the effort of a check, Z3 does not decide this obligation for the whole step."""
    calls = "client_request(n, v)", "advance_commit(n, i)"
    found = outcome_in_raft(*calls, "state_machine_safety", load_spec)
    assert found.discharged
    assert found.parts
