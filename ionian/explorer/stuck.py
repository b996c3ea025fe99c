"""The cluster after the step at which its run is stuck: messages are lost, and some nodes are down.

The verdict assumes these faults, so the page must not offer a step that ignores them. But the loss
is no step of the spec. So the run keeps the spec's own states, which can be saved and replayed, and
the page shows a second state: the same steps, taken without the lost messages.
"""

from dataclasses import replace
from typing import Any

from ionian.language import ir
from ionian.language.parsing.recovery import parse_recovery
from ionian.language.types import elements_of
from ionian.language.values.context import activate
from ionian.model_check.recovery.after_faults import AfterFaults
from ionian.model_check.recovery.result import Alarm
from ionian.model_check.shared.explaining.columns import Diagram, Row
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Trace
from ionian.spec.language import Map, Protocol, Seq, State, Step


class StuckCluster:
    """Follows the steps after a stuck run, as the check of recovery would take them."""

    def __init__(self, protocol: Protocol, alarm: Alarm) -> None:
        self._protocol = protocol
        self._recovery = parse_recovery(type(protocol), Protocol)
        self._declared = self._recovery.declared
        nodes = elements_of(self._recovery.nodes, protocol.context.sizes)
        self._live = frozenset(node for node in nodes if str(node) in alarm.live)
        numbers = frozenset(k for k, node in enumerate(nodes) if node in self._live)
        self._faults = AfterFaults(protocol, self._recovery, [numbers])
        self._lost = {*self._declared.messages, *alarm.undeclared}
        self._start = alarm.trace.states[-1]
        self._real = self._start
        self._has_requested = False
        self.down = alarm.down
        self.state = self._without_messages(self._start)
        """The state after the steps so far."""

    @classmethod
    def after(cls, protocol: Protocol, alarm: Alarm, run: Trace) -> StuckCluster | None:
        """The cluster at the end of a longer run. None if a step of that run ignores the faults."""
        found = cls(protocol, alarm)
        for step, real in run.steps[len(alarm.trace.steps) :]:
            if step not in found.choices(protocol, protocol.ir.action(step.action), found.state):
                return None
            after = outcome(protocol, found.state, step)
            if not isinstance(after, State):
                return None
            found.state = after
            found._real = real
            found._has_requested |= step.action == found._declared.request
        return found

    def choices(self, protocol: Protocol, act: ir.Action, state: State) -> list[Step]:
        """The steps of an action that the faults do not rule out. `state` is the present one."""
        # A step that polls all nodes would count the answer of one that is down.
        if act.name in self._declared.faults or self._faults.participants[act.name].polls:
            return []
        if act.name == self._declared.request and not self._may_request():
            return []
        return [
            step
            for step in protocol.choices(act, state)
            if self._faults.nodes_of(step) <= self._live
            and not self._receives_a_lost_message(act, step)
            and not self._waits_for_a_leader(step)
            and self._is_a_step_of_the_run(step)
        ]

    def _may_request(self) -> bool:
        is_served = self._recovery.has_leader is None or self._has_leader(self._live)
        return is_served and not self._has_requested

    def _waits_for_a_leader(self, step: Step) -> bool:
        """Whether a step is a timer, and another node leads."""
        if step.action not in self._declared.timers or not self._has_leader(self._live):
            return False
        return self._has_leader(self._live - self._faults.nodes_of(step))

    def _has_leader(self, nodes: frozenset[Any]) -> bool:
        helper = self._recovery.has_leader
        if helper is None:
            return False
        activate(self._protocol.context)
        with guarded(self._protocol, f"`{helper.name}`", self.state):
            method = getattr(self._protocol.frame(self.state), self._declared.has_leader)
            return bool(method(nodes) if helper.parameters else method())

    def _receives_a_lost_message(self, act: ir.Action, step: Step) -> bool:
        """A `remembered` set keeps its members, but none of the old ones arrives."""
        arguments = dict(step.arguments)
        return any(
            arguments[parameter.name] in self._start[name]
            for parameter in act.parameters
            for name in ir.reads(parameter.domain) & set(self._declared.remembered)
        )

    def _is_a_step_of_the_run(self, step: Step) -> bool:
        """Whether a possible step has the same effect with the lost messages.

        It has not if it takes the first message of a queue, and a lost one is ahead of that.
        """
        shown = outcome(self._protocol, self.state, step)
        if not isinstance(shown, State):
            return True  # the page says why it is refused
        real = outcome(self._protocol, self._real, step)
        if not isinstance(real, State):
            return False
        return self._without_messages(real) == self._without_messages(shown)

    def _without_messages(self, state: State) -> State:
        lost = self._lost
        values = {name: _emptied(each) if name in lost else each for name, each in state.items()}
        return State(tuple(values), tuple(values.values()))


def with_resent_messages(shown: Diagram, stuck_after: int) -> Diagram:
    """A table names the step that first sent a message. But that copy may be lost."""

    def corrected(row: Row) -> Row:
        if row.sent is None or not row.sent <= stuck_after < row.number:
            return row
        since = reversed(shown.rows[stuck_after + 1 : row.number])
        first = shown.rows[row.sent]
        again = (each.number for each in since if each.caption == first.caption)
        return replace(row, sent=next(again, None))

    return replace(shown, rows=tuple(map(corrected, shown.rows)))


def _emptied(messages: Any) -> Any:
    if isinstance(messages, Map):
        return Map({key: _emptied(queue) for key, queue in messages.items()})
    return Seq.empty(messages.index) if isinstance(messages, Seq) else frozenset()
