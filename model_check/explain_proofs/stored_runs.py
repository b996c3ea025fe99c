"""Replays steps that are stored as strings. A stored run is valid only while the spec allows it."""

import pkgutil
from collections.abc import Iterable, Iterator
from contextlib import suppress

from ionian.model_check.explain_proofs.property_record import Scenario
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import Protocol, SpecError, State, Step


def take(protocol: Protocol, texts: Iterable[str], initial: State | None = None) -> Trace:
    """The run from an initial state, while each string is a prefix of exactly one enabled step."""
    if initial is None:
        initial = protocol.initial_states()[0]
    steps: list[tuple[Step, State]] = []
    for text in texts:
        found = list(_matching(protocol, steps[-1][1] if steps else initial, text))
        if len(found) != 1:
            break
        steps += found
    return Trace(Origin.of(protocol), initial, tuple(steps))


def _matching(protocol: Protocol, state: State, text: str) -> Iterator[tuple[Step, State]]:
    actions = [action for action in protocol.ir.actions if text.startswith(f"{action.name}(")]
    for step in (step for action in actions for step in protocol.choices(action, state)):
        if str(step).startswith(text) and (reached := after(protocol, state, step)) is not None:
            yield step, reached


def after(protocol: Protocol, state: State, step: Step) -> State | None:
    """The state after a step, if it has one. Once a lemma is false, history may have no value."""
    with suppress(SpecError):
        if isinstance(reached := outcome(protocol, state, step), State):
            return reached
    return None


def run_of(spec: type[Protocol], scenario: Scenario) -> Trace | None:
    """The run of a scenario in a spec or its proof.

    None if the spec has changed, and refuses it.
    """
    if scenario.mutant:
        protocol = pkgutil.resolve_name(scenario.mutant)(scenario.scope)
    else:
        protocol = spec(scenario.scope, without=(scenario.without,))
    run = take(protocol, scenario.steps)
    return run if len(run.steps) == len(scenario.steps) else None
