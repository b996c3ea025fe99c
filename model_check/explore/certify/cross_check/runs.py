"""Random sorted runs of the requested spec. Each of their states must lie in a box of its round.

If all steps were as likely, timeouts and restarts would end nearly every election. So a run mostly
delivers the new messages first, and then prefers an action that all runs have seldom taken.
"""

from collections import Counter
from collections.abc import Callable, Iterator, Sequence

from ionian.language import ir
from ionian.model_check.explore.certify.cross_check.containment import Containment
from ionian.model_check.explore.certify.cross_check.contents import part_of, replaced
from ionian.model_check.explore.certify.cross_check.steps import Move, Round, Steps
from ionian.model_check.explore.common.contract import AuditError
from ionian.spec.language import State, Step

_ATTEMPTS = 24
"""An action is tried with this many tuples of arguments, before the next one gets its turn."""
_MAX_STEPS_PER_NODE = 10
"""A run leaves a round after at most this many steps for each node."""
_INTERRUPTIONS = 0.1
"""The share of the steps that are chosen freely, although a new message is waiting."""
_DELAY_OF_DUPLICATES = 100
"""A message that is delivered again, or late, seldom changes anything. So that is seldom tried."""


class SortedRuns:
    """Takes one run after the other. `demand_allowed` tests the properties of a step."""

    def __init__(
        self,
        steps: Steps,
        rounds: Sequence[Round],
        initial: State,
        demand_allowed: Callable[[State, State], None],
    ) -> None:
        self.steps, self.contents, self.chance = steps, steps.contents, steps.chance
        self.rounds, self.initial, self._demand_allowed = rounds, initial, demand_allowed
        self.containment = Containment(self.contents, initial)
        self.contained: set[tuple[Round, State, *tuple[State, ...]]] = set()
        """The states that were found in a box, as a shared value and local states."""
        self._actions = steps.protocol.ir.actions
        self._received = {action.name: self._sets_read_by(action) for action in self._actions}
        self._taken = Counter[str]()
        self._waiting: list[Step] = []

    def _sets_read_by(self, action: ir.Action) -> frozenset[str]:
        return self.contents.certificate.message_sets & ir.reads(action)

    def take_one(self) -> None:
        """One run through all rounds. Raises AuditError or Exhausted."""
        contents, state = self.contents, self.initial
        local_states = {node: contents.local_of(state, node) for node in contents.nodes}
        for now in self.rounds:
            self._demand_contained(now, state, tuple(local_states.values()))
            self._waiting = []
            for _ in range(self.chance.randint(1, _MAX_STEPS_PER_NODE) * len(local_states)):
                if (move := self._any_move(now, state)) is None:
                    break
                self._taken[move.step.action] += 1
                self._waiting += self._new_receipts(state, move.after)
                if move.node is not None:
                    local_states[move.node] = contents.local_of(move.after, move.node)
                if self._demand_contained(now, move.after, tuple(local_states.values())):
                    self._demand_allowed(state, move.after)
                state = move.after

    def _any_move(self, now: Round, state: State) -> Move | None:
        moves = (self.steps.move(now, state, step) for step in self._candidates(state))
        return next(filter(None, moves), None)

    def _candidates(self, state: State) -> Iterator[Step]:
        """Steps in the order in which they are tried."""
        chance = self.chance
        if chance.random() > _INTERRUPTIONS:
            while self._waiting:
                yield self._waiting.pop(chance.randrange(len(self._waiting)))

        def lateness(action: ir.Action) -> float:
            delay = _DELAY_OF_DUPLICATES if self._received[action.name] else 1
            return delay * chance.expovariate(1) * (1 + self._taken[action.name]) ** 2

        for action in sorted(self._actions, key=lateness):
            yield from self.steps.choices(state, action)[:_ATTEMPTS]

    def _new_receipts(self, state: State, after: State) -> Iterator[Step]:
        """The steps that may receive what was sent between two states."""
        for action in self._actions:
            new = {name: after[name] - state[name] for name in self._received[action.name]}
            if any(new.values()):
                yield from self.steps.choices(replaced(after, new), action)

    def _demand_contained(self, now: Round, state: State, local_states: tuple[State, ...]) -> bool:
        """Returns whether the state is new."""
        shared = part_of(state, self.contents.shared)
        if (now, shared, *local_states) in self.contained:
            return False
        if not self.containment.has(now, shared, local_states):
            raise AuditError.at(state, f"no box of round {now.rank} has a state of a sorted run")
        self.contained.add((now, shared, *local_states))
        return True
