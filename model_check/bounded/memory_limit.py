"""Enforces `--max-memory` while a formula is built and solved."""

from __future__ import annotations

from collections.abc import Iterator
from contextlib import contextmanager
from contextvars import ContextVar
from dataclasses import dataclass

from ionian.model_check.explore.common import memory

LEAST = 100_000_000
"""In bytes. Z3 and Python may take this much more even for a small formula."""


@dataclass(frozen=True)
class _Limit:
    most: int
    held_before: int


_limit: ContextVar[_Limit | None] = ContextVar("memory for formulas", default=None)


@contextmanager
def memory_limit(max_memory: int | None) -> Iterator[None]:
    """Let the body's formulas add this many bytes; with None, as many as a search may hold."""
    token = _limit.set(_Limit(memory.limit_of(max_memory), memory.held()))
    try:
        yield
    finally:
        _limit.reset(token)


def check_memory() -> None:
    """Raise Stopped if there is a limit, and the process has grown beyond it."""
    limit = _limit.get()
    if limit is not None and (added := memory.held() - limit.held_before) > LEAST:
        memory.end_above(limit.most, added)
