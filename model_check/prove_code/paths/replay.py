"""A run on plain inputs. No solver, no model and no rewritten code takes part in it.

An obligation gets its inputs from a `Run`, and states its assumptions and claims to it. A path
implements `Run` with formulas and *models*, the symbolic stand-ins for Python's values. `Replay`
implements it by looking up each input by its name, and by testing each condition at once. A `Fact`
is a statement about many values, such as all indexes of a list, and supplies its own test.
"""

import re
from bisect import bisect_right
from collections import Counter
from collections.abc import Callable, Mapping
from typing import Any

from ionian.model_check.prove_code.values.run import Fact, Run
from ionian.model_check.prove_code.values.signals import Claim, Guess, PathEnd, Violation

type Scalar = int | bool | bytes | float
type Inputs = Mapping[str, Scalar | Mapping[int, Scalar]]
"""Values by their names. A function keeps each listed value up to the next listed index."""

LONGEST = 300_000
"""A replay gives up at a longer list or log."""
_LONG_LIST = re.compile(r"\[((?:[^\[\],]*, ){6})((?:[^\[\],]*, ){2,}[^\[\],]*)\]")


def _abridged(found: re.Match[str]) -> str:
    return f"[{found[1]}... {found[0].count(', ') + 1} in all]"


class Replay(Run):
    """Runs an obligation in plain CPython, on the values that Z3 has chosen.

    A model may allow more than Python does, so a failed claim on a path may be no bug. Only a
    replay refutes. A replay that passes also shows that the assumptions can hold at all:
    contradictory ones would prove anything.

    It raises Violation at the first false claim, and PathEnd at the first false assumption.
    """

    is_symbolic = False

    def __init__(self, inputs: Inputs, without: str = "") -> None:
        self.without = without
        """A named rule of the spec to switch off, to see whether it is the broken one."""
        self.was_refused = False
        """Whether the code has raised an error that the obligation allows."""
        self.starts_anew = True
        """Whether each object is as its constructor leaves it. The state is then reachable.

        Otherwise a failure may come from a state that the invariant allows, but no real node has.
        """
        self._inputs = inputs
        self._uses: Counter[str] = Counter()
        self.used: dict[str, Any] = {}
        """The inputs that it has read, without those that have their default."""
        self.lines: list[tuple[str, str]] = []
        self.steps: tuple[str, ...] = ()
        """The actions of the spec that it has taken, in order."""
        self.begun: Counter[str] = Counter()
        """How often it has got to each claim, by its sentence."""
        self.observed: list[object] = []
        self.guesses: dict[Guess, None] = {}
        """The guesses that the run has depended on so far, in their order.

        A guess matches a field of the code to one of the proof, for example by its type. A failed
        claim then refutes nothing, because the match may be wrong.
        """
        self.mismatch: Claim | None = None
        """The first field that differs from what its view says, with both values.

        The *view* is the file that relates the code's fields to those of the invariant.
        """
        self.inspect: Callable[[object], None] = lambda _: None
        """Sees each object that the proof builds without its constructor."""

    def _input(self, name: str, default: Any) -> Any:
        self._uses[name] += 1
        label = name if self._uses[name] == 1 else f"{name}#{self._uses[name]}"
        value = self._inputs.get(label, default)
        if value != default:
            self.used[label] = value
        return value

    def new[T: (int, bool, bytes, float)](
        self, name: str, kind: type[T], default: T | None = None
    ) -> Any:
        """The value of an input."""
        return self._input(name, kind() if default is None else default)

    def function[T: (int, bool, bytes, float)](
        self, name: str, kind: type[T], space: str = ""
    ) -> Callable[[int], T]:
        """The value of an input that is a function."""
        table = self._input(f"{name}()", {0: kind()})
        indexes = sorted(table)
        return lambda index: table[indexes[max(bisect_right(indexes, index) - 1, 0)]]

    def for_all(self, low: int, high: int, body: Callable[[int], bool]) -> bool:
        """Whether `body` holds from low to high."""
        return self.first(low, high, lambda index: not body(index)) is None

    def first(self, low: int, high: int, test: Callable[[int], object]) -> int | None:
        """The first index that passes a test."""
        if high - low > LONGEST:
            raise PathEnd
        return next(filter(test, range(low, high + 1)), None)

    def define(self, fact: bool | Fact) -> None:
        """Check an assumption."""
        if isinstance(fact, Fact):
            fact.assume()
        elif not fact:
            raise PathEnd

    def claim(self, claim: Claim | str, goal: bool | Fact) -> None:
        """Count a claim, and check it."""
        self.begun[claim if isinstance(claim, str) else claim.sentence] += 1
        super().claim(claim, goal)

    def demand(self, claim: Claim, goal: bool) -> None:
        """Check a claim."""
        if not goal:
            raise Violation(claim)

    def settle(self) -> None:
        """All claims are checked already."""

    def note_built(self, thing: object) -> None:
        """Let `inspect` see the object before the code changes it."""
        self.inspect(thing)

    def note_steps(self, actions: tuple[str, ...]) -> None:
        """Keep them for the report."""
        self.steps = actions

    def note_guess(self, guess: Guess) -> None:
        """Keep it for the report."""
        self.guesses[guess] = None

    def cite(self, lemma: str) -> None:
        """Note that the run assumes a lemma of the spec, so its state may be unreachable.

        A lemma allows more messages than real nodes send.
        """
        self.starts_anew = False

    def show(self, label: str, text: Callable[[], str]) -> None:
        """Keep a line for the report."""
        self.lines.append((label, _LONG_LIST.sub(_abridged, text())))

    def observe(self, *values: object) -> None:
        """Record values for the comparison with the path."""
        self.observed += values
