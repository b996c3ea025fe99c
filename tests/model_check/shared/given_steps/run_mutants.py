"""Ways to break what takes given steps, one bug each: the agreement tests must catch
every one.
"""

from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import Any
from unittest import mock

from ionian.language.types import SetType
from ionian.model_check.shared.given_steps import run as running
from ionian.model_check.shared.given_steps.run import Run
from ionian.model_check.shared.given_steps.run_values import (
    ADDED,
    REMOVED,
    WHOLE,
    Cells,
    Change,
    Entries,
    Members,
    undo,
)
from ionian.spec.language import Protocol, Window


def _undoes_all_but(
    kept: Callable[[Any, Any, Any], bool],
) -> Callable[[dict[str, Any], Change], None]:
    """`undo` that leaves some changes as they are: told by what the run holds, the key, and what
    was before.
    """

    def broken(variables: dict[str, Any], change: Change) -> None:
        if not kept(variables[change[0]], *change[1:]):
            undo(variables, change)

    return broken


def _all_sets(cls: type[Protocol]) -> frozenset[str]:
    return frozenset(v.name for v in cls.ir.variables if isinstance(v.type, SetType))


def _adds_in_silence(self: Members, others: Any) -> Members:
    for member in others:
        self.add(member)
    return self


def _stores_in_silence(self: Cells, key: Any, value: Any) -> None:
    dict.__setitem__(self, key, running.live(value))


def _unchecked_window(self: Entries, after: Any, last: Any) -> Window[Any, Any]:
    return Window(self.index, after, tuple(self.entries[int(after) : int(last)]))


def _unchecked_extension(self: Entries, window: Window[Any, Any]) -> Entries:
    return self._longer(window.entries[max(0, self._length - int(window.after)) :])


_MUTANTS: dict[str, tuple[object, str, Any]] = {
    "locals change with the state": (running, "changed_in_place", _all_sets),
    "a refused step is taken halfway": (Run, "_give_up", lambda self, mark, before: None),
    "members that came stay": (
        running,
        "undo",
        _undoes_all_but(lambda held, key, before: isinstance(held, Members) and before == ADDED),
    ),
    "members that went stay away": (
        running,
        "undo",
        _undoes_all_but(lambda held, key, before: isinstance(held, Members) and before == REMOVED),
    ),
    "entries of maps are not undone": (
        running,
        "undo",
        _undoes_all_but(lambda held, key, before: isinstance(held, Cells)),
    ),
    "whole variables are not undone": (
        running,
        "undo",
        _undoes_all_but(lambda held, key, before: key is WHOLE),
    ),
    "an insertion is not noted": (Members, "__ior__", _adds_in_silence),
    "an intersection is not noted": (Members, "__iand__", set.__iand__),
    "an entry of a map is not noted": (Cells, "__setitem__", _stores_in_silence),
    "sequences grow without end": (Entries, "append", lambda self, entry: self._longer((entry,))),
    "a sequence grows with the longer one": (Entries, "entries", property(lambda self: self._held)),
    "position 0 holds the last entry": (
        Entries,
        "__getitem__",
        lambda self, position: self.entries[int(position) - 1],
    ),
    "windows reach beyond the end": (Entries, "window", _unchecked_window),
    "an extension leaves a gap": (Entries, "extend", _unchecked_extension),
}

NAMES = tuple(_MUTANTS)


@contextmanager
def applied(name: str) -> Iterator[None]:
    """The engine with one bug."""
    owner, attribute, value = _MUTANTS[name]
    with mock.patch.object(owner, attribute, value):
        yield
