"""The behaviours that addresses name.

The latest steps are kept, so that one more step costs one step.
"""

from collections.abc import Iterable, Iterator
from dataclasses import dataclass, replace
from functools import lru_cache, partial

from ionian.explorer.address import MAX_STEPS, Address, Move, protocol_at, tag_of
from ionian.language import ir
from ionian.language.parsing.recovery import checks_recovery
from ionian.model_check.recovery.result import STUCK, RecoveryResult
from ionian.model_check.run_check import RunChecker
from ionian.model_check.shared.explaining.columns import Diagram, diagram
from ionian.model_check.shared.running.evaluation import guarded, outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import IonianError, NotEnabled, Protocol, SpecError, State, Step

_KEPT = 32


@dataclass(frozen=True)
class Tried:
    """The step that a move names, with its present position, and what it leads to."""

    move: Move
    step: Step
    outcome: State | NotEnabled | SpecError


@dataclass(frozen=True)
class NotStuck:
    """Why a run does not count as stuck, as the end of a sentence."""

    reason: str


class Behaviours:
    """The behaviours of one protocol at any scope and without any rules."""

    def __init__(self, usual: Protocol) -> None:
        self.usual = usual
        self._protocol = lru_cache(_KEPT)(partial(protocol_at, usual))
        self.tried = lru_cache(2 * MAX_STEPS)(self._try)
        """The step that a move names in a state. None if there is no such step."""
        self._checker = lru_cache(_KEPT)(RunChecker)
        self._whole = lru_cache(_KEPT)(self._replay)
        self._recovery = lru_cache(_KEPT)(self._check_recovery)
        self.diagram = lru_cache(_KEPT)(self._diagram)
        """The columns for the address of a path's end."""

    def protocol(self, address: Address) -> Protocol:
        """The protocol of an address."""
        return self._protocol(address.settings)

    def checker(self, address: Address) -> RunChecker:
        """The checker of runs with the settings of an address."""
        return self._checker(self.protocol(address))

    def beginning(self, address: Address) -> Trace:
        """What comes before the path of an address: an initial state."""
        protocol = self.protocol(address)
        starts = protocol.initial_states(any_history=True)
        if address.start >= len(starts):
            raise IonianError(
                f"`start` is {address.start}; {protocol.ir.name} has {len(starts)} initial states, "
                "counted from 0"
            )
        return Trace(Origin.of(protocol), starts[address.start])

    def choices(self, protocol: Protocol, act: ir.Action, state: State) -> list[Step]:
        """The steps of an action among which a move chooses."""
        return protocol.choices(act, state)

    def _diagram(self, whole: Address) -> Diagram:
        return diagram(self.protocol(whole), self.trace(whole))

    def trace(self, address: Address) -> Trace:
        """All steps of an address, the later ones included.

        Raises IonianError if one is not possible.
        """
        return self._whole(address.go(address.length))

    def _replay(self, address: Address) -> Trace:
        protocol = self.protocol(address)
        start = self.beginning(address)
        steps = list(start.steps)
        state = start.states[-1]
        for number, move in enumerate(address.path, start=len(steps) + 1):
            tried = self.tried(protocol, state, move)
            if tried is None:
                raise IonianError(
                    f"step {number} of the address does not exist in {protocol.ir.name} "
                    "at this scope"
                )
            if not isinstance(tried.outcome, State):
                raise IonianError(
                    f"step {number} of the address, {tried.step}, is not possible under these rules"
                )
            state = tried.outcome
            steps.append((tried.step, state))
        loop = None if address.left_out else address.loop
        return replace(start, steps=tuple(steps), loop=loop, unfair=address.unfair)

    def fitted(self, address: Address) -> Address:
        """The address with the steps that are possible, each with its tag and present position.

        The others are `left_out`. A loop that does not close, or is not fair, is dropped. So is the
        claim that the run is stuck, unless the check confirms it.
        """
        protocol = self.protocol(address)
        states = list(self.beginning(address).states)
        moves = (*address.path, *address.left_out)
        path: list[Move] = []
        for move in moves:
            tried = self.tried(protocol, states[-1], move)
            if tried is None or not isinstance(tried.outcome, State):
                break
            path.append(tried.move)
            states.append(tried.outcome)
        found = replace(address, path=tuple(path), left_out=moves[len(path) :])
        if isinstance(self.stuck(found), NotStuck):
            found = found.without_faults()
        if found.left_out:
            return found.go(min(found.at, found.length))
        found = replace(found, taken_with="")
        return replace(found, loop=None, unfair=()) if self.why_no_loop(found) else found

    def stuck(self, address: Address) -> RecoveryResult | NotStuck | None:
        """The verdict on the step that the address calls stuck. None if its path has none."""
        if address.stuck_after is None or address.stuck_after > address.length:
            return None
        return self._recovery(replace(address.cut(address.stuck_after), show=()))

    def _check_recovery(self, address: Address) -> RecoveryResult | NotStuck:
        if not checks_recovery(type(self.usual)):
            return NotStuck("the spec has no check of recovery")
        try:
            found = self.checker(address).violation(self.trace(address), STUCK)
        except IonianError as error:
            return NotStuck(f"the check says: {error}")
        if found is None or found.stuck is None:
            return NotStuck("the cluster can recover from there")
        return found.stuck

    def why_no_loop(self, address: Address) -> str:
        """Why the run cannot continue forever as its address says. Empty if it can, or ends."""
        if address.loop is None:
            return ""
        return self.checker(address).why_no_loop(self.trace(address))

    def address_of(self, root: Address, initial: State, steps: Iterable[Step]) -> Address:
        """The address of given steps, as far as the scope and the rules of `root` allow them."""
        protocol = self.protocol(root)
        starts = protocol.initial_states(any_history=True)
        start = starts.index(initial) if initial in starts else 0
        state = starts[start]
        path: list[Move] = []
        for step in steps:
            number, act = next(
                (i, a) for i, a in enumerate(protocol.ir.actions) if a.name == step.action
            )
            choices = protocol.choices(act, state)
            after = outcome(protocol, state, step) if step in choices else None
            if not isinstance(after, State):
                break
            path.append(Move.of(number, choices.index(step), step))
            state = after
        return replace(root.settings, start=start, path=tuple(path), at=len(path), show=root.show)

    def _try(self, protocol: Protocol, state: State, move: Move) -> Tried | None:
        for action, choice, step in self._candidates(protocol, state, move):
            if move.tag in ("", tag_of(step)):
                try:
                    after: State | NotEnabled | SpecError = outcome(protocol, state, step)
                except SpecError as error:
                    after = error
                return Tried(Move.of(action, choice, step), step, after)
        return None

    def _candidates(
        self, protocol: Protocol, state: State, move: Move
    ) -> Iterator[tuple[int, int, Step]]:
        """The step at a move's position, and then, if the move has a tag, all steps."""

        def choices(action: int) -> list[Step]:
            act = protocol.ir.actions[action]
            with guarded(protocol, f"a parameter of `{act.name}`", state):
                return self.choices(protocol, act, state)

        actions = range(len(protocol.ir.actions))
        if move.action in actions and move.choice < len(steps := choices(move.action)):
            yield move.action, move.choice, steps[move.choice]
        for action in actions if move.tag else ():
            yield from ((action, choice, step) for choice, step in enumerate(choices(action)))
