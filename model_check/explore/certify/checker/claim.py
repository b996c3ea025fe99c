"""What a certificate must prove."""

from dataclasses import dataclass

from ionian.language import ir
from ionian.spec.language import Protocol, State


class Rejected(Exception):
    """A certificate does not prove its claim. The message gives the reason."""


@dataclass(frozen=True)
class Claim:
    """Some properties hold. No step is taken from a state that violates a constraint."""

    protocol: Protocol
    initial_states: tuple[State, ...]
    properties: tuple[ir.Property, ...]
    refinement: ir.Refinement | None = None
    constraints: tuple[ir.Property, ...] = ()

    @property
    def mapping(self) -> tuple[ir.Expr, ...]:
        """The expressions of the refinement mapping."""
        return tuple(value for _, value in self.refinement.assignments) if self.refinement else ()
