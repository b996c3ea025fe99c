"""The run that breaks a spec without a rule. `python -m proofs.rules.runs [SPEC...]` finds them."""

from __future__ import annotations

import json
import sys
from collections.abc import Iterator, Sequence
from dataclasses import asdict, dataclass, replace
from functools import cache
from pathlib import Path

from model_check.behaviour.evaluation import outcome
from model_check.behaviour.specs import find_protocol
from model_check.behaviour.trace import Origin, Trace, spec_reference
from model_check.behaviour.verdict import violation
from model_check.explore.rule_removal import experiments_for, run_experiment
from model_check.prove.wrong_steps import truth
from proofs import shipped_proof
from spec.language import Protocol, Scope, State
from spec.rules import is_shipped, rules_of

FILE = Path(__file__).with_name("runs.json")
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
        trace = _take(protocol, self.steps)
        is_whole = len(trace.steps) == len(self.steps)
        if not is_whole or violation(protocol, self.violates, trace) is None:
            return None
        return replace(trace, violates=self.violates)

    def with_lemmas(self) -> Counterexample:
        """The same run, with the first lemmas that fail in it."""
        proof = self._without_the_rule(shipped_proof(self.spec))
        for step, state in _take(proof, self.steps, until_false=True).steps[-1:]:
            return replace(self, breaking_action=step.action, broken_lemmas=_false(proof, state))
        return self

    def _without_the_rule(self, spec: type[Protocol]) -> Protocol:
        rule = rules_of(spec)[self.rule]
        removed = () if rule.is_assumption else (rule.name,)
        quorums = rule.breaks_at.quorums if rule.breaks_at else None
        return spec(Scope(**self.scope), without=removed, quorums=quorums)


def _take(protocol: Protocol, steps: Sequence[str], until_false: bool = False) -> Trace:
    """As many of these steps as are possible. `until_false` ends with the first false lemma."""
    trace = Trace(Origin.of(protocol), protocol.initial_states()[0])
    for text in steps:
        state = trace.states[-1]
        actions = [action for action in protocol.ir.actions if text.startswith(f"{action.name}(")]
        offered = (step for action in actions for step in protocol.choices(action, state))
        step = next((step for step in offered if str(step) == text), None)
        after = None if step is None else outcome(protocol, state, step)
        if step is None or not isinstance(after, State):
            break
        trace = replace(trace, steps=(*trace.steps, (step, after)))
        if until_false and _false(protocol, after):
            break
    return trace


def _false(proof: Protocol, state: State) -> list[str]:
    invariants = proof.ir.of_kind("invariant")
    return [lemma.name for lemma in invariants if truth(proof, lemma, (state,)) is False]


@cache
def stored() -> list[Counterexample]:
    """All runs of `runs.json`."""
    return [Counterexample(**fields) for fields in json.loads(FILE.read_text(encoding="utf-8"))]


def counterexample(protocol: type[Protocol], rule: str) -> Counterexample | None:
    """The stored run for a rule of a shipped spec, or of a class that extends one."""
    specs = [spec_reference(ancestor) for ancestor in filter(is_shipped, protocol.__mro__)]
    return next((run for run in stored() if run.rule == rule and run.spec in specs), None)


def own_rules(spec: type[Protocol]) -> list[str]:
    """The rules of a shipped spec that it does not inherit from another one."""
    parents = filter(is_shipped, spec.__mro__[1:])
    inherited = {name for parent in parents for name in rules_of(parent)}
    return [name for name in rules_of(spec) if name not in inherited]


def search(name: str) -> Iterator[Counterexample]:
    """Run the searches of `ionian break` for a spec's own rules."""
    spec = find_protocol(name)
    for experiment in experiments_for(spec):
        if experiment.rule in own_rules(spec):
            trace = run_experiment(spec, experiment).result.trace
            assert trace is not None, "each rule of a shipped spec is necessary"
            steps = [str(step) for step, _ in trace.steps]
            sizes = dict(trace.origin.scope.sizes)
            found = Counterexample(name, experiment.rule, sizes, trace.violates, steps, "", [])
            yield found.with_lemmas()


def main(names: Sequence[str]) -> None:
    """Search anew for these specs, or for all, and write the file."""
    runs = [run for run in stored() if names and run.spec not in names]
    runs += [run for name in names or SPECS for run in search(name)]
    runs.sort(key=lambda run: SPECS.index(run.spec))
    FILE.write_text(json.dumps([asdict(run) for run in runs], indent=1) + "\n", encoding="utf-8")


if __name__ == "__main__":
    main(sys.argv[1:])
