"""Finds the class with the liveness theorems that a command names, or that a variant inherits."""

import importlib
from collections.abc import Mapping
from dataclasses import dataclass

from ionian.language.introspection.parse_record import reading_of
from ionian.language.unedited import is_unedited
from ionian.model_check.shared.loading.specs import SHIPPED as SPECS
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import shipped_name
from ionian.model_check.shared.verdicts.same_spec import check_fits_shipped_proof
from ionian.spec.language import Protocol, Scope, SpecError

SHIPPED = {"paxos": "PaxosLiveness", "multi-paxos": "MultiPaxosLiveness", "raft": "RaftLiveness"}
"""The spec's name, and the class."""
_MODULES = {
    "paxos": "ionian.proofs.paxos.liveness",
    "multi-paxos": "ionian.proofs.paxos.multi_paxos.liveness",
    "raft": "ionian.proofs.raft.liveness.proof",
}
_SAMPLED: dict[str, list[dict[str, int]]] = {
    "paxos": [{}, {"ballot": 3}],
    "multi-paxos": [{}, {"acceptor": 3, "ballot": 3}],
    "raft": [{"term": 2}, {"node": 3, "term": 3, "index": 2}],
}
"""Where a variant's fair runs are sampled: the sizes that differ from those of the theorems."""
_ONLY_WITH_PRE_VOTE = ("first_entry", "recovery", "once_faults_end")
_ONLY_WITHOUT_PRE_VOTE = ("perfect_timers",)


@dataclass(frozen=True, kw_only=True)
class InheritedTheorems:
    """A variant, joined with the theorems of the shipped spec `name`."""

    name: str
    joined: type[Protocol]
    new_actions: tuple[str, ...]
    searched: Mapping[str, int]
    """The sizes at which all fair runs can be searched."""
    sampled: tuple[Mapping[str, int], ...]
    """Sizes with at least two terms or ballots."""

    def idle_in(self, scope: Scope) -> tuple[str, ...]:
        """The theorems whose start is never true with the switches of a scope."""
        if self.name != "raft":
            return ()
        return _ONLY_WITHOUT_PRE_VOTE if "pre_vote" in scope.sizes else _ONLY_WITH_PRE_VOTE


def nearest_shipped(spec: type[Protocol]) -> str:
    """The name of the shipped spec whose theorems could be about a class. Empty if none."""
    name = next(filter(None, map(shipped_name, spec.__mro__)), "")
    return "raft" if name == "pre-vote" else name


def inherited_theorems(spec: type[Protocol]) -> InheritedTheorems | None:
    """None for a shipped proof, a class with only its own theorems, or one whose parent has none.

    Raises SpecError if the parent's theorems do not fit the class.
    """
    name = nearest_shipped(spec)
    if name not in SHIPPED:
        return None
    is_joined = any(cls.__module__ == _MODULES[name] for cls in spec.__mro__)
    if reading_of(spec).theorems and (not is_joined or is_unedited(spec.ir.place.file)):
        return None
    proof = find_liveness_proof(name)
    if is_joined or issubclass(proof, spec):
        joined = spec if is_joined else proof
    else:
        from ionian.shipped_proofs import inherited  # noqa: PLC0415  # imports Z3

        base = inherited.with_idle_pre_vote(spec) if name == "raft" else spec
        joined = inherited.joined_with(base, proof)
    known = {action.name for action in proof.ir.actions}
    sizes = {sort: size for sort, size in proof().scope.sizes.items() if sort in spec.scope_names()}
    return InheritedTheorems(
        name=name,
        joined=joined,
        new_actions=tuple(each.name for each in joined.ir.actions if each.name not in known),
        searched=sizes,
        sampled=tuple(sizes | larger for larger in _SAMPLED[name]),
    )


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
