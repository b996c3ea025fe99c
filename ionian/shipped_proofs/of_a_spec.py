"""Finds out whether a spec has a proof, and where. This does not load Z3."""

import json
import sys
from contextlib import suppress

from ionian.folders import folder_of
from ionian.language.errors import is_shipped
from ionian.model_check.shared.loading.specs import proof_beside
from ionian.model_check.shared.running.trace import shipped_name
from ionian.model_check.shared.verdicts.same_spec import is_proof_of
from ionian.proofs import HOMES, SHIPPED, module_of
from ionian.spec.language import Protocol, SpecError


def proof_in_file(spec: type[Protocol]) -> type[Protocol]:
    """The class in a spec's file that adds lemmas and changes nothing. Else the spec itself.

    The proof beside a variant counts even if it changes something, so that the check says what.
    """
    if (proof := proof_beside(spec)) is not spec:
        return proof
    members = vars(sys.modules.get(spec.__module__, object)).values()
    subclasses = {each for each in members if isinstance(each, type) and issubclass(each, spec)}
    proofs = [each for each in subclasses if _only_adds_lemmas(each, spec)]
    return proofs[0] if len(proofs) == 1 else spec


def _only_adds_lemmas(proof: type[Protocol], spec: type[Protocol]) -> bool:
    with suppress(SpecError):  # another class of the file may be unfinished
        added = (each for each in proof.ir.properties if each not in spec.ir.properties)
        return any(each.topic for each in added) and is_proof_of(spec, proof)
    return False


def has_proof(spec: type[Protocol]) -> bool:
    """Whether a spec has lemmas, inherits them, or has a proof in its file."""
    return bool(shipped_original(spec)) or has_lemmas(proof_in_file(spec))


def has_lemmas(spec: type[Protocol]) -> bool:
    """Whether a class, or one of its bases, states a lemma."""
    return any(claim.topic for claim in spec.ir.properties)


def extends_shipped_proof(spec: type[Protocol]) -> bool:
    """Whether a class has all of a shipped proof. One of a chapter has only a part."""
    return not {base.__module__ for base in spec.__mro__}.isdisjoint(map(module_of, SHIPPED))


def shipped_original(spec: type[Protocol]) -> str:
    """The name of the nearest spec with a shipped proof: this one or a base. Empty if none."""
    return next((name for name in map(shipped_name, spec.__mro__) if name in SHIPPED), "")


def proved_as_shipped(spec: type[Protocol]) -> set[str]:
    """What the shipped proofs of a spec and of its bases show.

    Their hints say so, even if the spec was edited where it is.
    """
    proved = set[str]()
    for name in HOMES.keys() & map(shipped_name, spec.__mro__):
        file = folder_of("proofs") / "_records" / f"{HOMES[name].replace('/', '-')}.hints.json"
        try:
            proved.update(entry["lemma"] for entry in json.loads(file.read_bytes())["obligations"])
        except OSError, ValueError, KeyError, TypeError:
            # A damaged file must not excuse a lost proof.
            stated = spec.ir.safety_properties
            proved.update(claim.name for claim in stated if is_shipped(claim.place.file))
    return proved
