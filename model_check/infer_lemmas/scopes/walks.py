"""Random walks of an instance, thousands at a time."""

import random

import numpy as np

from ionian.model_check.infer_lemmas.scopes.bit_slices import (
    Bits,
    BitSlices,
    Gates,
    to_numbers,
    to_states,
)
from ionian.model_check.infer_lemmas.scopes.instance import Instance
from ionian.platforms.deadline import check_deadline

_STEPS = 3
"""The steps of a round."""


class Walker:
    """Takes random steps in thousands of states at once, one for each bit."""

    def __init__(self, instance: Instance, seed: int) -> None:
        self.instance = instance
        self.dice = random.Random(seed)
        self._draws = np.random.default_rng(seed)
        circuit, move = instance.circuit, instance.move
        known: set[int] = set()
        # What a state offers for a parameter may depend on the parameters before it.
        self._options = [(o, Gates(circuit, o.offered, known)) for o in instance.encoder.options]
        self._enabled = [taken.enabled for taken in move.actions]
        self._guards = Gates(circuit, self._enabled, known)
        self._after = instance.bits_of(move.after)
        self._effects = Gates(circuit, self._after, known)

    def walk(self, starts: Bits, walks: int, rounds: int) -> Bits:
        """The starts, and distinct states that follow from them, in random order.

        Each round begins in states that the last one has discovered. Plain walks would soon take
        the last ballot or term, and miss what happens in the earlier ones.
        """
        slices = BitSlices(walks)
        seen: set[bytes] = set()
        frontier = _unseen(starts, seen)
        found = [frontier]
        for _ in range(rounds):
            check_deadline()
            if len(frontier) < walks // 16:
                known = np.concatenate(found)
                frontier = np.concatenate([frontier, self._some(known, walks // 16)])
            state = to_numbers(self._some(frontier, walks))
            # Each walk takes some actions less often, so that rare ones are taken too.
            liked = [slices.coins(self.dice, 1) for _ in self._enabled]
            for _ in range(_STEPS):
                state = self._step(slices, state, liked)
            frontier = _unseen(to_states(state, walks), seen)
            found.append(frontier)
        return self._draws.permutation(np.concatenate(found))

    def _some(self, states: Bits, count: int) -> Bits:
        """Random states. One with a rare bit is drawn more often."""
        share = states.mean(axis=0)
        rarity = np.where(states, 1 / (share + 1e-9), 0).max(axis=1, initial=1)
        return states[self._draws.choice(len(states), count, p=rarity / rarity.sum())]

    def _step(self, slices: BitSlices, state: list[int], liked: list[int]) -> list[int]:
        slices.set(self.instance.bits, state)
        for options, gates in self._options:
            slices.compute(gates)
            slices.set(options.taken, slices.choose(self.dice, slices.get(options.offered)))
        slices.compute(self._guards)
        available = [
            enabled & (likes | slices.coins(self.dice, 3))
            for enabled, likes in zip(slices.get(self._enabled), liked, strict=True)
        ]
        taken = slices.choose(self.dice, available)
        slices.set((action.literal for action in self.instance.move.actions), taken)
        slices.compute(self._effects)
        moved = sum(taken)
        stayed = moved ^ slices.everywhere
        after = slices.get(self._after)
        return [new & moved | old & stayed for old, new in zip(state, after, strict=True)]


def _unseen(states: Bits, seen: set[bytes]) -> Bits:
    """The states that are not in `seen`, each once. They are added to it."""
    packed = np.packbits(states, axis=1)
    data, size = packed.tobytes(), packed.shape[1]
    rows = {data[i * size : (i + 1) * size]: i for i in range(len(states))}
    new = [i for key, i in rows.items() if key not in seen]
    seen.update(rows)
    return states[new]
