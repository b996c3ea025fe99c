"""Finds the shipped proof that `prove --suggest` can repair for a spec."""

import importlib
from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace

from ionian.language.unedited import is_unedited
from ionian.model_check.infer_lemmas.repair.claims import Guess, Kind
from ionian.model_check.infer_lemmas.repair.patch import Inherited
from ionian.model_check.prove.preparation.optional_parts import provable_part
from ionian.model_check.shared.loading.specs import split_base
from ionian.model_check.shared.running.trace import shipped_name
from ionian.model_check.shared.words.wording import summary_of
from ionian.proofs import find_proof
from ionian.shipped_proofs.inherited import with_all_lemmas
from ionian.shipped_proofs.of_a_spec import extends_shipped_proof, proved_as_shipped
from ionian.shipped_proofs.weaker_lemmas import weaker_forms_for
from ionian.spec.language import Protocol, SpecError

_WITH_SPARES = ("raft", "multi-paxos")


def inherited_by(reference: str, candidates: type[Protocol] | None = None) -> Inherited | None:
    """The proof of SPEC. None if it has no lemmas of a shipped proof, or they do not fit."""
    written = find_proof(split_base(reference)[0])
    if shipped_name(written):
        return None  # the file of a shipped spec, without its proof
    joined = with_all_lemmas(written)
    proof = with_all_lemmas(find_proof(reference))
    if not extends_shipped_proof(joined) or not issubclass(joined, written):
        return None
    bases = (each for each in proof.__mro__ if issubclass(each, Protocol))
    shipped = next(each for each in bases if each.__module__.startswith("ionian.proofs."))
    spares = [*_guesses(candidates, proof, Kind.OFFERED)] if candidates else []
    recorders = ()
    for name in (name for name in map(shipped_name, proof.__mro__) if name in _WITH_SPARES):
        # An edit in place may have removed what they use.
        with suppress(SpecError, ImportError):
            module = f"{__package__}.spare_lemmas.{name.replace('-', '_')}"
            known = importlib.import_module(module)
            spares += _guesses(known.Spares, proof, Kind.SPARE)
            recorders = known.RECORDERS
    if forms := weaker_forms_for(proof):
        for guess in _guesses(forms.proof, proof, Kind.SPARE):
            strong = forms.implied_by.get(guess.name)
            spares.append(replace(guess, name=strong, kind=Kind.WEAKER) if strong else guess)
    properties = {each.name for each in proof.ir.safety_properties if not each.topic}
    return Inherited(
        written=written,
        bases=() if joined is written else joined.__bases__,
        proof=proof,
        parent=provable_part(lambda: shipped).ir if is_unedited(shipped.ir.place.file) else None,
        required=frozenset(properties & proved_as_shipped(proof)),
        spares=tuple(spares),
        recorders=recorders,
    )


def _guesses(source: type[Protocol], proof: type[Protocol], kind: Kind) -> Iterator[Guess]:
    """The further invariants of a class, as far as the proof has their variables."""
    variables = {variable.name for variable in proof.ir.variables}
    for each in source.ir.of_kind("invariant"):
        doc = summary_of(each.doc)
        guess = Guess(name=each.name, body=each.body, doc=doc, kind=kind, uses=each.uses)
        if not hasattr(proof, each.name) and guess.reads <= variables:
            yield guess
