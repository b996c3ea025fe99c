"""Evaluates guesses under CPython, which is far cheaper than a circuit for each."""

import random
from collections.abc import Callable
from contextlib import suppress
from functools import cached_property
from operator import methodcaller

from ionian.language.values.context import activate
from ionian.language.values.sorts import Undefined
from ionian.model_check.infer_lemmas.language.unparsing import UnwritableError, Writer
from ionian.model_check.infer_lemmas.repair.claims import Claim, Guess
from ionian.model_check.shared.running.width_search import WidthSearch
from ionian.platforms.deadline import check_deadline
from ionian.spec import language
from ionian.spec.language import Protocol, SpecError, State

_STEPS, _STATES = 60_000, 4000
"""The search for reachable states ends after it has tried this many steps, or has these states."""


class Samples:
    """Some reachable states of a cluster. `names` are those of the file that gets the lemmas."""

    def __init__(self, cluster: Protocol, names: dict[str, object]) -> None:
        self._cluster = cluster
        self._names = names
        self._tests: dict[Claim, Callable[[object], bool]] = {}
        self._texts: set[tuple[str, str]] = set()
        self._plausible: dict[Claim, bool] = {}
        self._distinct: dict[frozenset[str], list[object]] = {}

    def admit(self, guess: Guess) -> bool:
        """Compile a guess, unless it is known, or cannot be written in that file."""
        writer = Writer(type(self._cluster))
        try:
            key = (guess.name if guess.restates else "", writer.write(guess.body))
        except UnwritableError:
            return False
        if key in self._texts or any(
            self._names.get(n, c) is not c for n, c in writer.classes.items()
        ):
            return False
        self._texts.add(key)
        names = writer.classes | {name: getattr(language, name) for name in writer.functions}
        self._tests[guess] = eval(f"lambda self: {key[1]}", names)
        return True

    def holds(self, guess: Guess, state: State) -> bool:
        """Whether a guess has a value in a state, and is true."""
        return self._holds(guess, self._cluster.frame(state))

    def is_plausible(self, guess: Claim) -> bool:
        """Whether a guess holds in all the samples."""
        if guess not in self._plausible:
            check_deadline()
            frames = self._differing_in(frozenset(guess.reads))
            wrong = next((i for i, each in enumerate(frames) if not self._holds(guess, each)), None)
            if wrong:
                frames.insert(0, frames.pop(wrong))  # it will refute other guesses too
            self._plausible[guess] = wrong is None
        return self._plausible[guess]

    def refutes(self, claim: Claim) -> bool:
        """Whether one of the spec's own invariants or lemmas is false in a sample."""
        self._tests[claim] = methodcaller(claim.name)
        return claim.body is not None and not claim.on_step and not self.is_plausible(claim)

    def _holds(self, guess: Claim, frame: object) -> bool:
        activate(self._cluster.context)
        try:
            return self._tests[guess](frame)
        except Undefined, LookupError, AttributeError, TypeError, ValueError:
            return False  # it is undefined

    def _differing_in(self, variables: frozenset[str]) -> list[object]:
        if variables not in self._distinct:
            found = {tuple(vars(each)[name] for name in variables): each for each in self._frames}
            self._distinct[variables] = list(found.values())
        return self._distinct[variables]

    @cached_property
    def _frames(self) -> list[object]:
        search = WidthSearch(self._cluster)
        with suppress(SpecError):  # an obligation reports an undefined expression
            while search.waiting and search.spent < _STEPS and len(search.seen) < _STATES:
                check_deadline()
                list(search.expand(search.best()))
        states = random.Random(0).sample(list(search.seen), len(search.seen))
        return [self._cluster.frame(state) for state in states]
