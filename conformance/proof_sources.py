"""The modules that state the proof of a core. It imports none, since a refactor may break them."""

from pathlib import Path

from ionian.model_check.prove_code.proving.trusted_files import imported_by, trusted_files
from ionian.model_check.shared.loading.spec_modules import files_of

_OF_EACH_CORE = ("ionian.checks.code_proofs", "ionian.spec", "ionian.language")
_OWN = {
    "raft": ("code.raft.membership.obligations", "code.raft.view", "raft.durable"),
    "paxos": ("code.paxos.obligations", "code.paxos.view"),
}


def sources_of(name: str, variant: str = "") -> tuple[str, ...]:
    """Those that are loaded by name. `trusted_files` finds all others through their imports."""
    found = [*_OF_EACH_CORE, *[f"ionian.proofs.{module}" for module in _OWN[name]]]
    if variant:
        found += ["ionian.shipped_proofs.code_variants", f"ionian.proofs.{name}"]
        found += [module for file in files_of(Path(variant)) for module in imported_by(file)]
    return tuple(dict.fromkeys(found))


def files_of_real_runs(name: str) -> dict[str, Path]:
    """By module: what the comparison with real runs reads. No cached obligation depends on it."""
    sources = [f"ionian.proofs.code.real_runs.{module}" for module in ("comparison", name)]
    # The hosts are left out with the cores, because the refinement tests check them.
    return trusted_files(sources, "ionian.impl")
