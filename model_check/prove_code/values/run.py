"""The interface through which an obligation makes inputs, assumptions and claims.

An obligation is an ordinary function, such as:

    index = now.run.new("index", int)
    now.run.assume(index >= 0)
    log.commit_to(index)
    now.run.claim("the commit index is not negative", log.commit_index >= 0)

On a path, `index` is a variable, and Z3 proves the claim. In a replay, it is a number from a
counterexample, and CPython evaluates the claim. `../paths` implements both kinds of `Run`.
"""

from abc import ABC, abstractmethod
from collections.abc import Callable, Iterator
from contextlib import contextmanager
from typing import TYPE_CHECKING, cast

from ionian.model_check.prove_code.values.signals import Claim, Guess, Undecided

if TYPE_CHECKING:
    from ionian.model_check.prove_code.paths.path import Path
    from ionian.model_check.prove_code.values.terms import Bool
    from ionian.model_check.prove_code.values.writes import Writes


class Fact(ABC):
    """A statement about many values at once. It is more than a truth value.

    "The tail agrees with the spec's log at each index" has no single formula. It is assumed in one
    way and claimed in another. As a plain object, it would simply count as true.
    """

    def __bool__(self) -> bool:
        raise Undecided("a statement about all indexes within another one is not modelled")

    @abstractmethod
    def assume(self) -> None:
        """Consider only inputs for which it holds."""

    @abstractmethod
    def claim(self, claim: Claim) -> None:
        """Require that it holds. A failure is reported as `claim`."""


class Run(ABC):
    """What an obligation may ask of the run in progress.

    A path and a replay both implement it, so one text states each claim for the proof and for its
    counterexample. With two texts, CPython could confirm something else than Z3 has proved.
    """

    is_symbolic: bool
    advice = ""
    """What to do about a field without a shape."""
    without = ""
    """A rule of the spec that a replay removes, to see whether it is the broken one."""
    writes: Writes
    """Which objects may change. Only a path has it."""
    skips_asserts = False
    """If this holds, an `assert` may fail. A path then goes on, as `python -O` does."""

    @abstractmethod
    def new[T: (int, bool, bytes, float)](
        self, name: str, kind: type[T], default: T | None = None
    ) -> T:
        """An arbitrary value, each time another. A replay without this input takes the default."""

    @abstractmethod
    def function[T: (int, bool, bytes, float)](
        self, name: str, kind: type[T], space: str = ""
    ) -> Callable[[int], T]:
        """An arbitrary function of an index. Facts of one space are used at the same indexes."""

    @abstractmethod
    def for_all(self, low: int, high: int, body: Callable[[int], bool]) -> bool | Fact:
        """That `body` holds from low to high. It must not fork on its index."""

    @abstractmethod
    def first(self, low: int, high: int, test: Callable[[int], object]) -> int | None:
        """The first index from low to high at which a test without effects holds or raises."""

    @abstractmethod
    def define(self, fact: bool | Fact) -> None:
        """Restrict new values. The fact must be satisfiable, whatever the earlier values are."""

    @abstractmethod
    def demand(self, claim: Claim, goal: bool) -> None:
        """Require a truth value. `settle` raises Violation if it may be false."""

    @abstractmethod
    def settle(self) -> None:
        """Check the claims so far."""

    def assume(self, fact: bool | Fact) -> None:
        """Consider only inputs with this property."""
        self.settle()  # or the assumption could hide an earlier claim
        self.define(fact)

    def claim(self, claim: Claim | str, goal: bool | Fact) -> None:
        """Require a truth value or a fact."""
        if goal is True:
            return
        stated = Claim(claim) if isinstance(claim, str) else claim
        if isinstance(goal, Fact):
            goal.claim(stated)
        else:
            self.demand(stated, goal)

    def may_be(self, condition: bool) -> bool:
        """Whether a condition is possible here. This does not fork."""
        return condition

    def decide(self, condition: Bool) -> bool:
        """The value of a symbolic condition on this path."""
        raise AssertionError("a replay has no symbolic values")

    def wish(self, wishes: Callable[[list[int]], list[bool]]) -> None:  # noqa: B027  # optional
        """Prefer counterexamples with these properties, given their indexes. No proof uses them."""

    def approximate(self, rewrite: str = "") -> None:  # noqa: B027  # optional
        """Note that a model over-approximates Python, so a replay may take a different path.

        `rewrite` says what the code could do instead, in case a claim then stays open.
        """

    def cite(self, lemma: str) -> None:  # noqa: B027  # optional
        """Note that the proof depends on a lemma of the spec."""

    def note_built(self, thing: object) -> None:  # noqa: B027  # optional
        """Note an object that the proof has made without its constructor."""

    def note_steps(self, actions: tuple[str, ...]) -> None:  # noqa: B027  # optional
        """Note all steps of the spec so far, up to the one whose guards follow."""

    def note_guess(self, guess: Guess) -> None:  # noqa: B027  # optional
        """Note that the run depends on a guess. A replay then refutes nothing."""

    def show(self, label: str, text: Callable[[], str]) -> None:  # noqa: B027  # optional
        """Add a line to the report of a replay."""

    def observe(self, *values: object) -> None:  # noqa: B027  # optional
        """Name the results that a path and its replay must have in common."""


class Now:
    """The current run. A process has one at a time.

    `index > self.commit_index` has no argument for the path that it must fork, so the symbolic
    values find it here.
    """

    __slots__ = ("is_symbolic", "path", "run")

    def __init__(self) -> None:
        self.run: Run
        self.is_symbolic = False
        """While it is false, rewritten code acts as plain code."""
        self.path = cast("Path", None)
        """The same run, while it is symbolic."""


now = Now()


@contextmanager
def running(run: Run | None) -> Iterator[None]:
    """Temporarily make a run the current one. With None, rewritten code acts as plain code."""
    before = cast("Run", getattr(now, "run", None)), now.path, now.is_symbolic
    now.run = run or before[0]
    now.is_symbolic = run is not None and run.is_symbolic
    now.path = cast("Path", run if now.is_symbolic else None)
    try:
        yield
    finally:
        now.run, now.path, now.is_symbolic = before
