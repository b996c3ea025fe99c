"""Resumes a search of 0.10.0 or earlier whose spec compares lists in opposite orders.

Those releases compared only the members, which is wrong if there are several. Whether that has
happened shows only if each saved state is expanded again. So the states are computed once more,
into a folder within the old one. The old files stay as they are.
"""

from __future__ import annotations

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.common.saved_options import ORDERED_LISTS, asked_of
from ionian.spec.language import Protocol, ir
from ionian.spec.language.errors import shown_place
from ionian.spec.language.parsing.orders import OppositeLists


@dataclass(frozen=True)
class Recomputation:
    """Where such a search continues, and what the user is told."""

    save: Save
    warning: str


def recomputation_of(protocol: Protocol, save: Save | None) -> Recomputation | None:
    """None unless the folder has an old search of such a spec, in the protocol's scope."""
    if save is None or not save.resume:
        return None
    asked = asked_of(save)
    is_same = asked.get("spec") == protocol.ir.name and asked.get("scope") == protocol.scope.sizes
    if ORDERED_LISTS in asked or not is_same:
        return None
    place = next(_comparisons(protocol.ir), None)
    if place is None:
        return None
    inner = Save(save.folder / "recomputed")
    warning = (
        f"{shown_place(place.file, place.line)}: the release that saved {save.folder} ignored the "
        "order of these lists, so its states may be wrong; they are recomputed, and the search "
        f"continues in {inner.folder}"
    )
    return Recomputation(replace(inner, resume=inner.about.exists()), warning)


def _comparisons(spec: ir.ProtocolIR) -> Iterator[ir.Place]:
    mapped = (value for mapping in spec.refinements for _, value in mapping.assignments)
    for node in ir.walk_once((spec.init, *spec.actions, *spec.properties, *mapped)):
        if isinstance(node, ir.Expr):
            yield from (note.place for note in node.notes if isinstance(note, OppositeLists))
    for mapping in spec.refinements:
        assert issubclass(mapping.target, Protocol)
        yield from _comparisons(mapping.target.ir)
