"""Finds the class with the liveness theorems that a command names."""

import importlib

from ionian.model_check.shared.loading.specs import SHIPPED as SPECS
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.verdicts.same_spec import check_fits_shipped_proof
from ionian.spec.language import Protocol, SpecError

SHIPPED = {"paxos": "PaxosLiveness", "multi-paxos": "MultiPaxosLiveness", "raft": "RaftLiveness"}
"""The spec's name, and the class."""
_MODULES = {
    "paxos": "ionian.proofs.paxos.liveness",
    "multi-paxos": "ionian.proofs.paxos.multi_paxos.liveness",
    "raft": "ionian.proofs.raft.liveness.proof",
}


def find_liveness_proof(reference: str) -> type[Protocol]:
    """The protocol with its liveness theorems that SPEC names."""
    name = reference.replace("_", "-")
    if name in SHIPPED:
        module = importlib.import_module(_MODULES[name])
        found: type[Protocol] = getattr(module, SHIPPED[name])
        # Raft's liveness is proved for its variant with PreVote.
        spec = next(cls for cls in found.__mro__ if cls.__module__.startswith("ionian.spec."))
        check_fits_shipped_proof(spec, found)
        return found
    if name in SPECS:
        instead = f"write {', '.join(SHIPPED)}, or path/to/file.py:ClassName"
        raise SpecError(f"`{reference}` has no liveness proof; {instead}")
    return find_protocol(reference)
