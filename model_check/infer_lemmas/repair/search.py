"""Chooses the lemmas that complete an edited proof in a small cluster."""

import itertools
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.model_check.infer_lemmas.repair.claims import Claim, Goal, Guess, Kind
from ionian.model_check.infer_lemmas.repair.expressions import free
from ionian.model_check.infer_lemmas.repair.guesses import Guesser
from ionian.model_check.infer_lemmas.repair.patch import Inherited
from ionian.model_check.infer_lemmas.repair.sieve import HAS_A_VALUE, Sieve
from ionian.model_check.infer_lemmas.repair.weakening import weaker_forms
from ionian.model_check.prove.hints.proof_hints import read_hints, with_supports
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.spec.language import Protocol

_MAX_GUESSES = 1000
"""Of each batch, only this many are tried, the simplest first."""
_MAX_WEAKENINGS = 4
_UNSTABLE, _EXISTENTIAL = 5, 10
"""What a guess costs for each variable that may shrink, and for each `any`. Z3 finds these hard."""


@dataclass(frozen=True)
class Choice:
    """Some guesses, the claims that they go without, and the goals that they leave open."""

    guesses: tuple[Guess, ...] = ()
    given_up: tuple[str, ...] = ()
    stuck: tuple[Goal, ...] = ()


class Search:
    """The search in one cluster. `settled` has the lemmas of each obligation that still holds."""

    def __init__(
        self,
        inherited: Inherited,
        cluster: Protocol,
        settled: Mapping[Obligation, set[str]],
        show: Callable[[str], None],
    ) -> None:
        self._inherited, self._cluster, self._show = inherited, cluster, show
        self._settled, self._sieve = settled, Sieve(cluster)
        spec, theorems, hints = cluster.ir, cluster.theorems, read_hints(type(cluster))
        stated = spec.safety_properties
        claims = [Claim(p.name, p.body, p.on_step, p.name in theorems) for p in stated]
        claims += [Claim(name) for name in (DEFINED, *(each.name for each in spec.refinements))]
        self._claims = {claim.name: claim for claim in claims}
        self._lemmas = {p.name for p in stated if p.topic and is_shipped(p.place.file)}
        own = {p.name for p in stated if p.topic} - self._lemmas
        self._needed = with_supports({DEFINED, *inherited.required, *own}, hints)
        self._wanted = with_supports(self._claims.keys() - self._lemmas, hints)
        """With the added invariants and the refinements, which are given up if nothing helps."""
        proved = [c for c in claims if c.is_assumed and c.name in {o.lemma for o in hints}]
        parent = inherited.parent.ir if inherited.parent else spec
        old = {v.name for v in parent.variables} if inherited.parent else _read_by(proved)
        new = [variable.name for variable in spec.variables if variable.name not in old]
        self._guesser = Guesser(spec, parent, new, proved)
        removals = ir.walk_once(spec.actions)
        self._unstable = {n.variable for n in removals if isinstance(n, ir.Store | ir.Remove)} & old
        self._unstable -= {each.name for each in spec.variables if each.kind == "history"}
        self._guesses: dict[Guess, int] = {}
        self._texts: set[tuple[str, str]] = set()
        self._alive: list[Guess] = []
        self._failures = Counter[Guess]()
        self._given_up: list[str] = []
        self._weakenings, self._batches = 0, self._new_guesses()
        self.open: list[Goal] = []
        """The goals that have a counterexample without any guess."""
        self._find_open(lambda obligation: obligation not in settled)
        self.closest = Choice(stuck=tuple(self.open))
        """The latest choice before any lemma was weakened."""

    def run(self) -> Choice:
        """A choice that leaves no goal open, or else the closest one."""
        while (choice := self._choose()).stuck:
            stuck = {goal.claim.name for goal in choice.stuck}
            self.closest = self.closest if self._weakenings else choice
            if not stuck & self._wanted:
                self.give_up(stuck)
            elif (batch := next(self._batches, None)) is not None:
                self._sift(batch)
            elif not stuck & self._needed:
                self.give_up(stuck)
            elif self._weakenings < _MAX_WEAKENINGS and stuck & self._needed & self._lemmas:
                self._weakenings += 1
                self.give_up(stuck & self._lemmas)
            else:
                return self.closest
        return choice

    def can_do_without(self, name: str) -> bool:
        """Whether the required properties do not need a claim."""
        return name in self._claims and name not in self._needed

    def give_up(self, names: Collection[str]) -> None:
        """No longer assume or prove some claims. A needed lemma may come back in a weaker form."""
        guesses: list[Guess] = []
        for claim in [self._claims.pop(name) for name in sorted(names)]:
            self._given_up.append(claim.name)
            if claim.name in self._needed:
                guesses += weaker_forms(claim, self._guesser)
        self.open = [goal for goal in self.open if goal.claim.name not in names]
        self._find_open(lambda o: not self._settled.get(o, set(names)).isdisjoint(names))
        self._sift(guesses)

    def avoid(self, guesses: Iterable[Guess]) -> None:
        """Prefer other guesses, because the prover has failed with these."""
        self._failures.update(guesses)

    def _find_open(self, is_suspect: Callable[[Obligation], bool]) -> None:
        self._sieve.assume(self._claims.values())
        places = {"init", "implied", *self._guesser.writes}
        for each in filter(is_suspect, obligations_of(type(self._cluster))):
            if each.lemma in self._claims and each.action in places:
                goal = Goal(each.action, self._claims[each.lemma])
                self._show(f"looking for a counterexample to {each.label}")
                if goal not in self.open and self._sieve.counterexample([], goal):
                    self.open.append(goal)

    def _new_guesses(self) -> Iterator[Iterable[Guess]]:
        actions = dict.fromkeys(goal.action for goal in self.open)
        yield itertools.chain(self._inherited.spares, self._guesser.simple(actions))
        yield self._guesser.conditional()
        yield self._guesser.with_partners(_read_by(goal.claim for goal in self.open))

    def _sift(self, batch: Iterable[Guess]) -> None:
        """Add some guesses, and keep the inductive ones. An earlier one may need a new one."""
        self._show("guessing lemmas")
        costs = {guess: self._cost(guess) for guess in batch if guess.reads and not free(guess.body)}
        usable = filter(self._is_usable, sorted(costs, key=costs.__getitem__))
        self._guesses |= {guess: costs[guess] for guess in itertools.islice(usable, _MAX_GUESSES)}
        self._alive = self._sieve.inductive(
            list(self._guesses),
            lambda left: self._show(f"sifting {len(self._guesses)} guesses; {left} are left"),
        )
        self._sieve.assume(self._claims.values())

    def _cost(self, guess: Guess) -> int:
        nodes = ir.walk(guess.body, into_helpers=False)
        some = sum(isinstance(node, ir.Quantifier) and node.operator == "any" for node in nodes)
        unstable = len(guess.reads & self._unstable)
        return guess.kind + len(nodes) + _UNSTABLE * unstable + _EXISTENTIAL * some

    def _is_usable(self, guess: Guess) -> bool:
        """Whether a guess can be written, is new, and holds in the initial states."""
        text = self._inherited.text_of(guess.body)
        key = (guess.name if guess.restates else "", text)
        if not text or key in self._texts:
            return False
        self._texts.add(key)
        return self._sieve.holds_at_first(guess)

    def _choose(self) -> Choice:
        """For each counterexample, add the first guess that excludes it. Then remove idle ones."""
        self._alive.sort(key=lambda guess: (self._failures[guess], self._guesses[guess]))
        chosen, stuck = list[Guess](), list[Goal]()
        # A lemma that nothing needs gets no guess of its own.
        goals = [goal for goal in self.open if goal.claim.name in self._wanted]
        for goal in goals:
            self._show(f"choosing lemmas for {goal.obligation.label}")
            while answer := self._sieve.counterexample(chosen, goal):
                others = (each for each in self._alive if each not in chosen)
                if guess := next((g for g in others if self._sieve.excludes(g, answer)), None):
                    chosen.append(guess)
                    goals += self._goals_of([guess])
                elif isinstance(goal.claim, Guess):  # it was kept for lack of an answer or a value
                    self._alive.remove(goal.claim)
                    return self._choose()
                else:
                    stuck.append(goal)
                    break
        solved = [goal for goal in goals if goal in self.open and goal not in stuck]
        for guess in sorted(chosen, key=self._alive.index, reverse=True):
            rest = [each for each in chosen if each is not guess]
            if not any(self._sieve.counterexample(rest, g) for g in (*solved, *self._goals_of(rest))):
                chosen = rest
        idle = (goal for goal in self.open if goal not in goals)
        stuck += [goal for goal in idle if self._sieve.counterexample(chosen, goal)]
        return Choice((*chosen, *self._theorems(chosen)), tuple(self._given_up), tuple(stuck))

    def _theorems(self, chosen: list[Guess]) -> Iterable[Guess]:
        """A weaker theorem excludes no state, but spares Z3 a long argument."""
        found: dict[str, Guess] = {}
        for guess in (each for each in self._alive if each.is_theorem):
            goals = self._goals_of([guess])
            if guess.name not in found and not self._sieve.counterexample(chosen, *goals):
                found[guess.name] = guess
        return found.values()

    def _goals_of(self, guesses: Iterable[Guess]) -> list[Goal]:
        return [g for x in guesses for g in (Goal(HAS_A_VALUE, x), *self._sieve.goals_of(x))]


def _read_by(claims: Iterable[Claim]) -> set[str]:
    return {name for claim in claims for name in claim.reads}
