"""Lets an obligation replace a function of the code by a *summary*: a formula for its result.

Some code has no model, or too many paths to run within each caller. An example is the decoding of a
configuration from bytes, since a symbolic byte string is only a rank without content. A proof then
gives its path a subclass of `Summaries`, which the engine asks before each call.

The engine assumes that a summary is right. The proof that supplies it must check it against the
real function in another obligation, as `proofs/code/raft/membership` does.
"""

from collections.abc import Callable
from typing import Protocol

from ionian.model_check.prove_code.values.signals import Undecided

_NO_CONTENT = "the content of a symbolic byte string is not modelled"


class Solution(Protocol):
    """What the solver has chosen for the inputs of a path."""

    def __call__[T](self, value: T, /) -> T:
        """The plain value of a symbolic one."""


class Summaries:
    """The summaries of a path. This class has none; a subclass may give byte strings a content."""

    orders_bytes = False
    """Whether the order of byte strings has a meaning, so that `max` must be exact."""

    def instead_of(self, function: object) -> Callable[..., object] | None:
        """What to call in place of a function or a class. None if it runs as it is."""
        return None

    def compare(self, relation: Callable[..., bool], data: bytes, constant: bytes) -> bool:
        """Compare a symbolic byte string with a plain one."""
        raise Undecided(_NO_CONTENT)

    def starts_with(self, data: bytes, prefix: object) -> bool:
        """`data.startswith(prefix)`."""
        raise Undecided(_NO_CONTENT)

    def concatenate(self, left: bytes, right: bytes) -> bytes:
        """`left + right`."""
        raise Undecided("`+` of a symbolic bytes is not modelled")

    def plain(self, rank: int, value: Solution) -> bytes | None:
        """A byte string with the content that a solution gives to a rank. None if any will do."""
        return None
