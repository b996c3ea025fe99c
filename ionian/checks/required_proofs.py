"""The properties without whose proof a check does not pass.

No list of scopes can show what a proof shows. So an edit must keep the proof that its original has.
A property that the edit adds may stay open, and a spec need not have a proof at all.
"""

from ionian.model_check.shared.running.trace import shipped_name
from ionian.proofs import SHIPPED
from ionian.shipped_proofs.of_a_spec import has_proof, proved_as_shipped, shipped_original
from ionian.spec.language import Protocol


def required_of(spec: type[Protocol]) -> frozenset[str]:
    """The spec's lemmas, and the properties of the class for which its proof was first written.

    What a nearer parent has added counts only if that parent's proof shows it, which needs Z3.
    """
    if shipped_original(spec):
        names = proved_as_shipped(spec)
    else:
        first = [spec, *proved_parents(spec)][-1]
        names = {claim.name for claim in first.ir.safety_properties}
    claims = spec.ir.safety_properties
    return frozenset(claim.name for claim in claims if claim.topic or claim.name in names)


def proved_parents(spec: type[Protocol]) -> list[type[Protocol]]:
    """The bases that have a proof, except a shipped one. The nearest comes first."""
    bases = (base for base in spec.__mro__[1:] if issubclass(base, Protocol))
    own = (base for base in bases if base is not Protocol and not _is_shipped(base))
    return [base for base in own if has_proof(base)]


def _is_shipped(base: type[Protocol]) -> bool:
    return shipped_name(base) in SHIPPED or base.__module__.startswith("ionian.proofs.")
