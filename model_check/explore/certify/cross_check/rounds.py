"""Runs the cross-check of a certificate from a search by rounds."""

import random
from collections.abc import Callable, Sized
from contextlib import suppress

from ionian.model_check.explore.certify.cross_check.answers import Answers
from ionian.model_check.explore.certify.cross_check.contents import Contents
from ionian.model_check.explore.certify.cross_check.draws import Draws
from ionian.model_check.explore.certify.cross_check.effort import Effort, Exhausted
from ionian.model_check.explore.certify.cross_check.runs import SortedRuns
from ionian.model_check.explore.certify.cross_check.steps import NODES_PER_WORK, Steps, rounds_of
from ionian.model_check.explore.common.contract import AuditError, CrossChecked
from ionian.model_check.explore.common.cost import Costs
from ionian.model_check.explore.common.round_certificate import RoundCertificate
from ionian.model_check.explore.common.stages import Request
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.native.generating.layout import Layout
from ionian.model_check.shared.running.history import (
    projected,
    unevaluated_updates,
    without_history,
)
from ionian.spec.language import Protocol, SpecError, State

WORK_FOR_RUNS = 450_000
WORK_FOR_DRAWS = 250_000
_BOXES_FOR_MORE_WORK = 15_000
"""Beyond this many boxes, the work grows with their number."""
_MAX_REPEATS = 8
"""A part ends early after this many runs or draws in a row that have brought nothing new."""
_SEED = 0


def cross_check(
    request: Request,
    certificate: RoundCertificate,
    layout: Layout,
    answers: Answers,
    poll: Callable[[], None],
) -> CrossChecked:
    """Test a certificate against the requested spec. Raises AuditError if CPython disagrees."""
    requested, effort, chance = request.protocol, Effort(poll), random.Random(_SEED)
    ignored = tuple(v.name for v in requested.ir.variables if v.name not in layout.slots)
    # A state of a box has no value for the history that no property reads.
    smaller = without_history(requested, ignored)
    initial = requested.initial_states(any_history=True)[0]
    contents = Contents(certificate, layout, initial, effort)
    properties = _Properties(request, smaller, effort)
    rounds = rounds_of(contents, initial)
    if len(rounds) != len(certificate.rounds):
        raise AuditError("the certificate lacks a round")
    scale = max(1, sum(len(each.boxes) for each in certificate.rounds) / _BOXES_FOR_MORE_WORK)

    effort.allow(scale * WORK_FOR_RUNS)
    may_be_undefined = bool(unevaluated_updates(requested.ir, ignored))
    steps = Steps(requested, contents, chance, may_be_undefined)
    runs = SortedRuns(steps, rounds, initial, properties.demand_allowed)
    _repeat(runs.take_one, runs.contained)

    effort.allow(scale * WORK_FOR_DRAWS)
    steps = Steps(smaller, contents, chance, may_be_undefined=False)
    invariants = [each.name for each in properties.checks.invariants]
    draws = Draws(steps, rounds, answers, invariants, properties.demand_safe)
    _repeat(draws.take_one, draws.tested)
    return CrossChecked(len(runs.contained), len(draws.tested), draws.exits)


def _repeat(take_one: Callable[[], None], found: Sized) -> None:
    repeats = 0
    with suppress(Exhausted):
        while repeats < _MAX_REPEATS:
            before = len(found)
            take_one()
            repeats = repeats + 1 if len(found) == before else 0


class _Properties:
    """The requested properties. The methods raise AuditError unless they are defined and true."""

    def __init__(self, request: Request, protocol: Protocol, effort: Effort) -> None:
        options, costs = request.options, Costs(protocol)
        self.protocol, self.effort = protocol, effort
        self.checks = Checks(protocol, options.properties, (), options.refinement)
        least = 10 * len(protocol.ir.variables)
        on_states = sum(map(costs.of_property, self.checks.invariants))
        on_steps = sum(map(costs.of_property, self.checks.action_properties))
        self._work_of_state = least + on_states / NODES_PER_WORK
        self._work_of_step = least + on_steps / NODES_PER_WORK

    def demand_safe(self, state: State) -> None:
        self.effort.spend(self._work_of_state)
        _demand(lambda: self.checks.state(state), state, "in a state of a box")

    def demand_allowed(self, state: State, after: State) -> None:
        state, after = projected(state, self.protocol), projected(after, self.protocol)
        self.demand_safe(after)
        self.effort.spend(self._work_of_step)
        _demand(lambda: self.checks.step(state, after), state, "for a step of a run")


def _demand(violated: Callable[[], str], state: State, where: str) -> None:
    try:
        name = violated()
    except SpecError as error:
        raise AuditError.at(state, f"a property is undefined {where}") from error
    if name:
        raise AuditError.at(state, f"`{name}` is false {where}")
