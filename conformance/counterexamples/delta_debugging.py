"""Shrinks a failing run by leaving out events: delta debugging (Zeller and Hildebrandt, 2002)."""

from __future__ import annotations

from collections import Counter
from collections.abc import Callable, Hashable, Sequence
from typing import TypeVar

T = TypeVar("T")


def shrink(
    moves: list[T],
    failing: Callable[[list[T]], list[T] | None],
    kinds: Sequence[Callable[[T], Hashable]] = (),
) -> list[T]:
    """Leave out events as long as the run still fails.

    All events of one kind go first, then halves of the run, quarters and so on.

    Args:
        moves: the events of a failing run.
        failing: repeats a run. Returns the events up to the failure, or None if it does not fail.
        kinds: each gives the kind of an event. Most kinds do not matter for a failure.

    Returns:
        A failing run that does not fail without any one of its events, or any two in a row.
    """

    def attempt(shorter: list[T]) -> None:
        nonlocal moves
        found = failing(shorter) if len(shorter) < len(moves) else None
        if found is not None and len(found) < len(moves):
            moves = found

    for kind in kinds:
        for left_out, count in Counter(map(kind, moves)).most_common():
            if count > 1:
                attempt([move for move in moves if kind(move) != left_out])
    before = len(moves) + 1
    while len(moves) < before:
        before = len(moves)
        for size in (1 << power for power in reversed(range(before.bit_length()))):
            for start in range(len(moves) - size, -1, -max(1, size // 2)):
                attempt(moves[:start] + moves[start + size :])
    return moves
