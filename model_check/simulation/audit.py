"""Audits native random walks: CPython repeats a sample of their steps."""

from dataclasses import dataclass

from ionian.model_check.explore.common.contract import AuditError
from ionian.model_check.explore.search.audit.reference import Reference
from ionian.spec.language import State


@dataclass(frozen=True)
class WalkStep:
    """What compiled code did in one state of a walk. `after` is None if the walk ended there."""

    state: State
    successors: list[State]
    after: State | None


def audit_step(reference: Reference, claimed: WalkStep) -> None:
    """Raise AuditError unless CPython finds the same successors, and all properties true."""
    state, after = claimed.state, claimed.after
    reference.demand_invariants(state, "a state of a walk")
    if list(reference.steps(state).enabled.values()) != claimed.successors:
        raise AuditError.at(state, "compiled code and CPython take different steps")
    if after is None:
        return
    if name := reference.violated_by(state, after):
        raise AuditError.at(state, f"`{name}` is false for a step of a walk")
    reference.demand_invariants(after, "a state of a walk")
