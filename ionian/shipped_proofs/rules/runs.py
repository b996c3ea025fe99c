"""The stored counterexample for each removed rule.

`python -m ionian.generate` renews the stale ones, and
`python -m ionian.shipped_proofs.rules.runs [SPEC...]` searches for all of them again.
"""

import json
import sys
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from functools import cache

from ionian.language.errors import ScopeError
from ionian.model_check.explain_proofs.broken_lemmas import find_broken_lemmas, first_false
from ionian.model_check.explain_proofs.stored_runs import take
from ionian.model_check.prove.record_files import RECORDS
from ionian.model_check.rule_removal.experiments import EXPERIMENTS, run_experiment
from ionian.model_check.shared.loading.specs import find_protocol
from ionian.model_check.shared.running.trace import Trace, spec_reference
from ionian.model_check.shared.verdicts.verdict import violation
from ionian.proofs import shipped_proof
from ionian.shipped_proofs.properties import recorded_base, records_of
from ionian.spec.language import Protocol, Scope
from ionian.spec.rules import is_shipped, rules_of

FILE = RECORDS / "runs.json"
SPECS = ("raft", "deployed-raft", "durable-raft", "voting", "paxos", "multi-paxos")
"""The proved specs that have rules of their own. A run is kept for the first spec with its rule."""


@dataclass(frozen=True)
class Counterexample:
    """A run of a spec without one rule, as it is stored."""

    spec: str
    rule: str
    scope: dict[str, int]
    violates: str
    steps: list[str]
    breaking_action: str
    """The action of the first step after which a lemma of the spec's proof is false."""
    broken_lemmas: list[str]
    """The lemmas and properties that are false after that step. All hold before it."""

    def replay(self) -> Trace | None:
        """The run, taken by CPython. None if the spec has changed, and it shows no violation."""
        protocol = self._without_the_rule(find_protocol(self.spec))
        trace = take(protocol, self.steps)
        is_whole = len(trace.steps) == len(self.steps)
        if not is_whole or violation(protocol, self.violates, trace) is None:
            return None
        return replace(trace, violates=self.violates)

    def with_lemmas(self) -> Counterexample:
        """The same run, with the first lemmas that fail in it."""
        proof = self._without_the_rule(shipped_proof(self.spec))
        found = find_broken_lemmas(type(proof), take(proof, self.steps), {})
        invariants = [lemma.name for lemma in proof.ir.of_kind("invariant")]
        for number, names in found.by_step().items() if found else ():
            if broken := [name for name in invariants if name in names]:
                action = self.steps[number - 1].partition("(")[0]
                return replace(self, breaking_action=action, broken_lemmas=broken)
        return self

    def in_proof(self, proof: type[Protocol]) -> Trace | None:
        """The run with a proof's history variables. None if the proof does not take its steps."""
        try:
            protocol = self._without_the_rule(proof)
        except ScopeError:  # the proof needs a sort that the run's spec lacks
            return None
        run = take(protocol, self.steps)
        return replace(run, violates=self.violates) if len(run.steps) == len(self.steps) else None

    def _without_the_rule(self, spec: type[Protocol]) -> Protocol:
        rule = rules_of(spec)[self.rule]
        removed = () if rule.is_assumption else (rule.name,)
        quorums = rule.breaks_at.quorums if rule.breaks_at else None
        return spec(Scope(**self.scope), without=removed, quorums=quorums)


@cache
def stored() -> list[Counterexample]:
    """All runs of `runs.json`."""
    return [Counterexample(**fields) for fields in json.loads(FILE.read_text(encoding="utf-8"))]


def stored_for(protocol: type[Protocol]) -> list[Counterexample]:
    """The stored runs of a shipped spec, or of a class that extends one."""
    specs = [spec_reference(ancestor) for ancestor in filter(is_shipped, protocol.__mro__)]
    rules = rules_of(protocol)
    return [run for run in stored() if run.spec in specs and run.rule in rules]


def counterexample(protocol: type[Protocol], rule: str) -> Counterexample | None:
    """The stored run for one rule."""
    return next((run for run in stored_for(protocol) if run.rule == rule), None)


def of_scenarios(protocol: type[Protocol]) -> list[Counterexample]:
    """The runs in the records of the properties that explain a rule better than a shortest run."""
    spec, found = recorded_base(protocol), []
    for record in records_of(protocol):
        for scenario in record.scenarios:
            if scenario.explains_rule:
                sizes, rule = dict(scenario.scope.sizes), scenario.without
                found.append(Counterexample(spec, rule, sizes, record.name, scenario.steps, "", []))
    return found


def breaking(proof: type[Protocol], name: str) -> dict[str, Trace]:
    """The stored runs in which a lemma or a property becomes false, by their removed rule.

    The runs in which it is among the first to break come first.
    """
    known = [*of_scenarios(proof), *stored_for(proof)]
    direct = {run.rule for run in known if name in (*run.broken_lemmas, run.violates)}
    found: dict[str, Trace] = {}
    for each in sorted(known, key=lambda run: run.rule not in direct):
        run = None if each.rule in found else each.in_proof(proof)
        if run is not None and first_false(run, name) is not None:
            found[each.rule] = run
    return found


def own_rules(spec: type[Protocol]) -> list[str]:
    """The rules of a shipped spec that it does not inherit from another one."""
    parents = filter(is_shipped, spec.__mro__[1:])
    inherited = {name for parent in parents for name in rules_of(parent)}
    return [name for name in rules_of(spec) if name not in inherited]


def search(name: str, known: Sequence[str] = ()) -> Iterator[Counterexample]:
    """Run the searches of `ionian break` for a spec's own rules, except the known ones."""
    spec = find_protocol(name)
    for experiment in EXPERIMENTS[spec.__name__]:
        if experiment.rule in own_rules(spec) and experiment.rule not in known:
            trace = run_experiment(spec, experiment).result.trace
            assert trace is not None, "each rule of a shipped spec is necessary"
            steps = [str(step) for step, _ in trace.steps]
            sizes = dict(trace.origin.scope.sizes)
            found = Counterexample(name, experiment.rule, sizes, trace.violates, steps, "", [])
            yield found.with_lemmas()


def renew() -> None:
    """Search only for the runs that are missing, or no longer show their violation."""
    runs: list[Counterexample] = []
    for name in SPECS:
        rules = own_rules(find_protocol(name))
        own = (run for run in stored() if run.spec == name and run.rule in rules)
        kept = [run.with_lemmas() for run in own if run.replay() is not None]
        runs += [*kept, *search(name, [run.rule for run in kept])]
    _write(runs)


def main(names: Sequence[str]) -> None:
    """Repeat the searches for these specs, or for all, and write the file."""
    runs = [run for run in stored() if names and run.spec not in names]
    runs += [run for name in names or SPECS for run in search(name)]
    runs.sort(key=lambda run: SPECS.index(run.spec))
    _write(runs)


def _write(runs: Sequence[Counterexample]) -> None:
    stored.cache_clear()
    FILE.write_text(json.dumps([asdict(run) for run in runs], indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
