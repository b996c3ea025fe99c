"""Ends an event that never returns, as in a loop that lacks its `await`."""

from __future__ import annotations

import signal
import threading
import traceback
from collections.abc import Iterator
from contextlib import contextmanager
from types import FrameType

from ionian.conformance.own_raft.output import present_event
from ionian.conformance.own_raft.values import is_users
from ionian.spec.language.errors import IonianError, shown_place

SECONDS = 5
"""Of processor time, so neither a busy machine nor a debugger ends an event."""


class _Endless(SystemExit):
    """Neither asyncio nor a node's `except Exception` catches this."""


@contextmanager
def events_bounded() -> Iterator[None]:
    """Raises IonianError. Only the main thread on Unix has such a timer."""
    if not hasattr(signal, "setitimer") or threading.current_thread() != threading.main_thread():
        yield
        return
    earlier: int | None = None

    def look(_: int, frame: FrameType | None) -> None:
        nonlocal earlier
        if earlier is not None and earlier == present_event():
            stack = traceback.extract_stack(frame)
            last = max(reversed(stack), key=lambda caller: is_users(caller.filename))
            raise _Endless(shown_place(last.filename, last.lineno or 0))
        earlier = present_event()

    handler = signal.signal(signal.SIGVTALRM, look)
    timer = signal.setitimer(signal.ITIMER_VIRTUAL, SECONDS, SECONDS)
    try:
        yield
    except _Endless as place:
        fix = "let this loop end, or let it wait with `await asyncio.sleep(...)`"
        raise IonianError(f"{place}: a node has run for {SECONDS} s in one event; {fix}") from None
    finally:
        signal.setitimer(signal.ITIMER_VIRTUAL, *timer)
        signal.signal(signal.SIGVTALRM, handler or signal.SIG_DFL)
