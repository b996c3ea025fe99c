"""Finds out more about a proof that has failed, for its report. Nothing here can make it pass."""

import time
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ionian.model_check.bounded.counterexample import Counterexample, explain_failure
from ionian.model_check.cross_check import CrossCheck
from ionian.model_check.prove.counterexamples.cti_records import truth
from ionian.model_check.prove.counterexamples.failing_sizes import smallest_violation
from ionian.model_check.prove.counterexamples.finite_models import (
    LARGER_SLOTS,
    SmallClusters,
    SmallStep,
)
from ionian.model_check.prove.encoding.thresholds.inventory import inventory_of
from ionian.model_check.prove.preparation.optional_parts import with_idle_history
from ionian.model_check.prove.proof_obligations.arithmetic import arithmetic_of
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.prove.result import Proof
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.running.trace import Trace
from ionian.platforms.progress import aside
from ionian.platforms.workers import lacked_memory

_TOO_FEW_FACTS = "the facts about counts are too weak, or a counterexample is large"


def diagnosed(proof: Proof) -> Proof:
    """The proof with the smallest violation, and with counterexamples to induction."""
    if proof.stopped or not proof.open:
        return proof
    with suppress(KeyboardInterrupt):  # the verdict stands without the rest
        proof = _with_smallest_violation(proof)
        found = proof.false_lemma or (proof.cross_check and proof.cross_check.refutation)
        proof = _with_step_of(proof, found.trace) if found else _with_larger_clusters(proof)
    return proof


def _with_smallest_violation(proof: Proof) -> Proof:
    """A removed rule and a single action are questions about the proof, and get no such search."""
    spec, asked = proof.protocol, {outcome.obligation.lemma for outcome in proof.outcomes}
    own = [p.name for p in spec.ir.safety_properties if not p.topic and p.name in asked]
    if not own or proof.without or proof.selection.actions:
        return proof
    known = proof.cross_check.refutation if proof.cross_check else None
    found = smallest_violation(spec, own, known, proof.limits.timeout / 8)
    if found is None:
        return proof
    found = replace(found, trace=with_idle_history(spec, found.trace))
    searched = CrossCheck(seed=proof.limits.seed, refutation=found)
    return replace(proof, cross_check=searched, false_lemma=None)


def _with_step_of(proof: Proof, run: Trace) -> Proof:
    """The step of a run at which the first lemma becomes false answers that lemma's obligation."""
    steps = dict(_first_failures(proof, run))
    outcomes = (
        replace(each, result="sat", counterexample=steps[each.obligation])
        if each.obligation in steps and not each.discharged and each.counterexample is None
        else each
        for each in proof.outcomes
    )
    return replace(proof, outcomes=tuple(outcomes))


def _first_failures(proof: Proof, run: Trace) -> Iterator[tuple[Obligation, SmallStep]]:
    cluster, asked = run.origin.protocol, {outcome.obligation.lemma for outcome in proof.outcomes}
    assert cluster is not None, "a search has made the run"
    claims = [p for p in cluster.ir.safety_properties if p.name in asked]
    for number in range(len(run.states)):
        states = tuple(run.states[: number + 1][-2:])
        steps = tuple(step for step, _ in run.steps[:number][-1:])
        false = [
            p for p in claims if (steps or not p.on_step) and truth(cluster, p, states) is False
        ]
        only_theorems = all(p.name in cluster.theorems for p in false)
        for name in (p.name for p in false):
            action, shown = steps[0].action if steps else INITIATION, (states, steps)
            if only_theorems:
                action, shown = IMPLICATION, (states[-1:], ())
            example = Counterexample(name, *shown, explain_failure(cluster, name, states))
            yield Obligation(action, name), SmallStep(dict(cluster.scope.sizes), example.to_json())
        if false:
            return


def _with_larger_clusters(proof: Proof) -> Proof:
    """The open obligations without a counterexample share the time of one query."""
    facts = arithmetic_of(proof.protocol)
    unexplained = [
        each
        for each in proof.open
        if each.result != "not tried" and each.counterexample is None
        if each.obligation.lemma not in facts and not lacked_memory(each.reason)
    ]
    clusters, ends = SmallClusters(proof.protocol, proof.without, LARGER_SLOTS), time.monotonic()
    better: dict[Obligation, Discharge] = {}
    for each in unexplained:
        obligation, ends = each.obligation, ends + proof.limits.timeout / len(unexplained)
        with aside(f"searching larger clusters for {obligation.label}"):
            step = clusters.find(obligation, ends - time.monotonic(), larger=True)
        if step is not None:
            better[obligation] = replace(each, result="sat", reason="", counterexample=step)
        elif each.result == "sat" and inventory_of(proof.protocol.ir).sized:
            # Z3's model obeys the facts, but there may be no sets of such sizes.
            better[obligation] = replace(each, result="unknown", reason=_TOO_FEW_FACTS)
    outcomes = tuple(better.get(each.obligation, each) for each in proof.outcomes)
    in_vain = (each.obligation for each in outcomes if each.counterexample is None)
    searched = {o: clusters.searched[o] for o in in_vain if o in clusters.searched}
    return replace(proof, outcomes=outcomes, searched=searched)
