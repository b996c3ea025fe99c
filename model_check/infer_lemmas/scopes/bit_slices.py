"""Evaluates a circuit for thousands of states at once: bit i of each number belongs to state i."""

import random
from collections.abc import Iterable, Sequence

import numpy as np
from numpy.typing import NDArray

from ionian.model_check.bounded.circuit import FALSE, TRUE, Circuit, Literal
from ionian.platforms.deadline import check_deadline

type Bits = NDArray[np.bool_]


class Gates:
    """The gates below some literals that are not `known` yet, inputs first. They become known."""

    def __init__(self, circuit: Circuit, roots: Iterable[Literal], known: set[int]) -> None:
        below = sorted(circuit.below(roots, known))
        self.gates = [(x, gate[0], gate[1:]) for x, gate in below if gate]


class BitSlices:
    """The values of a circuit's literals in each of `count` states, one bit for each state."""

    def __init__(self, count: int) -> None:
        self.count = count
        self.everywhere = (1 << count) - 1
        self.values = {TRUE: self.everywhere, FALSE: 0}

    def set(self, variables: Iterable[Literal], values: Iterable[int]) -> None:
        """Give values to variables. Constants among them stay as they are."""
        for x, value in zip(variables, values, strict=True):
            if x not in (TRUE, FALSE):
                self.values[x], self.values[-x] = value, value ^ self.everywhere

    def get(self, literals: Iterable[Literal]) -> list[int]:
        """The values of literals that were set or computed."""
        return [self.values[x] for x in literals]

    def compute(self, gates: Gates) -> None:
        """Compute gates from their inputs."""
        check_deadline()
        values, everywhere = self.values, self.everywhere
        for x, is_choice, inputs in gates.gates:
            if is_choice:
                condition, then, otherwise = inputs
                value = values[condition] & values[then] | values[-condition] & values[otherwise]
            else:
                value = everywhere
                for operand in inputs:
                    value &= values[operand]
            values[x], values[-x] = value, value ^ everywhere

    def coins(self, dice: random.Random, count: int) -> int:
        """A random mask in which each bit is set with probability 2^-count."""
        found = self.everywhere
        for _ in range(count):
            found &= dice.getrandbits(self.count)
        return found

    def choose(self, dice: random.Random, available: Sequence[int]) -> list[int]:
        """For each option, a mask of the states that take it. Each takes one available option."""
        order = [i for i, mask in enumerate(available) if mask]
        dice.shuffle(order)
        taken, waiting = [0] * len(available), self.everywhere
        # Small chances come first, so that the order of the options matters little.
        for coins in (*range(len(order).bit_length(), 0, -2), 0):
            for i in order:
                if mask := available[i] & waiting:
                    mask &= self.coins(dice, coins)
                    taken[i] |= mask
                    waiting ^= mask
        return taken


def to_numbers(states: Bits) -> list[int]:
    """For a matrix with a state in each row, each column as the bits of one number."""
    packed = np.packbits(states.T, axis=1, bitorder="little")
    return [int.from_bytes(row.tobytes(), "little") for row in packed]


def to_words(numbers: Sequence[int], count: int) -> NDArray[np.uint64]:
    """A row of words for each number of `count` bits."""
    size = -(-count // 64) * 8
    data = b"".join(number.to_bytes(size, "little") for number in numbers)
    return np.frombuffer(data, dtype="<u8").reshape(len(numbers), size // 8)


def to_states(numbers: Sequence[int], count: int) -> Bits:
    """The inverse of `to_numbers`."""
    octets = to_words(numbers, count).view(np.uint8)
    return np.unpackbits(octets, axis=1, count=count, bitorder="little").T.astype(np.bool_)


def mask_of(bits: Bits) -> int:
    """A vector of truth values as the bits of one number."""
    return int.from_bytes(np.packbits(bits, axis=None, bitorder="little").tobytes(), "little")
