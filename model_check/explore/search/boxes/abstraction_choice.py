"""Chooses what to over-approximate, by trials at a small scope. Every choice is sound."""

from collections.abc import Collection
from contextlib import suppress
from dataclasses import replace
from functools import partial

from ionian.language.declarations.scope_sizes import kind_names
from ionian.model_check.explore.common.contract import Options
from ionian.model_check.explore.common.scope_lists import ScopeList, small_scope_of
from ionian.model_check.explore.prepare.reduction.locality import NotLocal
from ionian.model_check.explore.search.boxes.program import BoxProgram
from ionian.model_check.explore.search.boxes.store import BoxEngine
from ionian.model_check.explore.search.boxes.sweep import Sweep
from ionian.model_check.explore.search.boxes.worker import Relaxation
from ionian.model_check.explore.search.boxes.worker_pool import WorkerPool
from ionian.spec.language import IonianError, Protocol, Scope

_ENOUGH_BOXES, _MAX_BOXES = 15_000, 200_000
"""A trial starts no new round after the first number. All trials end at the second."""


def relaxation_choices(program: BoxProgram) -> dict[str, Relaxation]:
    """Everything that may be relaxed, by name: joint actions, and kinds of messages."""
    joint = enumerate(program.locality.joint, 1)
    actions = {o.action.name: Relaxation(permits=1 << i) for i, o in joint if o.may_be_relaxed}
    return actions | {name: Relaxation(kinds=1 << i) for i, name in enumerate(program.kinds)}


def relaxation_of(program: BoxProgram, names: Collection[str]) -> Relaxation:
    """The relaxation of the named actions and kinds of messages."""
    chosen = [choice for name, choice in relaxation_choices(program).items() if name in names]
    return Relaxation(sum(c.kinds for c in chosen), sum(c.permits for c in chosen))


def small_protocol_of(protocol: Protocol, options: Options) -> Protocol | None:
    """The spec at a small scope. None if the search is small itself, or has no such scope."""
    spec = type(protocol)
    default, sizes = small_scope_of(spec), dict(protocol.scope.sizes)
    if options.start or (default and ScopeList(spec, ()).includes(default, protocol.scope)):
        return None
    for name, sort in protocol.sort_names().items():
        if name in sizes:  # a sort may be switched off
            sizes[name] = min(sizes[name], 1 if sort.position else 2 if sort.ordered else 3)
    for name in kind_names(protocol.ir):
        sizes.pop(name, None)
    try:
        small = spec(Scope(**sizes), without=tuple(protocol.without))
    except IonianError:
        return None
    return None if small.scope == protocol.scope else small


def small_engine_of(small: Protocol, options: Options) -> BoxEngine | None:
    """The engine for the trials. None if the spec does not work at that scope."""
    try:
        engine = BoxEngine(small, replace(options, workers=1))
        engine.await_code()
    except IonianError:
        return None
    return engine


def choose_relaxations(small_engine: BoxEngine) -> list[str]:
    """Add relaxations greedily, as long as all properties still hold at the small scope."""
    chosen: list[str] = []
    with suppress(NotLocal):
        worker_pool = WorkerPool(small_engine)
        for name in relaxation_choices(small_engine.program):
            sweep = Sweep(worker_pool, relaxation_of(small_engine.program, [*chosen, name]))
            while sweep.has_work and sweep.boxes < _ENOUGH_BOXES:
                sweep.round(partial(_demand_small, sweep))
            if not sweep.is_stuck:
                chosen.append(name)
    return chosen


def _demand_small(sweep: Sweep, boxes: int, _: int) -> None:
    if sweep.boxes + boxes > _MAX_BOXES:
        raise NotLocal("even the small scope has many boxes")
