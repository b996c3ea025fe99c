"""Enforces `--max-memory` while a formula is built and solved."""

from collections.abc import Iterator
from contextlib import contextmanager

from ionian.model_check.bounded.circuit import memory_check
from ionian.model_check.explore.common import memory

LEAST = 100_000_000
"""In bytes. Z3 and Python may take this much more even for a small formula."""


@contextmanager
def memory_limit(max_memory: int | None) -> Iterator[None]:
    """Let the body's formulas add this many bytes; with None, as many as a search may hold."""
    most, before = memory.limit_of(max_memory), memory.held()

    def check() -> None:
        if (added := memory.held() - before) > LEAST:
            memory.end_above(most, added)

    token = memory_check.set(check)
    try:
        yield
    finally:
        memory_check.reset(token)
