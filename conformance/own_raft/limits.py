"""Tells the limits of the harness from the errors of a user's Raft."""

from __future__ import annotations

import shelve
import traceback
from collections.abc import Iterator
from contextlib import contextmanager

from ionian.conformance.own_raft.node import Disk
from ionian.conformance.own_raft.values import is_users
from ionian.spec.language.errors import IonianError, shown_place


@contextmanager
def limits_refused() -> Iterator[None]:
    """A context for the user's code. Raises IonianError if that code meets a limit."""
    try:
        yield
    except BaseException as error:
        frames = traceback.extract_tb(error.__traceback__)
        if type(error) is SystemExit:  # with status 0, it would pass for CONFORMS
            fault = "this line ends the process, which all nodes share; raise an error instead"
        elif _is_of_the_disk(error, frames[-1].filename):
            fix = "use `disk[key]` with a text as key, and a value that pickle can copy"
            fault = f"the disk cannot do this ({error}); {fix}"
        else:
            raise
        last = max(reversed(frames), key=lambda frame: is_users(frame.filename))
        raise IonianError(f"{shown_place(last.filename, last.lineno or 0)}: {fault}") from None


def _is_of_the_disk(error: BaseException, file: str) -> bool:
    """Whether a plain dict would not have raised this error."""
    if isinstance(error, AttributeError) and isinstance(error.obj, Disk):
        return True
    is_unusual = isinstance(error, Exception) and not isinstance(error, KeyError)
    return is_unusual and file == shelve.__file__
