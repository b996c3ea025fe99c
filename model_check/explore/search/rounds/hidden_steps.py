"""Finds the steps that only change hidden variables, and must come before a step of a real run.

In a box, a node may start an election at any time. In a run, it must first collect its pre-votes.
"""

import dataclasses
from collections.abc import Iterator

from ionian.language import ir
from ionian.model_check.explore.search.rounds.data_flow import filled_by
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.spec.language import Protocol, Sort, State, Step

type Taken = tuple[Step, State]
"""A step, and the state after it."""
_PASSES = 3


class HiddenSteps:
    """Runs the spec's own actions under CPython."""

    def __init__(self, protocol: Protocol, hidden: frozenset[str]) -> None:
        self.protocol, self.hidden, spec = protocol, hidden, protocol.ir
        self._fills = {each.name: filled_by(each, spec) & self.hidden for each in spec.actions}
        self._helpers = {each.name: self._helpers_of(each) for each in spec.actions}

    def _helpers_of(self, action: ir.Action) -> list[ir.Action]:
        """The actions that may enable one through hidden variables, the most indirect first."""
        actions, found = self.protocol.ir.actions, [action]
        for each in found:
            wanted = ir.reads(each)
            found += [x for x in actions if self._fills[x.name] & wanted and x not in found]
        # The action may be its own helper, as one that counts a vote and wins with the last.
        return found[::-1] if self._fills[action.name] else found[:0:-1]

    def towards(self, state: State, action: str, node: Sort) -> Iterator[Taken]:
        """Steps, one after the other, that may enable an action of a node."""
        seen = {state}
        for _ in range(_PASSES):
            count = len(seen)
            for helper in self._helpers[action]:
                for step, after in self._steps_by(helper, state, node, seen):
                    seen.add(state := after)
                    yield step, after
            if len(seen) == count:
                return

    def _steps_by(
        self, helper: ir.Action, state: State, node: Sort, seen: set[State]
    ) -> Iterator[Taken]:
        """All new steps whose arguments name the node. If there is none, one of the others."""
        with guarded(self.protocol, f"a parameter of `{helper.name}`", state):
            steps = self.protocol.choices(helper, state)
        first, is_about_node = state, {step: _names(step.arguments, node) for step in steps}
        for step in sorted(steps, key=lambda step: not is_about_node[step]):
            if state is not first and not is_about_node[step]:
                return
            after = outcome(self.protocol, state, step)
            if type(after) is State and after not in seen and self._looks_alike(state, after):
                state = after
                yield step, after

    def _looks_alike(self, state: State, after: State) -> bool:
        return all(name in self.hidden or after[name] == value for name, value in state.items())


def _names(value: object, node: Sort) -> bool:
    if isinstance(value, tuple):
        return any(_names(part, node) for part in value)
    if dataclasses.is_dataclass(value) and not isinstance(value, Sort):
        return any(_names(getattr(value, x.name), node) for x in dataclasses.fields(value))
    return type(value) is type(node) and value == node
