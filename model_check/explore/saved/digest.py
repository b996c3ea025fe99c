"""The digest by which a saved search recognizes its spec.

A digest includes the *abstract* specs, to which refinement mappings lead. Release 0.10.0 left out
those of their properties that a user had written in `spec/` or `proofs/`. A folder with such a
digest still resumes. That is safe, because no search reads the properties of an abstract spec.
"""

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.saved.former_specs import former_spec
from ionian.model_check.explore.saved.hashed_properties import HASHED_BY_0_10_0
from ionian.model_check.explore.saved.options import asked_of
from ionian.model_check.explore.saved.spec_digest import as_saved, spec_digest, without_properties
from ionian.spec.language import Protocol

_SHIPPED_PACKAGES = ("ionian.spec.", "ionian.proofs.")


def saved_digest(protocol: Protocol, save: Save) -> str:
    """The digest to record in a new folder, or to compare with that of an existing one."""
    spec = as_saved(protocol)
    present = spec_digest(spec)
    recorded = asked_of(save).get("spec digest", present)
    if recorded == present:
        return present
    former = spec_digest(spec, abstract_ir=_as_in_0_10_0)
    return former if recorded == former else present


def _as_in_0_10_0(abstract: type[Protocol]) -> ir.ProtocolIR:
    omitted = set[str]()
    shipped = [c for c in abstract.__mro__ if c.__module__.startswith(_SHIPPED_PACKAGES)]
    for claim in abstract.ir.properties:
        is_defined = any(claim.name in vars(owner) for owner in shipped)
        is_hashed = any(claim.name in HASHED_BY_0_10_0.get(owner.__name__, ()) for owner in shipped)
        if is_defined and not is_hashed and is_shipped(claim.place.file):
            omitted.add(claim.name)
    return without_properties(former_spec(abstract, with_ties=True).ir, omitted)
