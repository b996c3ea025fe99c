"""Runs a function of a view as code under proof that has no effect, and that always returns.

A view is not trusted, so its readers and builders must not influence the proof. One that changed
the node could repair a bug. One that raised an error or looped forever in an unsafe state could
keep that state from reaching its claims. Each of these leaves the proof open, with the view's line.
"""

import traceback
from collections.abc import Callable, Iterator
from contextlib import contextmanager, nullcontext
from functools import partial
from typing import Any, NoReturn

from ionian.language.errors import short_path
from ionian.model_check.prove_code.code import hooks
from ionian.model_check.prove_code.code.loops import Frame
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.signals import PathEnd, Undecided
from ionian.model_check.prove_code.values.writes import fields_of
from ionian.model_check.prove_code.views.file import EDIT_THE_VIEW, Function
from ionian.model_check.prove_code.views.placement import current_view
from ionian.model_check.prove_code.views.viewed import AbstractNode

FOR_EVERY_STATE = "let the view handle each state of the invariant, even an unreachable one"
_MAX_SHOWN = 300
_MAX_DEPTH = 3


class _NoLoop(Frame):
    """Refuses each unbounded loop within a view.

    A path ends after an iteration. So `while unsafe: pass` would hide the unsafe states.
    """

    def check(self) -> NoReturn:
        raise Undecided("a view may not have an unbounded loop", "write a comprehension there")


def _refuse_change(thing: object, name: str) -> NoReturn:
    kind = getattr(type(thing), "stands_for", type(thing)).__name__
    raise Undecided(f"the view changes a {kind}.{name}".rstrip("."), EDIT_THE_VIEW)


@contextmanager
def without_effects(refuse: Callable[[object, str], NoReturn]) -> Iterator[None]:
    """On a path: the code that runs in the body changes nothing, and counts as no call."""
    path = now.path
    outer_frame = path.frame
    tally_count = len(path.tallies)
    path.frame = _NoLoop()
    path.view.is_running = True
    try:
        with path.writes.fenced(refuse):
            yield
    finally:
        path.frame = outer_frame
        path.view.is_running = False
        del path.tallies[tally_count:]  # the spec's quorum is one that the code has counted


def confined(action: Callable[[], object], place: str) -> Any:
    """The result of an action that a line of the view asks for. Raises Undecided."""
    try:
        with without_effects(_refuse_change) if now.is_symbolic else nullcontext():
            return action()
    except PathEnd:
        raise Undecided("the view ends a path before its claims", EDIT_THE_VIEW, place) from None
    except MemoryError, RecursionError:
        raise
    except Exception as error:
        raise _raised(error, place) from None
    except Undecided as doubt:  # a model may refuse to continue after an error
        if not isinstance(doubt.__cause__, Exception):
            raise
        raise _raised(doubt.__cause__, place) from None


def _raised(error: Exception, place: str) -> Undecided:
    frames = traceback.extract_tb(error.__traceback__)
    places = [f"{short_path(frame.filename)}:{frame.lineno}" for frame in frames]
    own = [each for each in places if each.rpartition(":")[0] == place.rpartition(":")[0]]
    place = own[-1] if own else place
    if isinstance(error, AttributeError) and isinstance(error.obj, AbstractNode):
        reason = f"the view reads `{error.name}`, which the abstract node does not give it"
        return Undecided(reason, f"{EDIT_THE_VIEW}. {_limit_of_views()}".rstrip(". "), place)
    reason = f"the view raises {type(error).__name__}: {error}"
    advice = EDIT_THE_VIEW if isinstance(error, NameError) else FOR_EVERY_STATE
    return Undecided(reason, advice, place)


def _limit_of_views() -> str:
    try:
        return current_view().limit
    except LookupError:  # a test reads a node through the view, outside any obligation
        return ""


def run(function: Function, *given: object) -> Any:
    """Call a reader or a builder with as many of these arguments as it takes."""
    arguments = given[: function.parameters]
    try:
        return confined(lambda: hooks.callee(function.call)(*arguments), function.place)
    except Undecided:
        if hasattr(now, "run"):  # an optional reader needs no run
            show_input(function, given[0])
            for before in filter(None, arguments[1:2]):
                now.run.show("before", partial(fields_read_by, function, before))
        raise


def show_input(function: Function, thing: object) -> None:
    """In a replay, show the fields that a function has got and mentions."""
    now.run.show("given", partial(fields_read_by, function, thing))


def fields_read_by(function: Function, thing: object) -> str:
    """The fields of a plain object that a function or its helpers mention, with their values."""

    def mentioned(value: object, prefix: str) -> list[str]:
        found = []
        for name, part in fields_of(value).items() if prefix.count(".") < _MAX_DEPTH else ():
            if name in function.mentions:
                found += mentioned(part, f"{prefix}{name}.") or [f"{prefix}{name}={shown(part)}"]
        return found

    return ", ".join(mentioned(thing, "")) or "no field"


def shown(value: object) -> str:
    """A plain value, for a report."""
    if isinstance(value, list):
        text = f"[{', '.join(map(shown, value))}]"
    elif type(value).__repr__ is object.__repr__:
        fields = [f"{name}={part!r}" for name, part in fields_of(value).items()]
        text = f"{type(value).__name__}({', '.join(fields)})"
    else:
        text = repr(value)
    return text if len(text) <= _MAX_SHOWN else f"{text[:_MAX_SHOWN]}..."
