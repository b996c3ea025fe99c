"""Arranges the searches of the native engine: their trials, repetitions and side tasks."""

from collections.abc import Iterator
from dataclasses import replace

from ionian.model_check.explore.choose.entries import entry_of
from ionian.model_check.explore.choose.rounds import around_rounds
from ionian.model_check.explore.common.effort import SideTask, Turns
from ionian.model_check.explore.common.method import Method
from ionian.model_check.explore.common.stages import Cause, Entry
from ionian.model_check.explore.prepare.stage import Prepared
from ionian.model_check.explore.search.walks import time_share


def scheduled(prepared: Prepared, by_method: list[Entry]) -> list[Entry]:
    """The list of searches, from one entry for each method."""
    if by_method[0].method is Method.DIAGRAMS and not prepared.options.diagrams:
        by_method = _once_large(*by_method)
    entries = [each for entry in by_method for each in (entry, *_repetitions(prepared, entry))]
    entries, request = around_rounds(prepared, entries), prepared.request
    if not request.walks or request.on:  # a whole cluster would wait for this machine's walks
        return entries
    walks = SideTask(_walks(prepared))
    return [replace(entry, side_tasks=(*entry.side_tasks, walks)) for entry in entries]


def _once_large(diagrams: Entry, states: Entry) -> list[Entry]:
    from ionian.model_check.explore.search.decision_diagrams.handover import MAX_TURNS, Handover  # noqa: PLC0415  # it loads LLVM

    handover = Handover()
    states = replace(states, search=handover.until_large)
    diagrams = replace(diagrams, search=handover.diagrams, limit=states.limit)
    return [states, *[diagrams, states] * MAX_TURNS]


def _repetitions(prepared: Prepared, entry: Entry) -> Iterator[Entry]:
    """The same search again, for the failures that a small change may cure."""
    name, unsaved = entry.name, replace(entry.options, save=None)
    if entry.options.as_written and entry.options.save:
        again = entry_of(prepared, name, entry.search, unsaved)
        yield replace(again, only_after=Cause.OLD_FOLDER, skipped=entry.skipped)
    if Method.EAGER <= entry.method < Method.ROUNDS and unsaved.certify:
        # The tables of dead messages are the most intricate reduction, so they are dropped first.
        fewer = replace(unsaved, keeps_dead_messages=True)
        again = entry_of(prepared, f"{name} with dead messages", entry.search, fewer)
        yield replace(again, only_after=Cause.REJECTED, skipped=entry.skipped)


def _walks(prepared: Prepared) -> Turns:
    yield time_share.FIRST_TURN
    from ionian.model_check.explore.search.walks.beside_search import WalksBesideSearch  # noqa: PLC0415  # few searches get this far

    return (yield from WalksBesideSearch(prepared.protocol, prepared.options).turns())
