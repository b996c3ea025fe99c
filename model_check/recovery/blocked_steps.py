"""The steps that can never happen again after a stuck start, with the guards that refuse them."""

from collections.abc import Iterator, Sequence
from dataclasses import dataclass, replace
from typing import Any

from ionian.language import ir
from ionian.language.errors import LeavesScope
from ionian.language.introspection.functions import Definition
from ionian.language.introspection.own_code import has_part_of
from ionian.language.values.context import activate
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.delivery import lost_copy
from ionian.model_check.recovery.edited_code import is_within
from ionian.model_check.recovery.participants import LIVE, value_of
from ionian.model_check.recovery.result import BlockedStep
from ionian.model_check.recovery.senders import ITSELF, Unnamed
from ionian.model_check.shared.explaining.refusal import nearest_of, places_reached
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.history import projected
from ionian.spec.language import Map, NotEnabled, SpecError, State, Step
from ionian.type_hints import signature_of


@dataclass(frozen=True)
class _Refused:
    state: State
    step: Step
    failure: NotEnabled


class Guards:
    """Finds the guards that refuse steps of live nodes, in a sample of the states."""

    def __init__(
        self, sample: Sequence[State], after_faults: AfterFaults, edited: Sequence[Definition]
    ) -> None:
        self.edited = edited
        self.after_faults = after_faults
        self.protocol = after_faults.spec
        self.states = sample

    def blocked(self, names: Sequence[str]) -> tuple[BlockedStep, ...]:
        """Some actions that are never enabled, the most telling ones first.

        A first guard usually tests only the role of a node, so it tells the least.
        """
        found = [self._nearest(name, list(self._refused(name))) for name in names]
        return tuple(sorted(found, key=lambda each: (not each.is_new, each.is_first_guard)))

    def new_guards(self, names: Sequence[str]) -> tuple[BlockedStep, ...]:
        """Those of some actions whose steps a guard of a variant refuses, at least sometimes."""
        found = []
        for name in names:
            if has_part_of(self.protocol.ir.action(name), self.edited):
                refused = self._refused(name)
                own = [each for each in refused if self._is_new(self._place_of(each))]
                found += [self._nearest(name, own)] if own else []
        return tuple(found)

    def later_guards(self, names: Sequence[str]) -> tuple[BlockedStep, ...]:
        """Those of some actions whose steps pass their first guard, but sometimes no later one."""
        found = (self._nearest(name, list(self._refused(name))) for name in names)
        return tuple(each for each in found if each.refusal and not each.is_first_guard)

    def _is_new(self, place: ir.Place) -> bool:
        return any(is_within(place, method) for method in self.edited)

    def _original_allows(self, refused: _Refused) -> bool:
        """A variant's guard often precedes the test of the role, and so refuses followers too."""
        state = refused.state
        step = refused.step
        original = getattr(self.after_faults.recovery.first_owner, step.action, None)
        arguments = dict(step.arguments)
        if original is None or [*signature_of(original).parameters][1:] != [*arguments]:
            return False
        activate(self.protocol.context)
        maps = frozenset(name for name, value in state.items() if isinstance(value, Map))
        try:
            with guarded(self.protocol, step, state):
                original(self.protocol.frame(state, maps), *arguments.values())
        except (NotEnabled, SpecError) as error:
            return isinstance(error, LeavesScope)
        return True

    def _place_of(self, refused: _Refused) -> ir.Place:
        return places_reached(self.protocol, refused.failure)[-1]

    def _refused(self, name: str) -> Iterator[_Refused]:
        action = self.protocol.ir.action(name)
        for derived_state in self.states:
            state = projected(derived_state, self.protocol)
            for step in _steps_of_live_nodes(action, derived_state, self.after_faults):
                for view in (state, *self._without_lost(derived_state, step)):
                    failure = outcome(self.protocol, view, step)
                    if not isinstance(failure, State | LeavesScope):
                        yield _Refused(view, step, failure)
                        break

    def _without_lost(self, derived_state: State, step: Step) -> Iterator[State]:
        """The state for the second test of a step's guards, if there is one."""
        if tested := self.after_faults.delivery.tested.get(step.action):
            values = dict(projected(derived_state, self.protocol).items())
            for name in tested:
                values[name] -= _unknown(name, derived_state, step, self.after_faults)
            yield State(tuple(values), tuple(values.values()))

    def _nearest(self, name: str, refused: Sequence[_Refused]) -> BlockedStep:
        """The refusal of a step that the original allows, or else that passes the most guards."""
        if not refused:
            return BlockedStep(name, None)

        def nearness(each: _Refused) -> tuple[bool, list[int]]:
            lines = [place.line for place in places_reached(self.protocol, each.failure)]
            return self._is_new(self._place_of(each)) and self._original_allows(each), lines

        nearest = max(refused, key=nearness)
        refusal = nearest_of(self.protocol, nearest.state, {nearest.step: nearest.failure})
        place = self._place_of(nearest)
        guards = (s for s in self.protocol.ir.action(name).body if isinstance(s, ir.Require))
        first = next((guard.place for guard in guards), ir.NOWHERE)
        is_first = (first.file, first.line) == (place.file, place.line)
        return BlockedStep(
            name,
            replace(refusal, focus=None),
            is_new=self._is_new(place),
            is_first_guard=is_first,
            state=nearest.state,
        )


def _steps_of_live_nodes(
    action: ir.Action, state: State, after_faults: AfterFaults
) -> Iterator[Step]:
    """The steps that pass the derived spec's guards on their arguments."""
    received = {
        parameter.name: parameter.domain.set.variable
        for parameter in action.parameters
        if isinstance(parameter.domain, ir.SetDomain)
        and isinstance(parameter.domain.set, ir.Read)
        and parameter.domain.set.variable in after_faults.delivery.with_lost_copy
    }
    for step in after_faults.spec.choices(action, state):
        arguments = dict(step.arguments)
        is_lost = any(
            arguments[parameter] in _unknown(name, state, step, after_faults)
            for parameter, name in received.items()
        )
        if not is_lost and after_faults.nodes_of(step) <= state[LIVE]:
            yield step


def _unknown(name: str, state: State, step: Step, after_faults: AfterFaults) -> frozenset[Any]:
    """The lost members of a remembered set that no actor of a step has sent."""
    lost = state[lost_copy(name)] if name in after_faults.delivery.with_lost_copy else ()
    senders = after_faults.delivery.senders[name]
    fields = () if isinstance(senders, Unnamed) else senders
    sending = after_faults.participants[step.action].sending
    actors = {value_of(node, dict(step.arguments)) for node in sending}

    def is_own(message: Any) -> bool:
        return any((message if f == ITSELF else getattr(message, f)) in actors for f in fields)

    return frozenset(message for message in lost if not is_own(message))
