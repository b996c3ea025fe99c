"""An edit that falsifies a strong lemma keeps its proof, and so does a proof that names one."""

import inspect
import itertools

import pytest

from ionian import prove
from ionian.checks.proof import _Lemmas
from ionian.generate.weaker_hints import stale_obligations
from ionian.model_check.prove.hints.proof_hints import own_hints, read_hints, with_supports
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.proofs import shipped_proof
from ionian.shipped_proofs import inherited, weaker_lemmas
from ionian.shipped_proofs.inherited import with_inherited
from ionian.shipped_proofs.weaker_lemmas import WeakerForms, with_weaker_lemmas
from tests.ionian.checks import lone_proof
from tests.ordinary_edits.answers import FOLDER

pytestmark = pytest.mark.slow

STILL_NEEDED = {"paxos": {"votes_bind"}, "multi-paxos": {"votes_bind"}, "raft": set()}
"""The strong lemmas that an unchanged action needs to preserve a weaker one."""

PAXOS = """
from ionian import *
from ionian.proofs.paxos.proof import PaxosProof
from ionian.spec.paxos import *

class Mine(Paxos, variant=True):
"""
ANSWERS_AGAIN = """
    @action
    def answer_again(self, a: Acceptor, b: Ballot) -> None:
        require(self.max_bal[a] == b)
        self.promises |= {Promise(a, b, self.max_vote[a])}
"""
ONE_VALUE = """
    dropped_refinements = ("voting",)

    def phase_2a(self, b: Ballot, v: Value) -> None:
        require(all(m.value == v for m in self.accepts))
        self.accepts |= {Accept(b, v)}

class Proof(Mine, PaxosProof):
    dropped_lemmas = ("proposals_rest_on_a_quorum", DROPPED)

    @lemma("mine")
    def NAME(self) -> bool:
        return all(x.value == y.value for x in self.accepts for y in self.accepts)
"""
"""Safe for another reason. Both forms of `proposals_are_safe` are false."""


def is_proved_by_a_check(spec):
    return lone_proof.proof_of(spec, in_this_process=True).is_proved


def lemmas_of(proof):
    return {claim.name for claim in proof.ir.properties if claim.topic}


@pytest.mark.parametrize(
    "name", ["paxos", "multi-paxos", pytest.param("raft", marks=pytest.mark.long)]
)
def test_the_hints_are_right_and_avoid_the_strong_lemmas(name):
    forms = WeakerForms.of(name)
    assert not stale_obligations(forms), "run: python -m ionian.generate hints"
    goals = {claim.name for claim in find_protocol(name).ir.safety_properties}
    assert with_supports(goals, read_hints(forms.proof)) & forms.strong == STILL_NEEDED[name]
    prover = Prover(forms.proof, frozenset(), Limits(timeout=4))
    for obligation, hint in own_hints(forms.proof).items():
        for query, support in zip(prover.encoding.queries(obligation), hint.support, strict=True):
            found = prover.as_before(query, obligation, support, 5 * hint.seconds)
            assert found == support, obligation.label


@pytest.mark.parametrize("lacks_rules", [False, True])
def test_a_check_of_raft_proves_the_lemmas_that_its_edits_will_need(lacks_rules):
    lemmas = _Lemmas(find_protocol("raft"), lacks_rules=lacks_rules)()
    assert issubclass(lemmas, WeakerForms.of("raft").proof) is not lacks_rules


def test_an_unedited_proof_gets_no_further_lemma():
    proof = shipped_proof("paxos")
    assert with_weaker_lemmas(lambda: proof) is proof


def test_a_spec_that_is_edited_in_place_gets_their_hints(monkeypatch):
    monkeypatch.setattr(weaker_lemmas, "is_unedited", lambda _: False)
    proof = with_weaker_lemmas(lambda: shipped_proof("paxos"))
    assert "proposals_are_safe" not in with_supports({"agreement"}, read_hints(proof))


@pytest.mark.parametrize(
    ("old", "new"),
    [("Accept(b, m.value)", "Accept(b)"), ("import Accept,", "import Renamed as Accept,")],
    ids=["a further field", "another name"],
)
def test_an_edit_in_place_need_not_fit_the_weaker_lemmas(old, new, tmp_path, monkeypatch):
    """The shipped proof of Paxos never names the class `Accept`, so an edit may change it."""
    text = inspect.getsource(inspect.getmodule(WeakerForms.of("paxos").proof))
    (tmp_path / "outdated_weaker.py").write_text(text.replace(old, new), encoding="utf-8")
    monkeypatch.syspath_prepend(tmp_path)
    monkeypatch.setitem(weaker_lemmas.CLASSES, "paxos", "outdated_weaker:WeakerPaxosProof")
    monkeypatch.setattr(weaker_lemmas, "is_unedited", lambda _: False)
    proof = shipped_proof("paxos")
    assert with_weaker_lemmas(lambda: proof) is proof


@pytest.mark.parametrize(
    "proof", ["", "\nclass Proof(Mine, PaxosProof):\n    pass\n"], ids=["inherited", "proof class"]
)
def test_prove_leaves_out_a_false_strong_lemma_and_keeps_the_refinement(proof, load_spec):
    module = load_spec(PAXOS + ANSWERS_AGAIN + proof)
    result = prove(module.Proof if proof else module.Mine)
    assert result.verdict == "proved"
    assert "refinement of Voting" in result.report
    assert any("promises_report_votes" in caveat.names for caveat in result.caveats)


def test_prove_leaves_out_a_strong_lemma_that_only_the_replaced_action_needed():
    spec = find_protocol(str(FOLDER / "designs/multi_paxos_vote_binds_one_slot.py"))
    assert prove(spec).verdict == "proved"


def test_prove_says_if_only_the_refinement_is_lost(load_spec):
    text = (FOLDER / "designs/paxos_hand_over.py").read_text(encoding="utf-8")
    result = prove(load_spec(text.replace('("voting",)', "()")).HandOver)
    assert result.verdict == "not_proved"
    assert 'dropped_refinements = ("voting",)' in result.report


def test_a_variant_that_drops_a_false_strong_lemma_keeps_the_weaker_ones(load_spec):
    dropped = '    dropped_lemmas = ("promises_report_votes", "one_promise_per_ballot")\n'
    spec = load_spec(PAXOS + dropped + ANSWERS_AGAIN).Mine
    assert is_proved_by_a_check(spec)
    assert prove(spec).verdict == "proved"


def test_prove_ends_if_the_weaker_lemmas_do_not_fit(load_spec, monkeypatch):
    text = """
    @inline
    def was_cast_or_proposed(self) -> bool:
        return True

class Proof(Mine, PaxosProof):
    dropped_lemmas = ("promises_report_votes",)
"""
    honest = inherited.prove
    attempts = itertools.count(1)

    def counted(load, **options):
        assert next(attempts) <= 2, "an attempt is repeated"
        return honest(load, **options)

    monkeypatch.setattr(inherited, "prove", counted)
    result = prove(load_spec(PAXOS + ANSWERS_AGAIN + text).Proof)
    assert result.proof.false_lemma.trace.violates == "one_promise_per_ballot"


@pytest.mark.parametrize(
    ("dropped", "name"),
    [("", "proposals_are_safe"), ('"proposals_are_safe"', "one_value")],
    ids=["restated", "dropped"],
)
def test_a_proof_that_replaces_a_strong_lemma_needs_no_weaker_form(dropped, name, load_spec):
    module = load_spec(PAXOS + ONE_VALUE.replace("DROPPED", dropped).replace("NAME", name))
    assert is_proved_by_a_check(module.Mine)
    assert prove(module.Proof).verdict == "proved"


@pytest.mark.parametrize(
    ("selection", "verdict"),
    [
        ({"actions": ["phase_2a"]}, "partly_proved"),
        ({"lemmas": ["no_lower_ballot_disagrees"]}, "not_proved"),
    ],
    ids=["action", "weaker lemma"],
)
def test_a_part_of_a_proof_that_has_dropped_a_strong_lemma(selection, verdict, load_spec):
    text = ONE_VALUE.replace("DROPPED", '"proposals_are_safe"').replace("NAME", "one_value")
    assert prove(load_spec(PAXOS + text).Proof, **selection).verdict == verdict


def test_a_check_proves_a_strong_lemma_that_an_added_invariant_needs(load_spec):
    text = """
    @invariant
    def reports_are_older(self) -> bool:
        return not any(
            m.highest_vote is not None and m.ballot <= m.highest_vote.ballot for m in self.promises
        )

    theorems = ("reports_are_older",)
"""
    assert is_proved_by_a_check(load_spec(PAXOS + text).Mine)


@pytest.mark.parametrize(
    "member",
    [
        "    def last_vote_was_proposed(self) -> bool:\n        return True\n",
        "    last_vote_was_proposed: bool\n"
        "    def init(self) -> None:\n"
        "        super().init()\n"
        "        self.last_vote_was_proposed = False\n",
    ],
    ids=["helper", "variable"],
)
def test_a_class_may_have_the_name_of_a_weaker_lemma(member, load_spec):
    spec = load_spec(PAXOS + member).Mine
    proof = with_weaker_lemmas(lambda: with_inherited(lambda: spec))
    assert lemmas_of(proof) == lemmas_of(shipped_proof("paxos"))
