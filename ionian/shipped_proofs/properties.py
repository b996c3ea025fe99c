"""Finds the records of the properties that a class has from Raft or Paxos.

`ionian why`, the pages in `proofs/` and the explorer draw on these records.
"""

import pkgutil
from collections.abc import Iterable

from ionian.model_check.explain_proofs.names import Names
from ionian.model_check.explain_proofs.property_record import Property
from ionian.model_check.shared.running.trace import shipped_name
from ionian.proofs.paxos.properties import arguments as paxos
from ionian.proofs.raft.properties import arguments as raft
from ionian.spec.language import Protocol

BY_SPEC = {"raft": raft.PROPERTIES, "paxos": paxos.PROPERTIES}
_SYNONYMS = {
    "raft": raft.SYNONYMS | raft.DEPLOYED_SYNONYMS,
    "paxos": paxos.SYNONYMS,
    "multi_paxos": paxos.SYNONYMS,
}


def recorded_base(proof: type[Protocol]) -> str:
    """The spec with records that a class is or extends. Empty if there is none."""
    return _base_among(BY_SPEC, proof)


def _base_among(specs: Iterable[str], proof: type[Protocol]) -> str:
    bases = set(map(shipped_name, proof.__mro__))
    return next((name for name in specs if name.replace("_", "-") in bases), "")


def records_of(proof: type[Protocol]) -> list[Property]:
    """The records of the properties that a class has from Raft or Paxos."""
    stated = {found.name for found in proof.ir.properties}
    return [record for record in BY_SPEC.get(recorded_base(proof), ()) if record.name in stated]


def with_claims(spec: str) -> type[Protocol]:
    """The proof of Raft or Paxos, with the formulas of its claims. Few answers need to load it."""
    found: type[Protocol] = pkgutil.resolve_name(
        f"ionian.proofs.{spec}.properties.claims:{spec.capitalize()}Claims"
    )
    return found


def names_of(proof: type[Protocol]) -> Names:
    """The names of a proof, with the words of its paper."""
    return Names(proof, records_of(proof), _SYNONYMS.get(_base_among(_SYNONYMS, proof), {}))
