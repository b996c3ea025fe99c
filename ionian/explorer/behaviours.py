"""The behaviours that addresses name.

The latest steps are kept, so that one more step costs one step.
"""

from __future__ import annotations

from collections.abc import Iterable
from dataclasses import replace
from functools import lru_cache, partial

from ionian.explorer.address import MAX_STEPS, Address, Move, protocol_at
from ionian.language import ir
from ionian.model_check.shared.explaining.columns import Diagram, diagram
from ionian.model_check.shared.running.evaluation import outcome
from ionian.model_check.shared.running.trace import Origin, Trace
from ionian.spec.language import IonianError, Protocol, State, Step

_KEPT = 32


class Behaviours:
    """The behaviours of one protocol at any scope and without any rules."""

    def __init__(self, usual: Protocol) -> None:
        self.usual = usual
        self._protocol = lru_cache(_KEPT)(partial(protocol_at, usual))
        self._step = lru_cache(2 * MAX_STEPS)(self._take)
        self._whole = lru_cache(_KEPT)(self._replay)
        self.diagram = lru_cache(_KEPT)(self._diagram)
        """The columns for the address of a path's end."""

    def protocol(self, address: Address) -> Protocol:
        """The protocol of an address."""
        return self._protocol(Address(address.sizes, address.without))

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
        protocol, start = self.protocol(address), self.beginning(address)
        steps, state = list(start.steps), start.states[-1]
        for move in address.path:
            step, state = self._step(protocol, state, move, len(steps) + 1)
            steps.append((step, state))
        found = replace(start, steps=tuple(steps), loop=address.loop)
        if found.loop is not None and found.states[found.loop] != state:
            raise IonianError(
                f"`loop` is {found.loop}, but the path does not return to the state after that step"
            )
        return found

    def address_of(self, root: Address, initial: State, steps: Iterable[Step]) -> Address:
        """The address of given steps, as far as the scope and the rules of `root` allow them."""
        protocol = self.protocol(root)
        starts = protocol.initial_states(any_history=True)
        state = initial if initial in starts else starts[0]
        path: list[Move] = []
        for step in steps:
            number, act = next(
                (i, a) for i, a in enumerate(protocol.ir.actions) if a.name == step.action
            )
            choices = protocol.choices(act, state)
            after = protocol.attempt(state, step) if step in choices else None
            if after is None:
                break
            path.append((number, choices.index(step)))
            state = after
        return Address(
            root.sizes,
            root.without,
            starts.index(initial) if initial in starts else 0,
            tuple(path),
            len(path),
        )

    def _take(
        self, protocol: Protocol, state: State, move: Move, number: int
    ) -> tuple[Step, State]:
        """The step that a move names, and the state after it."""
        (action, choice), acts = move, protocol.ir.actions
        choices = self.choices(protocol, acts[action], state) if action < len(acts) else []
        if choice >= len(choices):
            raise IonianError(
                f"step {number} of the address does not exist in {protocol.ir.name} at this scope"
            )
        after = outcome(protocol, state, choices[choice])
        if not isinstance(after, State):
            raise IonianError(
                f"step {number} of the address, {choices[choice]}, is not possible under "
                "these rules"
            )
        return choices[choice], after
