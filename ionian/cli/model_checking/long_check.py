"""What a long check suggests instead: the nearest scope that ends, and the proof."""

from collections.abc import Sequence
from dataclasses import replace

from ionian.cli.shared.conditions import asking_check, asking_prove
from ionian.language.unedited import is_unedited
from ionian.model_check.explore.common.scope_lists import nearest_declared_scope
from ionian.model_check.shared.loading.conditions import Claim
from ionian.model_check.shared.running.trace import Origin, shipped_name
from ionian.proofs import SHIPPED
from ionian.spec.language import Protocol


def quicker_commands(protocol: Protocol, claims: Sequence[Claim] = ()) -> list[str]:
    """A line for each command. There are none for a spec without a smaller scope or a proof."""
    origin, lines = Origin.of(protocol), []
    if scope := nearest_declared_scope(protocol):
        # A system of quorums is for one number of nodes.
        arguments = asking_check(replace(origin, scope=scope, quorums=()), claims)
        label = "known to finish" if is_unedited(protocol.ir.place.file) else "a scope of the spec"
        if claims:  # they may prevent the reductions with which that scope is known to finish
            label = "a scope of the spec"
        lines.append(f"{label}: ionian check {arguments}")
    base = next(filter(None, map(shipped_name, type(protocol).__mro__)), "")
    has_proof = base in SHIPPED or any(each.topic for each in protocol.ir.properties)
    if has_proof and not origin.without:
        lines.append(f"for any size: ionian prove {asking_prove(origin.spec, (), claims)}")
    return lines
