"""Stores the counterexamples to induction that show why a lemma or a rule is needed.

The file is next to the proof hints: `lock.steps.json` for `lock.py`. Nothing in it is trusted. A
step counts only while CPython confirms it with the present spec, lemmas and supports.
"""

import json
from collections.abc import Collection, Iterable, Iterator, Mapping
from contextlib import suppress
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from ionian.language import ir
from ionian.language.execution.action_arguments import initial_choices
from ionian.language.execution.states import within_scope
from ionian.model_check.explore.interpreted.checks import RefinementMapping
from ionian.model_check.prove.proof_obligations.definedness import DEFINED
from ionian.model_check.prove.proof_obligations.obligations import IMPLICATION, Obligation
from ionian.model_check.prove.record_files import bases_of, record_of
from ionian.model_check.shared.running import itf
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.spec.language import (
    IonianError,
    NotEnabled,
    Protocol,
    Scope,
    ScopeError,
    SpecError,
    State,
    Step,
)


def initial_states_of(cluster: Protocol) -> Iterator[State]:
    """The initial states of a cluster that the prover has chosen, one at a time.

    There are none if `init` has too many choices. The user could not lower that scope.
    """
    try:
        choices = initial_choices(cluster.ir.init, cluster.context)
    except ScopeError:
        return
    for arguments in choices:
        state = None
        with guarded(cluster, "init", None), suppress(NotEnabled):
            state = within_scope(cluster.initial_state(*arguments))
        if state is not None:
            yield state


def first_state(cluster: Protocol) -> State | None:
    """The initial state with which a counterexample is compared."""
    return next(initial_states_of(cluster), None)


@dataclass(frozen=True)
class Question:
    """Does an obligation fail without a lemma, or without a rule?

    Attributes:
        lost: The lemma that is false before the step. Any further names are theorems that are
            lost with it, each because it follows from the one before. Empty for a rule.
    """

    obligation: Obligation
    lost: tuple[str, ...] = ()
    rule: str = ""


@dataclass(frozen=True)
class StoredCti:
    """The answer to a question, as JSON values.

    Attributes:
        state: The variables that differ from the first initial state.
        arguments: Those of the obligation's action. A theorem has no step, only a state.
    """

    question: Question
    sizes: Mapping[str, int]
    state: Mapping[str, itf.Json]
    arguments: Mapping[str, itf.Json]


@dataclass(frozen=True)
class Confirmed:
    """A counterexample that CPython has replayed. An undefined step has no state after it."""

    question: Question
    cluster: Protocol
    states: tuple[State, ...]
    steps: tuple[Step, ...]

    def as_data(self) -> StoredCti:
        """The form for the file."""
        initial, values = first_state(self.cluster), self.states[0].items()
        changed = [(name, now) for name, now in values if initial is None or now != initial[name]]
        arguments = [argument for step in self.steps for argument in step.arguments]
        return StoredCti(
            self.question,
            dict(self.cluster.scope.sizes),
            {name: itf.encode(value, bigint=False) for name, value in changed},
            {name: itf.encode(value, bigint=False) for name, value in arguments},
        )


class Clusters:
    """The small clusters of a proof, each built once."""

    def __init__(self, protocol: type[Protocol], without: Collection[str] = ()) -> None:
        self.protocol, self.without = protocol, tuple(without)
        self._built: dict[tuple[frozenset[tuple[str, int]], str], Protocol] = {}

    def of(self, sizes: Mapping[str, int], rule: str) -> Protocol:
        """The protocol at these sizes, without a rule if one is named."""
        key = (frozenset(sizes.items()), rule)
        if key not in self._built:
            without = (*self.without, rule) if rule else self.without
            self._built[key] = self.protocol(Scope(**sizes), without=without)
        return self._built[key]

    def confirm(self, recorded: StoredCti, assumed: Collection[str]) -> Confirmed | None:
        """The recorded step, if it still fits the protocol and is still a counterexample."""
        question = recorded.question
        try:
            cluster = self.of(recorded.sizes, question.rule)
            if (initial := first_state(cluster)) is None:
                return None
            state = itf.decode_state(cluster, {**itf.encode_state(initial), **recorded.state})
            taken = {"action": question.obligation.action, "arguments": recorded.arguments}
            step = None if taken["action"] == IMPLICATION else itf.decode_step(cluster, taken)
        except IonianError, IndexError:
            return None
        return confirm(cluster, question, assumed, state, step)


def confirm(
    cluster: Protocol, question: Question, assumed: Collection[str], state: State, step: Step | None
) -> Confirmed | None:
    """The step, if the assumed lemmas hold before it, the lost ones do not, and the goal fails."""
    invariants = {prop.name: prop for prop in cluster.ir.of_kind("invariant")}
    for name in question.lost:
        if name not in invariants or truth(cluster, invariants[name], (state,)) is not False:
            return None
    holding = (invariants[name] for name in assumed if name in invariants)
    if not all(truth(cluster, lemma, (state,)) for lemma in holding):
        return None
    goal = question.obligation.lemma
    if step is None:
        fails = _fails(cluster, goal, (state,))
        return Confirmed(question, cluster, (state,), ()) if fails else None
    try:
        if step not in cluster.choices(cluster.ir.action(step.action), state):
            return None
        after = outcome(cluster, state, step)
    except SpecError:
        return Confirmed(question, cluster, (state,), (step,)) if goal == DEFINED else None
    if isinstance(after, State) and _fails(cluster, goal, (state, after)):
        return Confirmed(question, cluster, (state, after), (step,))
    return None


def truth(cluster: Protocol, prop: ir.Property, states: tuple[State, ...]) -> bool | None:
    """The value of a property at the end of some states. None if it has no value."""
    try:
        with guarded(cluster, f"property `{prop.name}`", None):
            return cluster.holds(prop, *states[-1 - prop.on_step :])
    except SpecError:
        return None


def _fails(cluster: Protocol, goal: str, states: tuple[State, ...]) -> bool:
    """Whether a property or a mapping fails. For `defined`: whether a property has no value."""
    properties = cluster.ir.safety_properties
    if goal == DEFINED:
        asked = [prop for prop in properties if prop.on_step == (len(states) == 2)]
        return any(truth(cluster, prop, states) is None for prop in asked)
    if any(mapping.name == goal for mapping in cluster.ir.refinements):
        try:
            return not RefinementMapping(cluster, goal).allows(*states)
        except SpecError:
            return False
    return any(prop.name == goal and truth(cluster, prop, states) is False for prop in properties)


# --- The file


def steps_file_of(protocol: type[Protocol]) -> Path:
    """The path of a proof's stored counterexamples, next to its hints."""
    return record_of(protocol, ".steps.json")


def own_steps(protocol: type[Protocol]) -> list[StoredCti] | None:
    """The steps in a proof's file; None if it has none. Raises IonianError if it is damaged."""
    path = steps_file_of(protocol)
    if not path.is_file():
        return None
    try:
        stored = json.loads(path.read_text(encoding="utf-8"))
        is_own = stored["protocol"] == protocol.ir.name
        return list(map(_decoded, stored["steps"])) if is_own else None
    except (OSError, ValueError, KeyError, TypeError) as error:
        raise IonianError(
            f"{path} is not a file of counterexamples ({type(error).__name__}: {error}); "
            "delete it, and write it again with `python -m ionian.generate.proof_hints`"
        ) from None


def inherited_steps(protocol: type[Protocol]) -> list[StoredCti]:
    """The steps of the proofs that this one extends, the nearest first."""
    return [step for base in bases_of(protocol) for step in own_steps(base) or ()]


def _decoded(entry: Mapping[str, Any]) -> StoredCti:
    obligation = Obligation(str(entry["action"]), str(entry["lemma"]))
    question = Question(obligation, tuple(map(str, entry["lost"])), str(entry["rule"]))
    sizes = {name: int(size) for name, size in dict(entry["scope"]).items()}
    return StoredCti(question, sizes, dict(entry["state"]), dict(entry["arguments"]))


def steps_text(protocol: type[Protocol], steps: Iterable[StoredCti]) -> str:
    """The text of the file, one line for each step."""
    lines = []
    for step in steps:
        entry = {
            "action": step.question.obligation.action,
            "lemma": step.question.obligation.lemma,
            "lost": step.question.lost,
            "rule": step.question.rule,
            "scope": step.sizes,
            "arguments": step.arguments,
            "state": step.state,
        }
        lines.append(json.dumps(entry, separators=(",", ":")))
    head = f'{{"protocol": {json.dumps(protocol.ir.name)}, "steps": [\n'
    return head + ",\n".join(sorted(lines)) + "\n]}\n"
