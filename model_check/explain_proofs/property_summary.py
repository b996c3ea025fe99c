"""A property's argument, with its source locations and its runs as CPython replays them."""

from collections.abc import Callable, Iterator
from dataclasses import asdict, dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.errors import shown_place
from ionian.model_check.explain_proofs.broken_lemmas import (
    BrokenLemmas,
    ProofHints,
    find_broken_lemmas,
)
from ionian.model_check.explain_proofs.property_record import Property, Scenario
from ionian.model_check.explain_proofs.stored_runs import run_of
from ionian.model_check.shared.explaining.columns import Columns, legend
from ionian.model_check.shared.words.wording import summary_of
from ionian.spec.language import Protocol


@dataclass(frozen=True)
class Places:
    """Where the spec and the code enforce a rule."""

    spec: list[ir.Place]
    code: list[ir.Place]


@dataclass(frozen=True)
class PhaseEnd:
    """The state at the end of a scenario's phase."""

    step: int
    cells: tuple[str, ...]
    says: str
    turns_false: str
    """The argument's claims that have turned false, then "the property"."""
    false_lemmas: tuple[str, ...] = ()
    """The same by name: the false lemmas of those claims, then the property."""


@dataclass(frozen=True)
class ScenarioRun:
    """A scenario whose run breaks its property."""

    scenario: Scenario
    heading: str
    columns: tuple[str, ...]
    legend: str
    phase_ends: list[PhaseEnd]
    broken_lemmas: BrokenLemmas


@dataclass(frozen=True)
class PropertyCard:
    """All that is known about one property. `spec` names the proof on the command line."""

    spec: str
    proof: type[Protocol]
    record: Property
    hints: ProofHints
    places_of: Callable[[str], Places]

    @property
    def place(self) -> ir.Place:
        """Where the spec states the property."""
        return next(p.place for p in self.proof.ir.properties if p.name == self.record.name)

    def runs(self) -> Iterator[ScenarioRun]:
        """The scenarios that still break the property. Each is replayed when it is asked for."""
        return filter(None, map(self.run, self.record.scenarios))

    def run(self, scenario: Scenario) -> ScenarioRun | None:
        """The run of a scenario. None if the spec has changed, and the property survives it."""
        run = run_of(self.proof, scenario)
        if run is None or run.origin.protocol is None:
            return None
        cluster, name = run.origin.protocol, self.record.name
        found = find_broken_lemmas(type(cluster), replace(run, violates=name), self.hints)
        if found is None or found.of_lemma(name) is None:
            return None
        heading = f'Without "{scenario.without}"'
        if scenario.title:
            heading = f'{scenario.title}, without "{scenario.without}"'
        if scenario.mutant:
            heading = summary_of(type(cluster).__doc__ or "").removesuffix(".")
        columns = Columns(cluster)
        phase_ends = list(self._phase_ends(scenario, found, columns))
        return ScenarioRun(scenario, heading, columns.names, legend(cluster), phase_ends, found)

    def _phase_ends(
        self, scenario: Scenario, found: BrokenLemmas, columns: Columns
    ) -> Iterator[PhaseEnd]:
        holding = {f"claim {n}": c.lemmas for n, c in enumerate(self.record.argument, start=1)}
        holding["the property"] = (self.record.name,)
        step = 0
        for phase in scenario.phases:
            step += len(phase.steps)
            false = {lemma_break.lemma for lemma_break in found.broken if lemma_break.step <= step}
            already_false = [
                claim for claim, lemmas in holding.items() if false.intersection(lemmas)
            ]
            named = (name for claim in already_false for name in holding.pop(claim))
            lemmas = tuple(dict.fromkeys(name for name in named if name in false))
            cells = columns.cells(found.run.initial, found.run.states[step])
            yield PhaseEnd(step, cells, phase.says, ", ".join(already_false), lemmas)

    def to_json(self) -> dict[str, Any]:
        """The summary as JSON values."""
        record = self.record
        return {
            "spec": self.spec,
            "title": record.title,
            "says": record.says,
            "paper": record.paper,
            "idea": record.idea,
            "chapter": record.chapter,
            "argument": [asdict(claim) for claim in record.argument],
            "builds_on": list(record.builds_on),
            "rules": {rule: _as_json(self.places_of(rule)) for rule in record.rules},
            "runs": [run.broken_lemmas.run_as_json() for run in self.runs()],
        }


def _as_json(places: Places) -> dict[str, list[str]]:
    return {
        "spec": [shown_place(place.file, place.line) for place in places.spec],
        "code": [shown_place(place.file, place.line) for place in places.code],
    }
