"""The commands that come after a passing check. Each covers more than the one before."""

from __future__ import annotations

from ionian.model_check.shared.running.trace import Origin
from ionian.platforms.shell import joined, quoted
from ionian.proofs import SHIPPED


def next_check(origin: Origin) -> str:
    """After a check that has seen only some runs of a scope."""
    return f"next: ionian check {joined(origin.arguments())}"


def next_proof(origin: Origin) -> str:
    """After a check of a whole scope. Empty if the spec states nothing that `prove` would prove."""
    if origin.spec in SHIPPED:
        return f"next: ionian prove {origin.spec}, for clusters of any size"
    protocol = origin.protocol
    if protocol is None or not (protocol.ir.safety_properties or protocol.ir.refinements):
        return ""
    return f"next: ionian prove {quoted(origin.spec)}"
