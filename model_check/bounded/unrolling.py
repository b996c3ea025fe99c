"""Unrolls the transition relation of a finite scope into circuits.

CPython replays the steps of each model.
"""

from collections.abc import Iterable, Sequence

from ionian.language import ir
from ionian.model_check.bounded.circuit import FALSE, Answer, Literal
from ionian.model_check.bounded.steps import Encoder, Move
from ionian.model_check.bounded.values import Variables
from ionian.model_check.shared.running.evaluation import guarded, leads
from ionian.model_check.shared.verdicts.verdict import EngineError
from ionian.spec.language import Protocol, State, Step


class Unrolling:
    """A first state, and the steps from there. The caller decides which conditions to require."""

    def __init__(self, protocol: Protocol, encoder: Encoder, start: Variables) -> None:
        self.protocol, self.encoder = protocol, encoder
        self.states, self.moves = [start], list[Move]()
        self._values: dict[str, tuple[Literal, Literal]] = {}

    def step(self, only: ir.Action | None = None) -> Move:
        """Take one more step, of any action or `only` one. Its conditions are not required yet."""
        move = self.encoder.step(self.states[-1], only)
        # New containers, so that a shallow copy can take its own steps.
        self.moves, self.states, self._values = [*self.moves, move], [*self.states, move.after], {}
        return move

    @property
    def undefined(self) -> Literal:
        """The condition that the last step evaluates an undefined expression."""
        return self.moves[-1].undefined if self.moves else FALSE

    # An action property reads the last two states: `states[-1 - on_step:]`.
    def value(self, prop: ir.Property) -> tuple[Literal, Literal]:
        """Whether a property is true in the last state or step, and whether it is defined."""
        if prop.name not in self._values:
            self._values[prop.name] = self.encoder.holds(prop, *self.states[-1 - prop.on_step :])
        holds, undefined = self._values[prop.name]
        return holds, -undefined

    def decode(self, answer: Answer, count: int) -> tuple[list[State], list[Step]]:
        """The first `count` steps of a model, and their states.

        EngineError if CPython takes a step differently.
        """
        domains = self.encoder.domains
        states = [domains.decode_state(answer, s) for s in self.states[: count + 1]]
        steps = [move.decode(domains, answer) for move in self.moves[:count]]
        for number, step in enumerate(steps, start=1):
            if not leads(self.protocol, states[number - 1], step, states[number]):
                raise EngineError(
                    f"internal error: CPython disagrees with step {number} of the solver's run, "
                    f"{step}; please report it"
                )
        return states, steps


def evaluate(
    protocol: Protocol,
    properties: Iterable[ir.Property],
    states: Sequence[State],
    shown: State | None = None,
) -> None:
    """Evaluate properties at the end of a behaviour.

    SpecError, with the state `shown`, for an undefined expression.
    """
    for prop in properties:
        if not prop.on_step or len(states) > 1:
            with guarded(protocol, f"property `{prop.name}`", shown):
                protocol.holds(prop, *states[-1 - prop.on_step :])
