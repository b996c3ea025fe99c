"""Enumerates the paths of one obligation, depth first, and holds what they share.

A *script* is the list of decisions that leads to a path. The search begins with the empty script,
and each fork adds another. The paths share their solvers and caches, and collect here what the
verdict needs: the blocks that were reached, and the lemmas that were used.
"""

from collections import Counter
from collections.abc import Collection, Hashable, Iterator
from dataclasses import dataclass, field

from ionian.model_check.prove_code.paths.decisions import Steps
from ionian.model_check.prove_code.paths.facts import Start
from ionian.model_check.prove_code.paths.fingerprints import Fingerprint, fingerprint
from ionian.model_check.prove_code.paths.hints import Fork, Hints
from ionian.model_check.prove_code.paths.path import Path
from ionian.model_check.prove_code.paths.solver import Refuter, Solver
from ionian.model_check.prove_code.values.signals import (
    Claim,
)


@dataclass
class Search:
    """What the paths of one obligation share.

    Each fork leaves the decisions for its other side in `scripts`. The obligation is proved only
    when none is left: a lost script would be a branch that nothing has checked.
    """

    timeout: float
    advice: str
    """What to do about a field without a shape."""
    joins: bool = False
    """Whether branches become one path again (`code/joins.py`)."""
    scripts: list[Steps] = field(default_factory=lambda: [[]])
    forks: Counter[object] = field(default_factory=Counter)
    """How often a condition had both values."""
    starts: dict[Hashable, Start] = field(default_factory=dict)
    defaults: dict[object, object] = field(default_factory=dict)
    """The simplest value of each input, by the key of its term."""
    constants: dict[str, object] = field(default_factory=dict)
    """What constructors have made without a fork (`shapes/constants.py`)."""
    dependencies: set[str] = field(default_factory=set)
    """What the outcome depends on besides the functions that have run (`Program.digest`)."""
    stages: dict[Claim, int] = field(default_factory=dict)
    """Which facts were last enough for a claim, on a path with definitions."""
    lemmas: set[str] = field(default_factory=set)
    reached: set[tuple[str, int]] = field(default_factory=set)
    """The blocks of the code that some input reaches."""
    tested: set[tuple[str, int]] = field(default_factory=set)
    """The blocks that the examples of a test reach (`run_test`)."""
    reached_elsewhere: Collection[tuple[str, int]] = ()
    """The blocks that another obligation reaches. Showing that again would cost a slow query."""
    skipped: set[tuple[str, int]] = field(default_factory=set)
    """The blocks in `reached_elsewhere` that a path may have reached."""
    has_a_real_path: bool = False
    """Whether Z3 has found inputs for some path, and their replay has passed."""
    hints: Hints = field(default_factory=Hints)
    obligation: Fingerprint = ""
    """The obligation's name in the hints."""
    may_be_steered: bool = True
    """Whether to take the hints that change what runs: forks and examples."""
    was_steered: bool = False

    def __post_init__(self) -> None:
        refuter = Refuter(self.hints)
        self.refutes = refuter.refutes
        self.quick = Solver(self.timeout, refuter)
        """The solver for queries without the facts about all indexes."""
        self.near = Solver(self.timeout, refuter)
        """The solver for queries with these facts at a few indexes."""
        self.thorough = Solver(self.timeout, refuter)
        self.small = Solver(self.timeout, refuter)
        """The solver for queries about short lists."""
        self.defining = Solver(self.timeout, refuter)
        """The solver for queries with the definitions."""

    def paths(self) -> Iterator[Path]:
        """All paths. The caller runs the same function on each."""
        while self.scripts:
            yield Path(self, self.scripts.pop())

    def expects_a_fork(self, condition: object) -> bool:
        """Whether the condition with this key is likely to have both values."""
        if self.forks[condition] >= 2:
            return True
        hint = Fork(self.obligation, fingerprint(condition))
        if not self.may_be_steered or hint not in self.hints.forks:
            return False
        self.was_steered = True
        self.hints.used.add(hint)
        return True

    def note_fork(self, condition: object) -> None:
        """Z3 has found both values for the condition with this key."""
        self.forks[condition] += 1
        self.hints.used.add(Fork(self.obligation, fingerprint(condition)))
