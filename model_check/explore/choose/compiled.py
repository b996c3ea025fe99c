"""The native engine's part of the list of searches."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.choose.entries import (
    ONE_PROCESS,
    entry_of,
    state_by_state,
    why_no_diagrams,
    with_all_messages,
)
from ionian.model_check.explore.choose.rounds import after_rounds
from ionian.model_check.explore.common.contract import NotCompilable, Options
from ionian.model_check.explore.common.stages import Cause, Entry
from ionian.model_check.explore.prepare.reduction import locality
from ionian.model_check.explore.prepare.reduction.covering import obstacle
from ionian.model_check.explore.prepare.stage import Prepared, advice_at
from ionian.model_check.explore.search import compiled_searches as searches
from ionian.model_check.explore.search.boxes import applicability, journal
from ionian.model_check.explore.search.decision_diagrams.handover import MAX_TURNS, Handover
from ionian.model_check.explore.search.walks.beside_search import WalksBesideSearch
from ionian.spec.language.errors import is_shipped


def compiled_entries(prepared: Prepared) -> list[Entry]:
    """The compiled searches, each with fewer reductions than the one before."""
    without = replace(prepared, options=replace(prepared.options, rounds=False))
    entries, request = after_rounds(prepared, _searches(without)), prepared.request
    if not request.walks or request.on:  # a whole cluster would wait for this machine's walks
        return entries
    walks = WalksBesideSearch(prepared.protocol, prepared.options)
    return [replace(entry, search=partial(walks.around, entry.search)) for entry in entries]


def _searches(prepared: Prepared) -> list[Entry]:
    asked = prepared.options
    reason = "" if asked.diagrams is False else why_no_diagrams(prepared, asked)
    if asked.diagrams is not False and not reason:
        return _with_diagrams(prepared, asked)
    options = replace(asked, diagrams=False)
    no_diagrams = reason if asked.diagrams or reason == ONE_PROCESS else ""
    entries = []
    for entry in (_with_boxes if options.boxes else _over_states)(prepared, options):
        entries.append(replace(entry, no_diagrams=no_diagrams))
        if entry.options.as_written and entry.options.save:
            unsaved = replace(entry.options, save=None)
            again = entry_of(prepared, entry.name, entry.search, unsaved)
            entries.append(replace(again, only_after=Cause.OLD_FOLDER))
        if entry.options.eager and entry.options.certify:
            # The tables of dead messages are the most intricate reduction, so they are dropped
            # first.
            fewer = replace(entry.options, keeps_dead_messages=True, save=None)
            again = entry_of(prepared, f"{entry.name} with dead messages", entry.search, fewer)
            entries.append(replace(again, only_after=Cause.REJECTED))
    return entries


def _with_diagrams(prepared: Prepared, options: Options) -> list[Entry]:
    """Decision diagrams come first if requested, and otherwise once the search is large."""
    if options.diagrams:
        first = entry_of(prepared, "diagrams", searches.diagrams, options)
        return [first, *_over_states(prepared, options)]
    handover = Handover()
    states = entry_of(prepared, "breadth-first", handover.until_large, options)
    diagrams = replace(states, name="diagrams", search=handover.diagrams)
    return [states, *[diagrams, states] * MAX_TURNS]


def _with_boxes(prepared: Prepared, options: Options) -> list[Entry]:
    """Boxes if the spec allows them, then the searches over states."""
    search = searches.on_ray if prepared.request.on else searches.boxes
    boxes, without = entry_of(prepared, "boxes", search, options), replace(options, boxes=False)
    later = [
        replace(entry, search=partial(searches.after_boxes, entry.search))
        for entry in _over_states(prepared, without)
    ]
    if options.save and options.save.resume and journal.for_states(options.save).about.exists():
        return [replace(entry, no_boxes="the saved search did not use them") for entry in later]
    try:
        with suppress(NotCompilable):  # the search itself reports that
            applicability.locality_of(boxes.protocol(), options)
    except locality.NotLocal as reason:
        return [
            replace(entry, no_boxes=str(reason), warnings=(*_warning(reason), *entry.warnings))
            for entry in _over_states(prepared, without)
        ]
    return [boxes, *later]


def _warning(reason: locality.NotLocal) -> Iterator[str]:
    if isinstance(reason, locality.Unsuited) and not is_shipped(reason.place.file):
        found = f"boxes cannot be used, so the search may take far longer: {reason}"
        yield advice_at(reason.place, found, reason.instead)


def _over_states(prepared: Prepared, options: Options) -> list[Entry]:
    request = prepared.request
    plain = searches.on_ray if request.on else request.search or searches.breadth_first
    if not options.cover or obstacle(options, request.on):
        return state_by_state(prepared, "breadth-first", plain, options)
    return [
        entry_of(prepared, "covering", searches.covering, options),
        entry_of(prepared, "breadth-first", plain, with_all_messages(options)),
    ]
