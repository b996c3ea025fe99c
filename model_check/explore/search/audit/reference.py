"""What CPython says about a state: the spec's own methods give its steps and its properties."""

from dataclasses import dataclass
from functools import cached_property

from ionian.language.errors import LeavesScope
from ionian.model_check.explore.common.contract import AuditError, Options
from ionian.model_check.explore.common.cost import COSTLY, Costs
from ionian.model_check.explore.interpreted.checks import Checks
from ionian.model_check.explore.prepare.reduction.messages import MessageReduction
from ionian.model_check.explore.search.audit.sample import Budget
from ionian.model_check.shared.running.evaluation import attempts
from ionian.spec.language import Map, Protocol, State, Step

_NODES_PER_WORK = 8


@dataclass(frozen=True)
class Steps:
    """The steps of a state, in order."""

    enabled: dict[Step, State]
    leaving: list[Step]
    """The steps that would leave the scope."""


class Reference:
    """Evaluates a spec under CPython, with the options of a search. Charges a budget for it."""

    def __init__(self, protocol: Protocol, options: Options, budget: Budget) -> None:
        self.protocol = protocol
        self.options = options
        self.budget = budget
        self.checks = Checks(protocol, options.properties, options.constraints, options.refinement)
        costs = Costs(protocol)
        self._for_invariants = _surcharge(sum(map(costs.of_property, self.checks.invariants)))
        self._for_step = _surcharge(sum(map(costs.of_property, self.checks.action_properties)))
        self._for_attempt = {a.name: _surcharge(costs.of_attempt(a)) for a in protocol.ir.actions}
        self._steps: dict[State, Steps] = {}
        self._reduced: dict[State, State] = {}

    @cached_property
    def reduction(self) -> MessageReduction:
        """Its tables take seconds in a large scope, and a search by rounds has not made them."""
        return MessageReduction(self.protocol, self.options)

    def steps(self, state: State) -> Steps:
        """The steps of a state. None of them if a constraint ends the search there."""
        if state in self._steps:
            return self._steps[state]
        found = self._steps[state] = Steps({}, [])
        if not self.checks.expands(state):
            return found
        work = 15 + weight(state) / 2
        for step, after in attempts(self.protocol, state):
            self.budget.spend(work + self._for_attempt[step.action])
            if isinstance(after, State):
                found.enabled[step] = after
            elif isinstance(after, LeavesScope):
                found.leaving.append(step)
        return found

    def reduced(self, state: State) -> State:
        """The state without the messages that the search considers dead."""
        if not self.reduction.receipts:
            return state
        if state not in self._reduced:
            messages = sum(len(state[name]) for name in self.reduction.receipts)
            self.budget.spend(25 * messages)
            self._reduced[state] = self.reduction.forget(state)
        return self._reduced[state]

    def violated_in(self, state: State) -> str:
        """The first invariant that a state violates. Empty if there is none."""
        self.budget.spend((4 + len(self.checks.invariants)) * weight(state) + self._for_invariants)
        return self.checks.state(state)

    def violated_by(self, state: State, after: State) -> str:
        """The first action property or mapping that a step violates. Empty if there is none."""
        tests = len(self.checks.action_properties) + 15 * (self.checks.mapping is not None)
        self.budget.spend(tests * weight(state) / 2 + self._for_step)
        return self.checks.step(state, after)

    def demand_invariants(self, state: State, whose: str) -> None:
        """Raise AuditError if a state violates an invariant."""
        if name := self.violated_in(state):
            raise AuditError.at(state, f"`{name}` is false in {whose}")

    def demand_properties(self, state: State, whose: str) -> None:
        """Raise AuditError if a state or one of its steps violates a property."""
        self.demand_invariants(state, whose)
        for after in dict.fromkeys(self.steps(state).enabled.values()):
            if name := self.violated_by(state, after):
                raise AuditError.at(state, f"`{name}` is false for a step of {whose}")


def _surcharge(cost: int) -> float:
    """The extra cost of an evaluation that is far more expensive than its state's size implies."""
    return cost / _NODES_PER_WORK if cost > COSTLY else 0


def weight(state: State) -> int:
    """The number of variables, entries and members of a state: a measure of the work on it."""
    total = 0
    for _, value in state.items():
        if isinstance(value, Map):
            total += len(value.items())
        else:
            total += 1 + (len(value) if isinstance(value, frozenset) else 0)
    return total
