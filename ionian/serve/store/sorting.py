"""One call of `sorted` holds Python's lock to its end, even in a thread: heartbeats would stop."""

from __future__ import annotations

import heapq
from collections.abc import Callable, Iterable
from itertools import islice
from typing import Any, TypeVar

T = TypeVar("T")

_RUN = 20_000


def sorted_in_runs(
    items: Iterable[T], key: Callable[[T], Any] = lambda item: item, reverse: bool = False
) -> list[T]:
    """The same as `sorted`, but other threads get their turns."""
    rest = iter(items)
    runs = []
    while run := sorted(islice(rest, _RUN), key=key, reverse=reverse):
        runs.append(run)
    return list(heapq.merge(*runs, key=key, reverse=reverse))
