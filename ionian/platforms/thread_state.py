"""Gives Ionian's own threads some of the thread-local state of the thread that they work for."""

import threading
from collections.abc import Callable

_passed_on: list[tuple[threading.local, str]] = []


def pass_on_to_own_threads(state: threading.local, attribute: str) -> None:
    """Declare an attribute that `with_this_state` copies."""
    _passed_on.append((state, attribute))


def with_this_state[**P, R](work: Callable[P, R]) -> Callable[P, R]:
    """The same function for another thread, which then has the caller's present values."""
    values = [(state, name, getattr(state, name)) for state, name in _passed_on]

    def shared(*arguments: P.args, **keywords: P.kwargs) -> R:
        for state, name, value in values:
            setattr(state, name, value)
        return work(*arguments, **keywords)

    return shared
