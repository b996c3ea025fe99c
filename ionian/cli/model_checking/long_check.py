"""What a long check suggests instead: the nearest scope that ends, and the proof."""

from __future__ import annotations

from dataclasses import replace

from ionian.model_check.explore.common.scope_lists import nearest_declared_scope
from ionian.model_check.shared.running.trace import Origin, shipped_name
from ionian.platforms.shell import joined, quoted
from ionian.proofs import SHIPPED
from ionian.spec.language import Protocol
from ionian.spec.language.errors import is_shipped


def quicker_commands(protocol: Protocol) -> list[str]:
    """A line for each command. There are none for a spec without a smaller scope or a proof."""
    origin, lines = Origin.of(protocol), []
    if scope := nearest_declared_scope(protocol):
        # A system of quorums is for one number of nodes.
        arguments = joined(replace(origin, scope=scope, quorums=()).arguments())
        label = "known to finish" if is_shipped(protocol.ir.place.file) else "a scope of the spec"
        lines.append(f"{label}: ionian check {arguments}")
    base = next(filter(None, map(shipped_name, type(protocol).__mro__)))
    has_proof = base in SHIPPED or any(each.topic for each in protocol.ir.properties)
    if has_proof and not origin.without:
        lines.append(f"for any size: ionian prove {quoted(origin.spec)}")
    return lines
