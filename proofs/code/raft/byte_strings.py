"""Commands, states and contexts: any bytes, also those that the core uses itself.

A symbolic string is only its rank among all strings. Each constant that the core compares strings
with has a rank too, of which only the order is known. So a string may equal a constant, or lie on
either side of it.

The *mark* is the prefix with which the core begins an encoded configuration. The other constants
are the reserved contexts with which a node asks whether it was removed. A client may send any of
these bytes too, so the proof must not assume that its strings differ from them.
"""

from collections.abc import Callable
from itertools import pairwise
from types import BuiltinMethodType
from typing import Any

from ionian.conformance.raft.refinement.rules.removal_contexts import MARK, REMOVAL_CONTEXTS
from ionian.model_check.prove_code.paths.inputs import SMALL
from ionian.model_check.prove_code.values import terms
from ionian.model_check.prove_code.values.run import now
from ionian.model_check.prove_code.values.summaries import Summaries
from ionian.model_check.prove_code.values.terms import all_of
from ionian.proofs.code.raft.inner import ENCODED

_AFTER_THE_MARK = MARK[:-1] + bytes([MARK[-1] + 1])
"""The first string after all those that begin with the mark."""
_RANKS = {
    constant: terms.variable(terms.Int, f"rank of {constant!r}")
    for constant in sorted([MARK, *REMOVAL_CONTEXTS, _AFTER_THE_MARK])
}


def has_the_mark(rank: Any) -> Any:
    """For Z3: whether a string begins with the mark, and is longer."""
    low = terms.lift(_RANKS[MARK])
    high = terms.lift(_RANKS[_AFTER_THE_MARK])
    return (low < rank) & (rank < high)


def is_the_pattern(function: object) -> bool:
    """Whether a function tests for a configuration. A bound method has no lasting id."""
    return isinstance(function, BuiltinMethodType) and function == ENCODED.match


class ByteStrings(Summaries):
    """The strings of a path with fixed members. None of them holds a configuration.

    `Log.store` tests `max(entries.commands) > MARK`, and `Raft.read` tests
    `context in removal.CONTEXTS`. This class gives such comparisons both outcomes. If commands were
    assumed to differ from these constants, code that mishandles a client's unusual bytes would be
    proved.
    """

    def __init__(self, usual_mark: int = SMALL + 1) -> None:
        """A replay prefers this rank for the mark. Lower ranks are letters."""
        ranks = list(_RANKS.values())
        now.run.define(all_of(*[low < high for low, high in pairwise([0, *ranks])]))
        usual = [usual_mark, *range(SMALL + 2, SMALL + 2 * len(ranks), 2)]
        now.run.wish(lambda _: [rank == wished for rank, wished in zip(ranks, usual, strict=True)])

    def instead_of(self, function: object) -> Callable[..., Any] | None:
        """Let the pattern for configurations match nothing, which this scope assumes."""
        return (lambda _, /: None) if is_the_pattern(function) else None

    def compare(self, relation: Callable[..., bool], data: bytes, constant: bytes) -> bool:
        """Compare a symbolic string with one of the core's constants, by their ranks."""
        if constant not in _RANKS:
            return super().compare(relation, data, constant)
        return terms.make(terms.Bool, relation, data, _RANKS[constant])

    def starts_with(self, data: bytes, prefix: object) -> bool:
        """`data.startswith(MARK)`, as a range: the strings with one prefix are adjacent."""
        if type(prefix) is not bytes or prefix != MARK:
            return super().starts_with(data, prefix)
        return all_of(data >= MARK, data < _AFTER_THE_MARK)

    def plain(self, rank: int, value: Callable[[Any], Any]) -> bytes | None:
        """Real bytes for a rank in a replay: a constant, or a string that follows it closely."""
        for constant, own in reversed(_RANKS.items()):
            if (distance := rank - value(own)) >= 0:
                return constant + (b"\0" + distance.to_bytes(16).lstrip(b"\0") if distance else b"")
        return None
