"""Gives a proof's history to a variant that has replaced an action by a copy of its lines.

A proof adds its history to an `@inline` helper, such as Raft's `commit_next_entry`. A copy of the
action that has the helper's lines, and not its call, would bypass that history, and no lemma about
it could be proved. So a class that joins the proof and such a copy gets one more base, which adds
the same history to the action itself.
"""

import pkgutil
from dataclasses import dataclass
from types import FunctionType

from ionian.language.introspection.functions import names_of
from ionian.language.introspection.inline_names import means_inline
from ionian.language.rewriting.conversions import written_code


@dataclass(frozen=True)
class HistoryOfCopies:
    """What a proof sets as its `__history_of_copies__`. No user's class has such a name."""

    action: str
    helper: str
    """The `@inline` helper that the action calls, and to which the proof adds history."""
    extension: str
    """As `module:Class`, the class that adds this history to the action. Few proofs import it."""


def extend_copies(cls: type) -> None:
    """Add a base to a new class, if it has a proof and a copy that bypasses the proof's history."""
    history = next(filter(None, map(_history_of, cls.__mro__)), None)
    if history is None:
        return
    copy = _owner_of_copy(cls, history)
    # A class that extends the proof and then replaces the action must write the history itself.
    if copy is None or any(map(_history_of, copy.__mro__)):
        return
    extension = pkgutil.resolve_name(history.extension)
    if extension not in cls.__mro__:
        at = next(i for i, base in enumerate(cls.__bases__) if issubclass(base, copy))
        cls.__bases__ = (*cls.__bases__[:at], extension, *cls.__bases__[at:])


def _history_of(cls: type) -> HistoryOfCopies | None:
    found = vars(cls).get("__history_of_copies__")
    return found if isinstance(found, HistoryOfCopies) else None


def _owner_of_copy(cls: type, history: HistoryOfCopies) -> type | None:
    """The class whose action calls neither the inherited one nor the helper."""
    for owner in cls.__mro__:
        method = vars(owner).get(history.action)
        if isinstance(method, FunctionType):
            called = names_of(written_code(method))
            if history.helper in called and means_inline(owner.__mro__, history.helper):
                return None
            if history.action not in called:
                return owner
    return None
