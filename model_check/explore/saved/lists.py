"""Resumes a search of 0.10.0 or earlier that ignored the order of a list.

In two cases, the states are computed once more, into a folder within the old one:

- The spec compares lists in opposite orders. Those releases compared only the members, which is
  wrong if there are several. Whether that has happened shows only if each saved state is expanded.
- The spec takes `next`, `min` or `max` of a list, whose entries tied in 0.10.0. The search
  continues with those ties (`former_specs.py`), until it meets entries that tie but differ.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.language.parsing.orders import OppositeLists
from ionian.model_check.explore.common.contract import Save
from ionian.model_check.explore.saved.former_specs import former_spec
from ionian.model_check.explore.saved.options import (
    ORDERED_LISTS,
    asked_of,
    has_ties_in_lists,
)
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Recomputation:
    """Where such a search continues, and what the user is told."""

    save: Save
    warning: str


def recomputation_of(protocol: Protocol, save: Save | None) -> Recomputation | None:
    """None if the search can continue from the saved states, or if there is none to resume."""
    if save is None or not _is_old_search_of(protocol, save):
        return None
    place = next(_comparisons(protocol.ir), None)
    if place is None:
        return recomputation_past_ties(protocol, save) if _inner(save).resume else None
    cause = (
        f"{shown_place(place.file, place.line)}: the release that saved {save.folder} ignored the "
        "order of these lists, so its states may be wrong; they are recomputed"
    )
    return _recomputation(save, cause)


def recomputation_past_ties(protocol: Protocol, save: Save | None) -> Recomputation | None:
    """For a resumed search that has failed. None if ties cannot be the cause."""
    if save is None or not _is_old_search_of(protocol, save) or not has_ties_in_lists(save):
        return None
    spec = type(protocol)
    if former_spec(spec, with_ties=True).ir == former_spec(spec).ir:
        return None
    cause = (
        f"the release that saved {save.folder} ignored the order of a list in `next`, `min` and "
        "`max`, and its search cannot continue; the states are recomputed"
    )
    return _recomputation(save, cause)


def _is_old_search_of(protocol: Protocol, save: Save) -> bool:
    asked = asked_of(save) if save.resume else {}
    is_same = asked.get("spec") == protocol.ir.name and asked.get("scope") == protocol.scope.sizes
    return is_same and ORDERED_LISTS not in asked


def _inner(save: Save) -> Save:
    inner = Save(save.folder / "recomputed")
    return replace(inner, resume=inner.about.exists())


def _recomputation(save: Save, cause: str) -> Recomputation:
    inner = _inner(save)
    return Recomputation(inner, f"{cause}, and the search continues in {inner.folder}")


def _comparisons(spec: ir.ProtocolIR) -> Iterator[ir.Place]:
    mapped = (value for mapping in spec.refinements for _, value in mapping.assignments)
    for node in ir.walk_once((spec.init, *spec.actions, *spec.properties, *mapped)):
        if isinstance(node, ir.Expr):
            yield from (note.place for note in node.notes if isinstance(note, OppositeLists))
    for mapping in spec.refinements:
        assert issubclass(mapping.target, Protocol)
        yield from _comparisons(mapping.target.ir)
