"""Chooses what is loose, by searches at a small scope. Any choice is sound; a good one is fast."""

from __future__ import annotations

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.scope_lists import Ladder
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.program import BoxProgram
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.boxes.sweep import Sweep
from ionian.model_check.explore.search.boxes.worker import Looseness
from ionian.model_check.explore.search.boxes.worker_pool import Crew
from ionian.spec.language import IonianError, Protocol, Scope
from ionian.spec.language.declarations.scope_sizes import kind_names

_ENOUGH_BOXES, _MOST_BOXES = 15_000, 200_000
"""A trial begins no round after the first number, and the pilot gives up at the second."""


def loose_choices(program: BoxProgram) -> dict[str, Looseness]:
    """All that may be loose, by name: joint actions, and kinds of messages."""
    joint = enumerate(program.locality.joint, 1)
    actions = {o.action.name: Looseness(permits=1 << i) for i, o in joint if o.may_be_loose}
    return actions | {name: Looseness(kinds=1 << i) for i, name in enumerate(program.kinds)}


def looseness_of(program: BoxProgram, names: Collection[str]) -> Looseness:
    """The looseness in which the named things are loose."""
    chosen = [choice for name, choice in loose_choices(program).items() if name in names]
    return Looseness(sum(c.kinds for c in chosen), sum(c.permits for c in chosen))


def pilot_of(protocol: Protocol, options: Options) -> BoxEngine | None:
    """The spec at a small scope. None if the search is small itself, or has no such scope."""
    spec = type(protocol)
    default, sizes = _small_scope(spec), dict(protocol.scope.sizes)
    if options.start or (default and Ladder(spec, ()).includes(default, protocol.scope)):
        return None
    for name, sort in protocol.sort_names().items():
        if name in sizes:  # a sort may be switched off
            sizes[name] = min(sizes[name], 1 if sort.position else 2 if sort.ordered else 3)
    for name in kind_names(protocol.ir):
        sizes.pop(name, None)
    try:
        small = spec(Scope(**sizes), without=tuple(protocol.without))
        if small.scope == protocol.scope:
            return None
        return BoxEngine(small, replace(options, workers=1))
    except IonianError:
        return None


def _small_scope(spec: type[Protocol]) -> Scope | None:
    """The default scope. A variant that raises that of a shipped spec does not make it small."""
    own = spec.default_scope
    shipped = next(base for base in spec.__mro__ if base.__module__.startswith("ionian.spec."))
    known = getattr(shipped, "default_scope", None)
    return own.replace(**known.sizes) if own and known else own


def choose_loose(pilot: BoxEngine) -> list[str]:
    """Loosen one thing after the other, as long as all properties still hold."""
    chosen: list[str] = []
    with suppress(NotLocal):
        crew = Crew(pilot)
        for name in loose_choices(pilot.program):
            sweep = Sweep(crew, looseness_of(pilot.program, [*chosen, name]))
            while sweep.goes_on and sweep.boxes < _ENOUGH_BOXES:
                sweep.round(partial(_demand_small, sweep))
            if not sweep.is_stuck:
                chosen.append(name)
    return chosen


def _demand_small(sweep: Sweep, boxes: int, _: int) -> None:
    if sweep.boxes + boxes > _MOST_BOXES:
        raise NotLocal("even the small scope has many boxes")
