"""`ionian prove multi-paxos` proves the spec of `impl/multi_paxos`, and needs each of its rules."""

import json
import re
from dataclasses import replace

import pytest
import z3

from ionian import Scope, check
from ionian.cli.main import run
from ionian.conformance.multi_paxos.scenarios import RUNS
from ionian.generate.second_solver import opinions
from ionian.language.introspection.added_properties import added_properties
from ionian.model_check.prove.hints.proof_hints import read_hints, redundant, users_of
from ionian.model_check.prove.proof_obligations.obligations import Obligation, Query, obligations_of
from ionian.model_check.prove.solving.prover import Limits, Prover
from ionian.proofs.paxos.multi_paxos.proof import MultiPaxosProof
from ionian.spec.paxos_family.multi_paxos import MultiPaxos
from tests.second_solver import require_cvc5

LEMMAS = [
    p.name
    for p in MultiPaxosProof.ir.properties
    if p.topic and p.name not in MultiPaxosProof.theorems  # a theorem follows from the lemmas
]
OPEN_WITHOUT = {
    "one value per ballot and slot": Obligation("phase_2a", "one_proposal_per_ballot_and_slot"),
    "promises from a quorum": Obligation("phase_2a", "proposals_are_safe"),
    "adopt the value of the highest vote": Obligation("phase_2a", "proposals_are_safe"),
    "report the highest vote": Obligation("phase_1b", "promises_report_the_highest"),
    "keep the promise": Obligation("phase_2b", "promises_bind"),
    "wait until the last lease vote has ended": Obligation("vote_for_lease", "running_grants_bind"),
    "an acceptor uses the early end of its clock": Obligation(
        "vote_for_lease", "running_grants_bind"
    ),
    "never shorten a lease vote": Obligation("vote_for_lease", "running_grants_bind"),
    "lease votes survive a restart": Obligation("restart_lease_voter", "running_grants_bind"),
    "grant a lease only to the promised ballot": Obligation("vote_for_lease", "grants_go_up"),
    "propose only after a lease": Obligation("phase_2a", "proposers_have_had_a_lease"),
    "read only while the lease lasts": Obligation("read_by_lease", "no_stale_lease_read"),
    "a leader uses the late end of its clock": Obligation("read_by_lease", "no_stale_lease_read"),
    "apply the reported slots first": Obligation("read_by_lease", "no_stale_lease_read"),
    "a read sees what its leader has committed": Obligation(
        "announce_chosen", "announcements_are_chosen"
    ),
}


def proved(tmp_path, *arguments):
    path = tmp_path / "proof.json"
    status = run(["prove", "multi-paxos", *arguments, "--workers", "1", "--json", str(path)])
    return status, json.loads(path.read_text())


def test_the_proof_adds_only_lemmas_to_the_spec_of_the_implementation():
    assert MultiPaxosProof.__bases__ == (RUNS.spec,) == (MultiPaxos,)
    proof, spec = MultiPaxosProof.ir, MultiPaxos.ir
    for part in ("variables", "init", "actions", "refinements"):
        assert getattr(proof, part) == getattr(spec, part)
    assert {p for p in proof.properties if not p.topic} == set(spec.properties)


@pytest.mark.slow
@pytest.mark.parametrize("seed", [0, pytest.param(1, marks=pytest.mark.long)])
def test_all_properties_and_the_refinement_are_proved(seed, tmp_path, capsys):
    status, found = proved(tmp_path, "--seed", str(seed))
    assert (status, found["verdict"], found["not_checked"]) == (0, "proved", [])
    assert len(found["obligations"]) == len(obligations_of(MultiPaxosProof))
    out = " ".join(capsys.readouterr().out.split())
    assert re.search(
        "checked: .*agreement, .*validity, .*stability, .*one_lease_holder, ", out, re.S
    )
    assert "no_stale_lease_read, refinement of ConsensusLog with and without: leases" in out
    assert "for any cluster size and number of ballots, slots, times, values and messages " in out


def test_the_listing_names_the_proof(capsys):
    assert run(["list", "multi-paxos"]) == 0
    assert "ionian prove multi-paxos " in capsys.readouterr().out


def test_the_hints_cover_every_obligation_and_use_every_lemma():
    hints = read_hints(MultiPaxosProof)
    assert list(hints) == obligations_of(MultiPaxosProof), "run: python -m ionian.generate"
    assert set(redundant(MultiPaxosProof, hints)) <= added_properties(MultiPaxosProof)


@pytest.mark.slow
def test_the_lemmas_hold_and_change_no_count():
    result = check(
        MultiPaxosProof(Scope(acceptor=2, ballot=2, slot=2, value=1)), engine="interpreter"
    )
    assert (result.verdict, result.distinct_states) == ("holds", 841)


def test_every_rule_is_removed_below():
    assert set(OPEN_WITHOUT) == {rule for _, rule in MultiPaxos.ir.rules}


@pytest.mark.long
@pytest.mark.parametrize(("rule", "obligation"), OPEN_WITHOUT.items())
def test_without_a_rule_a_step_breaks_a_lemma(rule, obligation, tmp_path):
    selection = ("--action", obligation.action, "--property", obligation.lemma)
    status, found = proved(tmp_path, "--without", rule, *selection)
    assert (status, found["verdict"]) == (3, "not_proved")
    (entry,) = found["obligations"]
    steps = entry["counterexample_to_induction"]["steps"]
    assert [step["action"] for step in steps] == [obligation.action]


@pytest.mark.slow
def test_the_lemmas_exclude_no_action():
    prover = Prover(MultiPaxosProof, frozenset(), Limits())
    everything = (*prover.encoding.lemmas, *prover.encoding.theorems)
    for action in MultiPaxos.ir.actions:
        paths, _ = prover.encoding.paths(action.name)
        queries = [Query(tuple(path.facts), z3.BoolVal(True)) for path in paths]
        assert any(prover.check(query, everything, 0.5) != z3.unsat for query in queries)


@pytest.mark.long
@pytest.mark.parametrize("name", LEMMAS)
def test_without_a_lemma_an_obligation_is_open(name, monkeypatch):
    hints = read_hints(MultiPaxosProof)
    others = tuple(p for p in MultiPaxosProof.ir.properties if p.name != name)
    monkeypatch.setattr(MultiPaxosProof, "ir", replace(MultiPaxosProof.ir, properties=others))
    prover = Prover(MultiPaxosProof, frozenset(), Limits(timeout=4.0))
    assert not all(prover.discharge(o, hints[o]).discharged for o in users_of(name, hints))


@pytest.mark.slow
def test_the_second_solver_confirms_every_query():
    require_cvc5()
    assert {found.answer for found in opinions(MultiPaxosProof)} == {"unsat"}
