"""Chooses the lemmas that complete an edited proof in a small cluster."""

import itertools
from collections import Counter
from collections.abc import Callable, Collection, Iterable, Iterator, Mapping
from dataclasses import dataclass

from ionian.language import ir
from ionian.language.errors import is_shipped
from ionian.model_check.infer_lemmas.repair.claims import Claim, Goal, Guess
from ionian.model_check.infer_lemmas.repair.expressions import free
from ionian.model_check.infer_lemmas.repair.guesses import Guesser
from ionian.model_check.infer_lemmas.repair.patch import Inherited
from ionian.model_check.infer_lemmas.repair.samples import Samples
from ionian.model_check.infer_lemmas.repair.sieve import Effort, Sieve
from ionian.model_check.infer_lemmas.repair.weakening import weaker_forms
from ionian.model_check.prove.hints.proof_hints import read_hints, with_supports, with_users
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import Obligation, obligations_of
from ionian.platforms.deadline import check_deadline
from ionian.spec.language import Protocol, State

_MAX_WEAKENINGS = 4
_QUESTIONS_PER_GOAL = 300
"""To the SAT solver, for one goal and one batch of guesses."""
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
        effort: Effort,
        show: Callable[[str], None],
    ) -> None:
        self._inherited = inherited
        self._cluster = cluster
        self._show = show
        self._settled = settled
        self._samples = Samples(cluster, inherited.names)
        self._effort = effort
        self._sieve = Sieve(cluster, self._samples, effort)
        spec = cluster.ir
        theorems = cluster.theorems
        stated = spec.safety_properties
        self._hints = read_hints(type(cluster))
        claims = [Claim(p.name, p.body, p.on_step, p.name in theorems) for p in stated]
        claims += [Claim(name) for name in (DEFINED, *(each.name for each in spec.refinements))]
        self._claims = {claim.name: claim for claim in claims}
        self._lemmas = {p.name for p in stated if p.topic and is_shipped(p.place.file)}
        own = {p.name for p in stated if p.topic} - self._lemmas
        self._needed = with_supports({DEFINED, *inherited.required, *own}, self._hints)
        self._wanted = with_supports(self._claims.keys() - self._lemmas, self._hints)
        """With the added invariants and the refinements, which are given up if nothing helps."""
        hinted = {obligation.lemma for obligation in self._hints}
        proved = [claim for claim in claims if claim.is_assumed and claim.name in hinted]
        parent = inherited.parent or spec
        old = {v.name for v in parent.variables} if inherited.parent else _read_by(proved)
        new = [variable.name for variable in spec.variables if variable.name not in old]
        self._guesser = Guesser(spec, parent, new, proved)
        removals = ir.walk_once(spec.actions)
        self._unstable = {n.variable for n in removals if isinstance(n, ir.Store | ir.Remove)} & old
        self._unstable -= {each.name for each in spec.variables if each.kind == "history"}
        self._guesses: dict[Guess, int] = {}
        self._alive: list[Guess] = []
        self._failures = Counter[Guess]()
        self._given_up: list[str] = []
        self._weakenings = 0
        self._batches = self._new_guesses()
        self.refuted: set[str] = set()
        """The claims that were found to be false in a reachable state."""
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
            # A claim that is false goes first. The others may only be stuck because of it.
            false = {g.claim.name for g in choice.stuck if self._samples.refutes(g.claim)}
            self.refuted |= false
            if stuck & self._wanted and (batch := next(self._batches, None)) is not None:
                self._add(batch)
            elif not (lost := false or stuck) & self._needed:
                self._give_up(lost)
            elif self._weakenings < _MAX_WEAKENINGS and lost & self._needed & self._lemmas:
                self._weakenings += 1
                self._give_up(lost & self._lemmas)
            else:
                return self.closest
        return choice

    def do_without(self, name: str) -> bool:
        """Give up a claim and those that rest on it, unless the required properties need it."""
        if name not in self._claims or name in self._needed:
            return False
        self._give_up(with_users({name}, self._hints) & self._claims.keys())
        return True

    def _give_up(self, names: Collection[str]) -> None:
        """No longer assume or prove some claims. A needed lemma may come back in a weaker form."""
        guesses: list[Guess] = []
        for claim in [self._claims.pop(name) for name in sorted(names)]:
            self._given_up.append(claim.name)
            if claim.name in self._needed:
                guesses += (g for g in self._inherited.spares if g.name == claim.name)
                guesses += weaker_forms(claim, self._guesser)
        self.open = [goal for goal in self.open if goal.claim.name not in names]
        self._find_open(lambda o: not self._settled.get(o, set(names)).isdisjoint(names))
        self._add(guesses)

    def avoid(self, guesses: Iterable[Guess]) -> None:
        """Prefer other guesses, because the prover has failed with these."""
        self._failures.update(guesses)
        self._add(next(self._batches, ()))

    def orders_for(self, goal: Obligation, choice: Choice) -> list[Guess]:
        """Further inductive guesses that order two parts of a new record that an action reads.

        If each record points to a lower one, no chain of them is endless. In a small cluster none
        is anyway, so no counterexample shows that such a lemma is needed.
        """
        if goal.lemma in (each.name for each in self._cluster.ir.refinements):
            return []  # an undecided refinement takes long, and a check passes without it
        actions = (each for each in self._cluster.ir.actions if each.name == goal.action)
        read = ir.reads(*actions) & self._guesser.new
        orders = (each for each in self._alive if each.reads <= read and _orders_parts(each.body))
        return [
            guess
            for guess in filter(self._samples.is_plausible, orders)
            if guess not in choice.guesses and self._is_inductive(guess, choice)
        ]

    def _is_inductive(self, guess: Guess, choice: Choice) -> bool:
        given = [*choice.guesses, guess]
        goals = self._sieve.goals_of(guess)
        return not any(self._sieve.counterexample(given, goal) for goal in goals)

    def _find_open(self, is_suspect: Callable[[Obligation], bool]) -> None:
        self._sieve.assume(self._claims.values())
        for each in filter(is_suspect, obligations_of(type(self._cluster))):
            if each.lemma in self._claims:
                goal = Goal(each.action, self._claims[each.lemma])
                self._show(f"looking for a counterexample to {each.label}")
                if goal not in self.open and self._sieve.counterexample([], goal):
                    self.open.append(goal)

    def _new_guesses(self) -> Iterator[Iterable[Guess]]:
        spares = (each for each in self._inherited.spares if not each.restates)
        yield itertools.chain(spares, self._guesser.simple())
        actions = dict.fromkeys(goal.action for goal in self.open)
        yield itertools.chain(self._guesser.conditional(), *map(self._guesser.lost_guards, actions))
        yield self._guesser.with_partners(_read_by(goal.claim for goal in self.open))
        # The others also serve a weaker lemma. These would only try to save a false one.
        if not any(self._samples.refutes(goal.claim) for goal in self.open):
            yield self._guesser.about_old(actions)

    def _add(self, batch: Iterable[Guess]) -> None:
        """Add some guesses. One that was not inductive may be so with these."""
        for guess in batch:
            check_deadline()
            self._show(f"guessing lemmas: {len(self._guesses)} so far")
            if guess.reads and not free(guess.body) and self._samples.admit(guess):
                self._guesses[guess] = self._cost(guess)
        self._alive = list(self._guesses)

    def _cost(self, guess: Guess) -> int:
        nodes = ir.walk(guess.body, into_helpers=False)
        some = sum(isinstance(node, ir.Quantifier) and node.operator == "any" for node in nodes)
        unstable = len(guess.reads & self._unstable)
        return guess.kind + len(nodes) + _UNSTABLE * unstable + _EXISTENTIAL * some

    def _choose(self) -> Choice:
        """Guesses that close the open goals and their own, as far as any do."""
        self._alive.sort(key=lambda guess: (self._failures[guess], self._guesses[guess]))
        # A lemma that nothing needs gets no guess of its own.
        wanted = [goal for goal in self.open if goal.claim.name in self._wanted]
        chosen = list[Guess]()
        stuck = list[Goal]()
        for goal in wanted:
            self._show(f"choosing lemmas for {goal.obligation.label}")
            more = self._inductive(goal, chosen)
            chosen += more or ()
            stuck += [goal] if more is None else []
        chosen = self._fewest(chosen, [goal for goal in wanted if goal not in stuck])
        idle = (goal for goal in self.open if goal not in wanted)
        stuck += [goal for goal in idle if self._sieve.counterexample(chosen, goal)]
        return Choice((*chosen, *self._theorems(chosen)), tuple(self._given_up), tuple(stuck))

    def _inductive(self, first: Goal, chosen: list[Guess]) -> list[Guess] | None:
        """Further guesses that close a goal and their own goals. None if none are found."""
        found = list[Guess]()
        waiting = [first]
        last = self._effort.questions + _QUESTIONS_PER_GOAL
        while waiting:
            goal = waiting.pop(0)
            if (more := self._closing(goal, [*chosen, *found])) is not None:
                found += more
                waiting[:0] = self._goals_of(more)
            elif isinstance(goal.claim, Guess) and self._effort.questions < last:
                # A step breaks it although all guesses hold, so no choice can include it.
                self._alive.remove(goal.claim)
                found = []
                waiting = [first]
            else:
                return None
        return found

    def _closing(self, goal: Goal, chosen: list[Guess]) -> list[Guess] | None:
        """Further guesses that exclude all counterexamples to a goal. None if there are none."""
        more: list[Guess] = []
        while state := self._sieve.counterexample([*chosen, *more], goal):
            if (guess := self._excluding(state, [*chosen, *more, goal.claim])) is None:
                return None
            more.append(guess)
        # The last one has excluded what all the others have left.
        for guess in reversed(more[:-1]):
            rest = [each for each in more if each is not guess]
            more = more if self._sieve.counterexample([*chosen, *rest], goal) else rest
        return more

    def _excluding(self, state: State, used: Collection[Claim]) -> Guess | None:
        for guess in [each for each in self._alive if each.is_assumed and each not in used]:
            if not self._samples.holds(guess, state):
                if self._samples.is_plausible(guess):
                    return guess
                self._alive.remove(guess)
        return None

    def _fewest(self, chosen: list[Guess], goals: list[Goal]) -> list[Guess]:
        """Without the guesses that later ones have made needless."""
        for guess in sorted(chosen, key=self._alive.index, reverse=True):
            rest = [each for each in chosen if each is not guess]
            if not any(
                self._sieve.counterexample(rest, g) for g in (*goals, *self._goals_of(rest))
            ):
                chosen = rest
        return chosen

    def _theorems(self, chosen: list[Guess]) -> Iterable[Guess]:
        """A weaker theorem excludes no state, but spares Z3 a long argument."""
        found: dict[str, Guess] = {}
        theorems = (each for each in self._alive if each.is_theorem and each.name not in found)
        for guess in filter(self._samples.is_plausible, theorems):
            if not self._sieve.counterexample(chosen, *self._goals_of([guess])):
                found[guess.name] = guess
        return found.values()

    def _goals_of(self, guesses: Iterable[Guess]) -> list[Goal]:
        return [goal for guess in guesses for goal in self._sieve.goals_of(guess)]


def _orders_parts(body: ir.Expr) -> bool:
    match body:
        case ir.Quantifier(binders=(_,), body=ir.Compare(operator="<") as order):
            return not ir.reads(order)
    return False


def _read_by(claims: Iterable[Claim]) -> set[str]:
    return {name for claim in claims for name in claim.reads}
