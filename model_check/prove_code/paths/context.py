"""The settings and the working state that other packages store on a path.

An obligation configures the engine, say with a loop invariant, and the rules for loops and views
must remember where they are. Each path runs from the beginning, so a global would carry such state
from one path into the next. These records are made anew for each path.

The module that a field names says why its use is sound. In this folder, no fact and no claim
depends on these fields.
"""

from collections.abc import Callable, Sequence
from dataclasses import dataclass, field
from types import CodeType
from typing import Any, NamedTuple

from ionian.model_check.prove_code.values.choices import Case
from ionian.model_check.prove_code.values.reals import Timing
from ionian.model_check.prove_code.values.signals import Undecided
from ionian.model_check.prove_code.values.summaries import Summaries


class Focus(NamedTuple):
    """The places of one watched node, and of one of the two watched keys of an open dict."""

    node: int
    key: int


@dataclass(eq=False)
class Setup:
    """What an obligation may set before it calls the code. The defaults assume nothing."""

    frame: Any = None
    """The `Frame` that says what an unbounded loop may change (`code/loops.py`)."""
    summaries: Summaries = field(default_factory=Summaries)
    """The formulas in place of code that another obligation checks (`values/summaries.py`)."""
    timing: Timing = field(default_factory=Timing)
    """The options from which the code may compute a duration (`values/reals.py`)."""
    apart: tuple[object, ...] = ()
    """The checks that run on paths of their own (`code/merging.py`)."""
    after_if: Callable[[CodeType], None] | None = None
    """Called after each `if`. It may claim the invariant and end (`code/cut_points.py`)."""
    iterables: list[object] = field(default_factory=list)
    """The arguments that may be any kind of collection (`values/iterables.py`)."""
    watched: set[int] = field(default_factory=set)
    """The ids of the lists whose change no join may blur, for a claim (`code/joins.py`)."""
    focus: Focus | None = None
    """The only items that a user's clause sees at present (`proving/obligations.py`)."""


@dataclass(slots=True)
class InLoops:
    """The unbounded loops that a path has entered (`code/loops.py`)."""

    changes: list[list[str]] = field(default_factory=list)
    """For each loop so far: the changes since its start that its frame does not allow."""
    is_in_a_round: bool = False
    """Whether a loop over a cluster of any size has begun the iteration of a watched node."""
    summing: Any = None
    """The `Summing` of a `sum` that is reading a generator."""
    sources: Sequence[object] = ()
    """The lists that the latest loop runs over. It must not change them."""
    refusals: dict[str, Callable[[], Undecided]] = field(default_factory=dict)
    """For a field such as `Raft.timeout`: a better error if an iteration assigns to it."""

    def runs_over(self, container: object) -> bool:
        """Whether the latest loop takes its items from this container."""
        return any(container is each for each in self.sources)


@dataclass(slots=True)
class InView:
    """The state of `view.py`, whose functions translate between the real node and the proof's."""

    is_running: bool = False
    """Whether a function of the view is running (`views/confinement.py`)."""
    extremes: dict[int, tuple[object, list[Case[object]]]] | None = None
    """By its id: each `max` or `min` over the nodes, and what it may be (`views/rebuild.py`)."""
