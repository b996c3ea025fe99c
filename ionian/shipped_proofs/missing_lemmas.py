"""Finds the shipped lemmas that a command has not used, so that its report can point to them.

This decides only advice, and never a verdict.
"""

from contextlib import suppress

from ionian.language import ir
from ionian.language.source import read_text
from ionian.model_check.shared.loading.other_bases import extends_a_proof
from ionian.model_check.shared.loading.specs import file_of
from ionian.model_check.shared.running.derived import instance_like
from ionian.model_check.shared.running.evaluation import guarded
from ionian.proofs import SHIPPED
from ionian.shipped_proofs.inherited import with_all_lemmas
from ionian.spec.language import Protocol, ScopeError, SpecError, State


def proof_of_same_text(spec: type[Protocol]) -> str | None:
    """The name of the shipped proof whose spec has the same text as the file of this class."""
    if extends_a_proof(spec):
        return None
    text = read_text(spec.ir.place.file)
    return next((name for name in SHIPPED if read_text(str(file_of(name))) == text), None)


def excluding_lemma(protocol: Protocol, state: State) -> ir.Property | None:
    """A shipped lemma that is false in a state. None if no lemma that can be evaluated is."""
    try:
        proof = instance_like(protocol, with_all_lemmas(type(protocol)))
    except ScopeError:
        return None
    variables = {variable.name for variable in protocol.ir.variables}
    for lemma in proof.ir.of_kind("invariant"):
        # The state lacks the history that the proof adds.
        if not lemma.topic or not ir.reads(lemma) <= variables:
            continue
        with suppress(SpecError), guarded(proof, f"lemma `{lemma.name}`", state):
            if not proof.holds(lemma, state):
                return lemma
    return None
