"""Finds the core for which a command names a variant."""

import os
from importlib import import_module

from ionian.conformance.mappings.core import Core
from ionian.conformance.mappings.variants import Variant, read_variant
from ionian.spec.language import IonianError

_MODULES = {
    "raft": "raft.refinement.variants",
    "paxos": "paxos.variants",
    "multi_paxos": "multi_paxos.variants",
}
"""Each is imported on request, so that an edit of one core cannot break the proof of another."""


def core_of(implementation: str) -> Core:
    """What an implementation offers to its variants. Raises IonianError."""
    if implementation not in _MODULES:
        problem = f"only the code in impl/ has variants, but not {implementation}"
        raise IonianError(f"{problem}; leave the variant out")
    found: Core = import_module(f"ionian.conformance.{_MODULES[implementation]}").CORE
    return found


def variant_for(implementation: str, file: str | os.PathLike[str]) -> Variant:
    """Read a user's variant from the present text of its file. Raises IonianError."""
    return read_variant(core_of(implementation), file)
