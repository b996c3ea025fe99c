"""Replays steps that are stored as strings. A stored run is valid only while the spec allows it."""

import pkgutil
from collections.abc import Iterable
from contextlib import suppress

from ionian.language.execution.action_arguments import initial_choices
from ionian.model_check.explain_proofs.property_record import Scenario
from ionian.model_check.explain_proofs.step_patterns import StepError, StepPattern, parse_step
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import NotEnabled, Protocol, SpecError, State, Step


def take(protocol: Protocol, texts: Iterable[str], initial: State | None = None) -> Trace:
    """The run from an initial state, while each string fits exactly one enabled step."""
    if initial is None:
        initial = protocol.initial_states()[0]
    steps: list[tuple[Step, State]] = []
    with suppress(StepError):  # the spec has changed
        for text in texts:
            state = steps[-1][1] if steps else initial
            fitting = offered(protocol, state, parse_step(protocol, text))
            tried = ((step, after(protocol, state, step)) for step in fitting)
            found = [(step, reached) for step, reached in tried if reached is not None]
            if len(found) != 1:
                break
            steps += found
    return Trace(Origin.of(protocol), initial, tuple(steps))


def offered(protocol: Protocol, state: State, pattern: StepPattern) -> list[Step]:
    """The steps that fit a pattern, enabled or not."""
    with guarded(protocol, f"a parameter of `{pattern.action.name}`", state):
        return [step for step in protocol.choices(pattern.action, state) if pattern.fits(step)]


def initial_steps(protocol: Protocol) -> dict[Step, State]:
    """Each call of `init` that its guards allow, with its state."""
    init, found = protocol.ir.init, {}
    names = [binder.name for binder in init.parameters]
    for arguments in initial_choices(init, protocol.context):
        step = Step(init.name, tuple(zip(names, arguments, strict=True)))
        with guarded(protocol, init.name, None), suppress(NotEnabled):
            found[step] = protocol.initial_state(*arguments)
    return found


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
