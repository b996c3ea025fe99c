"""The order in which lemmas become false along a run, until a property does.

CPython evaluates the lemmas after each step. The *causes* of a broken lemma come from the proof
hints: they are the lemmas that the proof assumes for this step, and that were false already.
Without hints, only the order is known.
"""

from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.model_check.explain_proofs.stored_runs import after
from ionian.model_check.prove.counterexamples.cti_records import truth
from ionian.model_check.prove.proof_obligations.obligations import (
    IMPLICATION,
    INITIATION,
    Obligation,
)
from ionian.model_check.prove.solving.prover import Discharge
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, State, Step

type ProofHints = Mapping[Obligation, Discharge]


@dataclass(frozen=True)
class BrokenLemma:
    """The first step after which a lemma or a property is false; 0 for the initial state."""

    step: int
    lemma: str
    causes: tuple[str, ...]


@dataclass(frozen=True)
class BrokenLemmas:
    """The lemmas that break along a run. A cause comes before its effect."""

    proof: Protocol
    run: Trace
    """The run with the proof's history variables."""
    broken: tuple[BrokenLemma, ...]
    is_whole: bool = True
    """False if the proof could not take the step after the end of `run`."""

    def of_lemma(self, lemma: str) -> BrokenLemma | None:
        """When and why a lemma breaks. None if it holds throughout the run."""
        return next(
            (lemma_break for lemma_break in self.broken if lemma_break.lemma == lemma), None
        )

    def effects_of(self, lemma: str) -> list[BrokenLemma]:
        """The broken lemmas that have this lemma among their causes."""
        return [lemma_break for lemma_break in self.broken if lemma in lemma_break.causes]

    def chain(self) -> list[str]:
        """The longest chain of causes that ends with the violated property."""
        chains: dict[str, list[str]] = {}
        for lemma_break in self.broken:
            longest = max((chains[cause] for cause in lemma_break.causes), key=len, default=[])
            chains[lemma_break.lemma] = [*longest, lemma_break.lemma]
        return chains.get(self.run.violates, [])

    def first(self) -> BrokenLemma:
        """The first broken lemma. Within a step, one that leads to the property is preferred."""
        leading = self.chain()[:-1]
        return min(
            self.broken,
            key=lambda lemma_break: (lemma_break.step, lemma_break.lemma not in leading),
        )

    def read_by_first(self) -> set[str]:
        """The variables that the first broken lemma reads."""
        name = self.first().lemma
        return ir.reads(*(each.body for each in self.proof.ir.properties if each.name == name))

    def by_step(self) -> dict[int, list[str]]:
        """The names that break in each step. The violated property is the last of its step."""
        found: dict[int, list[str]] = {}
        for lemma_break in sorted(
            self.broken, key=lambda f: (f.step, f.lemma == self.run.violates)
        ):
            found.setdefault(lemma_break.step, []).append(lemma_break.lemma)
        return found

    def to_json(self) -> list[dict[str, Any]]:
        """The broken lemmas as JSON values."""
        return [{"step": f.step, "lemma": f.lemma, "causes": list(f.causes)} for f in self.broken]

    def run_as_json(self) -> dict[str, Any]:
        """The run and its broken lemmas as JSON values."""
        return {
            **self.run.origin.to_json(),
            "violates": self.run.violates,
            "steps": [str(step) for step, _ in self.run.steps],
            "dominoes": self.to_json(),
        }


def find_broken_lemmas(proof: type[Protocol], run: Trace, hints: ProofHints) -> BrokenLemmas | None:
    """The lemmas that break along a run of a proof, or of the spec that it extends.

    None if the proof has no initial state that fits the run.
    """
    taken = run if type(run.origin.protocol) is proof else with_history(proof, run)
    if taken is None or taken.origin.protocol is None:
        return None
    cluster = taken.origin.protocol
    broken = tuple(_broken_along(cluster, taken, hints))
    return BrokenLemmas(cluster, taken, broken, len(taken.steps) == len(run.steps))


def with_history(proof: type[Protocol], run: Trace) -> Trace | None:
    """A run of a spec, as far as its proof can take it too. None if no initial state fits."""
    spec = run.origin.protocol
    if spec is None:
        return None
    cluster = proof(spec.scope, without=tuple(spec.without), quorums=spec.quorum_systems)
    initial = next((s for s in cluster.initial_states() if _extends(s, run.initial)), None)
    if initial is None:
        return None
    steps: list[tuple[Step, State]] = []
    for step, expected in run.steps:
        reached = after(cluster, steps[-1][1] if steps else initial, step)
        if reached is None or not _extends(reached, expected):
            break
        steps.append((step, reached))
    return replace(run, origin=Origin.of(cluster), initial=initial, steps=tuple(steps))


def _extends(state: State, part: State) -> bool:
    values = dict(state.items())
    return all(values.get(name, value) == value for name, value in part.items())


def _broken_along(proof: Protocol, run: Trace, hints: ProofHints) -> Iterator[BrokenLemma]:
    # A theorem may follow from the theorems before it.
    ranks = {name: rank for rank, name in enumerate(proof.theorems, start=1)}
    stated = sorted(proof.ir.safety_properties, key=lambda p: (ranks.get(p.name, 0), not p.topic))
    actions = [INITIATION, *(step.action for step, _ in run.steps)]
    already_false: set[str] = set()
    before: list[str] = []
    for number, action in enumerate(actions):
        now: list[str] = []
        for name in (p.name for p in stated if _is_false(proof, p, run, number)):
            if name not in already_false:
                # A theorem follows from lemmas in its own state, a lemma from those before.
                source, false = (IMPLICATION, now) if name in ranks else (action, before)
                known = hints.get(Obligation(source, name))
                assumed = {lemma for path in known.support for lemma in path} if known else set()
                yield BrokenLemma(number, name, tuple(lemma for lemma in false if lemma in assumed))
            now.append(name)
        already_false.update(now)
        before = now


def _is_false(proof: Protocol, stated: ir.Property, run: Trace, number: int) -> bool:
    if stated.on_step and not number:
        return False
    return truth(proof, stated, run.states[max(number - 1, 0) : number + 1]) is False


def first_false(run: Trace, name: str) -> int | None:
    """The first step of a run after which one lemma or property is false."""
    proof = run.origin.protocol
    assert proof is not None, "CPython has taken the run"
    stated = [p for p in proof.ir.safety_properties if p.name == name]
    numbers = range(len(run.states))
    return next((n for p in stated for n in numbers if _is_false(proof, p, run, n)), None)


def most_informative(runs: Iterable[Trace], name: str, hints: ProofHints) -> BrokenLemmas | None:
    """The first run in which a broken lemma causes another failure, or else the first run."""
    first = None
    for run in runs:
        assert run.origin.protocol is not None, "CPython has taken the run"
        found = find_broken_lemmas(type(run.origin.protocol), run, hints)
        if found and (found.effects_of(name) or run.violates == name):
            return found
        first = first or found
    return first
