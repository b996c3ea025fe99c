"""Notes about where formulas and constants come from, for the readers of exported queries.

No formula depends on them, and the prover never reads them.
"""

from collections.abc import Sequence
from dataclasses import dataclass
from enum import Enum, auto

import z3

from ionian.language.ir.expressions import NOWHERE, Place


class Reason(Enum):
    """Why a path or a goal may assume a fact."""

    GUARD = auto()
    PARAMETER_FITS = auto()
    BOUNDS = auto()
    """A value does not exceed its sort."""
    EACH_ITERATION = auto()
    """The guards and bounds within a loop."""
    IS_TRUE = auto()
    """The test of an `if`, or a local truth value, on the path where it is true."""
    IS_FALSE = auto()
    NO_MATCH = auto()
    """`first` finds nothing."""
    MATCH = auto()
    NO_EARLIER_MATCH = auto()
    DEFINITION = auto()
    """It says what a new constant denotes."""
    SHORT = auto()
    """A variable's sequences fit their sorts of positions."""
    SAME_LENGTH = auto()
    """Two sequences only ever grow together."""


@dataclass(frozen=True)
class Label:
    """The reason for a fact, and the statement or the constant that it concerns."""

    reason: Reason
    place: Place = NOWHERE
    part: Place = NOWHERE
    """Where the condition begins, if it may be one of several in a `require`."""
    rule: str = ""
    constant: z3.ExprRef | None = None
    kind: str = ""
    """The kind of that constant, as `Naming` calls it."""


class NameListener:
    """Is told what new constants denote. This base class ignores it, so a proof pays nothing."""

    def bound(self, name: str, constants: Sequence[z3.ExprRef], value: object = None) -> None:
        """The constants are the parts of a value, which the spec calls `name`."""

    def defined(self, constant: z3.ExprRef, kind: str, key: z3.ExprRef) -> None:
        """`Naming` has made a constant for a related value, a neighbour or an extreme."""
