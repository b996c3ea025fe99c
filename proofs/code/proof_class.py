"""Checks that the proof of a spec composes with that of the code.

The code is compared with one class, and safety is proved for another, which extends it. The two
must be the same spec, and the proof must cover the code's numbers, which have no greatest one.
"""

from ionian.language import ir
from ionian.model_check.shared.running.scope_bounds import exceeding
from ionian.model_check.shared.running.sort_ends import sorts_with_an_end
from ionian.model_check.shared.verdicts.same_spec import check_same_spec, replaced_lemmas


def check_proof_class(spec: ir.ProtocolIR, proof: ir.ProtocolIR) -> None:
    """Raise SpecError unless a proof covers each step that code may take as a step of the spec."""
    _refuse_ends(proof)
    check_same_spec(spec, proof)
    # A mapping function may cite a lemma of the spec.
    for lemma in replaced_lemmas(spec, proof):
        advice = f"move this change to {spec.name}"
        raise proof.place.error(f"{proof.name} changes the lemma `{lemma.name}`; {advice}")


def _refuse_ends(proof: ir.ProtocolIR) -> None:
    """Raise SpecError if a proof needs a greatest element of a sort that a step may exceed.

    The spec's proof omits a step beyond the last element of a sort, but the code takes it.
    """
    ends = sorts_with_an_end(proof)
    for name, sorts in exceeding(proof, proof.init, *proof.actions).items() if ends else ():
        for sort in sorted(sorts.intersection(ends), key=str):
            problem = f"this needs a last {sort}, but `{name}` may grow beyond it in the code"
            raise ends[sort].error(f"{problem}; use no ring, and `max` only of stored values")
