"""Spares work that keeps nearly all its objects the cost of Python's garbage collector."""

import gc
from collections.abc import Iterator
from contextlib import contextmanager

_RARELY = 1_000_000


@contextmanager
def rare_collections() -> Iterator[None]:
    """Collect garbage rarely. By default, the collector visits all objects again and again."""
    before = gc.get_threshold()
    gc.set_threshold(_RARELY)
    try:
        yield
    finally:
        # Two threads may leave in either order. The one that came first has the usual setting.
        if before[0] != _RARELY:
            gc.set_threshold(*before)
