"""The stage `choose`: the ordered list of searches."""

from __future__ import annotations

from dataclasses import replace
from functools import partial

from ionian.model_check.explore.choose.entries import entry_of, state_by_state, why_no_diagrams
from ionian.model_check.explore.common.contract import unreduced
from ionian.model_check.explore.common.stages import Cause, Entry
from ionian.model_check.explore.prepare.stage import Prepared
from ionian.model_check.explore.search.interpreted_searches import interpreted, search_after_audit


def choose(prepared: Prepared) -> list[Entry]:
    """The searches to try, the fastest first."""
    options, entries = prepared.options, list[Entry]()
    if options.engine == "native":
        from ionian.model_check.explore.choose.compiled import compiled_entries  # noqa: PLC0415  # it loads LLVM

        entries += compiled_entries(prepared)
    if not (options.save or prepared.request.on):  # only the native engine has these
        entries += _interpreted_entries(prepared)
    return [*entries, _after_failed_audit(prepared)]


def _interpreted_entries(prepared: Prepared) -> list[Entry]:
    asked, search = prepared.options, prepared.request.search or interpreted
    options = replace(asked, engine="interpreter", boxes=False, diagrams=False, rounds=False)
    no_boxes = "only the native engine supports them" if asked.boxes else ""
    no_diagrams = why_no_diagrams(prepared, options) if asked.diagrams else ""
    entries = state_by_state(prepared, "interpreter", search, options)
    return [replace(entry, no_boxes=no_boxes, no_diagrams=no_diagrams) for entry in entries]


def _after_failed_audit(prepared: Prepared) -> Entry:
    options = replace(unreduced(prepared.options), engine="interpreter", audit=False)
    search = partial(search_after_audit, prepared.request.search or interpreted)
    return replace(entry_of(prepared, "interpreter", search, options), only_after=Cause.AUDIT)
