"""Shrinks a failing run by leaving out events: delta debugging (Zeller and Hildebrandt, 2002)."""

from collections import Counter
from collections.abc import Callable, Hashable, Sequence

_CHUNKS = 12
"""A quick search tries no chunks that are smaller than this share of the run."""


def shrink[T](
    moves: list[T],
    failing: Callable[[list[T]], list[T] | None],
    kinds: Sequence[Callable[[T], Hashable]] = (),
    is_quick: bool = False,
) -> list[T]:
    """Leave out events as long as the run still fails.

    All events of one kind go first, then halves of the run, quarters and so on.

    Args:
        moves: the events of a failing run.
        failing: repeats a run. Returns the events up to the failure, or None if it does not fail.
        kinds: each gives the kind of an event. Most kinds do not matter for a failure.
        is_quick: leave out only large chunks, and then sweep once over the rest. The whole search
            takes about five attempts for each event, and each attempt repeats the run.

    Returns:
        A failing run. Unless `is_quick`, it needs each of its events, and each two in a row.
    """

    def attempt(shorter: list[T]) -> bool:
        nonlocal moves
        found = failing(shorter) if len(shorter) < len(moves) else None
        if found is None or len(found) >= len(moves):
            return False
        moves = found
        return True

    for kind in kinds:
        for left_out, count in Counter(map(kind, moves)).most_common():
            if count > 1:
                attempt([move for move in moves if kind(move) != left_out])
    before = len(moves) + 1
    while len(moves) < before:
        before = len(moves)
        for size in (1 << power for power in reversed(range(before.bit_length()))):
            if is_quick and size * _CHUNKS < len(moves):
                break
            for start in range(len(moves) - size, -1, -max(1, size // 2)):
                attempt(moves[:start] + moves[start + size :])
        if is_quick:
            _sweep(lambda: moves, attempt)
            break
    return moves


def _sweep[T](present: Callable[[], list[T]], attempt: Callable[[list[T]], bool]) -> None:
    """Go from the end of a run to its start, with chunks that grow while they can be left out."""
    end, size = len(present()), 2
    while end > 0:
        start = max(0, end - size)
        if attempt(present()[:start] + present()[end:]):
            end, size = min(start, len(present())), 2 * size
        elif size > 1:
            size = max(1, (end - start) // 2)
        else:
            end -= 1
