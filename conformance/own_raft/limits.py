"""Reports the limits of the harness, such as an endless event, separately from bugs of the Raft."""

import shelve
import signal
import threading
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType

from ionian.conformance.oracles.describe import is_users
from ionian.conformance.own_raft.node import Disk
from ionian.conformance.own_raft.output import present_event
from ionian.errors import IonianError
from ionian.language.errors import shown_place

SECONDS = 5
"""The limit in processor time, so neither a busy machine nor a debugger ends an event."""
_END_OR_WAIT = "let this loop end, or let it wait with `await asyncio.sleep(...)`"


class _Endless(SystemExit):
    """Neither asyncio nor a node's `except Exception` catches this."""


@contextmanager
def events_bounded(seconds: float | None = None, fix: str = _END_OR_WAIT) -> Iterator[None]:
    """Raises IonianError. Only the main thread on Unix has such a timer."""
    if not hasattr(signal, "setitimer") or threading.current_thread() != threading.main_thread():
        yield
        return
    seconds = seconds or SECONDS
    earlier: int | None = None

    def look(_: int, frame: FrameType | None) -> None:
        nonlocal earlier
        if earlier is not None and earlier == present_event():
            raise _Endless(_users_place(traceback.extract_stack(frame)))
        earlier = present_event()

    handler = signal.signal(signal.SIGVTALRM, look)
    timer = signal.setitimer(signal.ITIMER_VIRTUAL, seconds, seconds)
    try:
        yield
    except _Endless as place:
        raise IonianError(f"{place}: a node has run for {seconds} s in one event; {fix}") from None
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, *timer)
        signal.signal(signal.SIGVTALRM, handler or signal.SIG_DFL)


@contextmanager
def limits_refused() -> Iterator[None]:
    """A context for the user's code. Raises IonianError if that code meets a limit."""
    try:
        yield
    except BaseException as error:
        frames = traceback.extract_tb(error.__traceback__)
        if type(error) is SystemExit:  # with status 0, it would look like CONFORMS
            fault = "this line ends the process, which all nodes share; raise an error instead"
        elif _is_of_the_disk(error, frames[-1].filename):
            fix = "use `disk[key]` with a string as key, and a value that pickle can copy"
            fault = f"the disk cannot do this ({error}); {fix}"
        else:
            raise
        raise IonianError(f"{_users_place(frames)}: {fault}") from None


def _users_place(frames: traceback.StackSummary) -> str:
    last = max(reversed(frames), key=lambda frame: is_users(frame.filename))
    return shown_place(last.filename, last.lineno or 0)


def _is_of_the_disk(error: BaseException, file: str) -> bool:
    """Whether a plain dict would not have raised this error."""
    if isinstance(error, AttributeError) and isinstance(error.obj, Disk):
        return True
    is_unusual = isinstance(error, Exception) and not isinstance(error, KeyError)
    return is_unusual and file == shelve.__file__
