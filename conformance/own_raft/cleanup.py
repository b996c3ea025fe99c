"""Ends the nodes of each run when the next run begins."""

import gc
from collections.abc import Callable, Iterator
from contextlib import ExitStack, contextmanager

from ionian.conformance.own_raft.limits import events_bounded
from ionian.conformance.own_raft.output import output_kept
from ionian.platforms import engine_lock

_ends: list[ExitStack] = []
"""What ends the current run; empty outside `one_run_at_a_time`."""


@contextmanager
def one_run_at_a_time() -> Iterator[None]:
    """In this context, a new cluster closes the one before it, and no node reaches the terminal."""
    with engine_lock.held():
        if _ends:
            yield
            return
        with output_kept(), events_bounded():
            _ends.append(ExitStack())
            try:
                yield
            finally:
                _ends.pop().close()
                gc.collect()  # the tasks of a node without `close` complain when they are freed


def begin_run(close: Callable[[], None]) -> None:
    """A cluster is about to make its nodes."""
    for end in _ends:
        end.close()
        end.callback(close)
