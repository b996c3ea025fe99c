"""The prover for `check`. Few searches ask it anything, and only those wait for Z3 to load."""

from collections.abc import Sequence

from ionian.language import ir
from ionian.platforms.engine_lock import exclusive
from ionian.spec.language import Protocol


@exclusive
def prover(
    protocol: Protocol, wanted: Sequence[ir.Property], invariants: Sequence[ir.Property]
) -> tuple[str, ...]:
    """The names of the wanted properties that hold for as long as the invariants do."""
    from ionian.model_check.prove.implied_properties import proved_beside  # noqa: PLC0415  # it loads Z3

    return proved_beside(protocol, wanted, invariants)
