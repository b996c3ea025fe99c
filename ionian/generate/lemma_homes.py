"""Finds the page that lists a lemma or a definition. A proof's page omits what it inherits."""

from functools import cache

from ionian.language.introspection.parse_record import reading_of
from ionian.model_check.explain_proofs.definitions import defined
from ionian.proofs import SHIPPED, shipped_proof

_proof = cache(shipped_proof)
"""Each call would compare the proof with its spec again, and a page asks for hundreds of names."""


@cache
def extended_by(spec: str) -> str | None:
    """The nearest shipped proof that this one extends."""
    names = {cls: name for name, cls in SHIPPED.items()}
    bases = (base.__name__ for base in _proof(spec).__mro__[1:])
    return next((names[base] for base in bases if base in names), None)


@cache
def home_of(spec: str, name: str) -> str:
    """The first proof that has this method or variable exactly as the given one has it."""
    base = extended_by(spec)
    if base is None or name not in _names(base):
        return spec
    own, inherited = (defined(_proof(each), name).texts for each in (spec, base))
    return home_of(base, name) if own == inherited else spec


@cache
def _names(spec: str) -> set[str]:
    proof = _proof(spec)
    dropped = set(proof.dropped_lemmas)
    return {*reading_of(proof).methods, *(v.name for v in proof.ir.variables)} - dropped
