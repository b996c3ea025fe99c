"""What a path notes for its replay and for the report of a failure.

None of this becomes a fact, or decides whether a claim holds. A wrong note can cost a cross-check,
a counterexample or good advice.
"""

from collections.abc import Sequence
from dataclasses import dataclass, field

from ionian.model_check.prove_code.values.terms import Key


@dataclass(slots=True)
class ForReplay:
    """Whether a replay must agree with the path, and on what."""

    condition: bool = True
    """What the inputs of a replay must satisfy besides the facts: no node is unseen."""
    observed: list[object] = field(default_factory=list)
    """The results to compare."""
    is_exact: bool = True
    """False once a model has allowed more than Python does. Results are then not compared."""
    skips_a_check: bool = False
    """Whether the path has left out a check, at which its replay may raise (`code/merging.py`)."""
    miscounted: set[str] = field(default_factory=set)
    """The names that joined branches have not used equally often.

    A replay counts only its own branch, so it gives the next such input another label.
    """


@dataclass(frozen=True, slots=True)
class Caller:
    """A line on the call stack."""

    file: str
    line: int


@dataclass(slots=True)
class ForReport:
    """What may explain a claim that is not proved."""

    entry: str = ""
    """Where the last function that the obligation has called begins."""
    rewrite: str = ""
    """What the code could do instead of the last operation whose model is inexact."""
    callers: Sequence[Caller] = ()
    """The lines that have led to that operation, from the innermost on."""
    asserted: bool = True
    """The condition of the latest `assert` in the code."""
    spellings: dict[Key, str] = field(default_factory=dict)
    """For each input that is a field: how a clause would read it."""
    guessed: dict[str, str] = field(default_factory=dict)
    """For the name of each input of which the invariant says nothing: its field."""
    bounds: set[object] = field(default_factory=set)
    """The keys of the facts that only give those inputs their shapes."""
