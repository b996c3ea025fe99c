"""A level as a page: where it starts, and whether the player has done it."""

from __future__ import annotations

from dataclasses import dataclass
from functools import cache

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.levels import LEVELS, Level
from ionian.explorer.steps import steps_from
from ionian.language.values import rule_id
from ionian.model_check.shared.explaining.columns import Columns
from ionian.spec.language import IonianError, Protocol


@dataclass(frozen=True)
class Task:
    """A level with its number, its address at the start, and its rule as an address names it."""

    level: Level
    number: int
    count: int
    start: Address
    rule: str


class Game:
    """The levels of a protocol."""

    def __init__(self, protocol: Protocol) -> None:
        self.protocol = protocol
        self.levels = (
            LEVELS.get(protocol.ir.name, ())
            if type(protocol).__module__.startswith("ionian.spec.")
            else ()
        )
        self.task = cache(self._task)

    def _task(self, number: int) -> Task:
        """A level by its number, from 1 on. Raises IonianError if there is none."""
        if not 1 <= number <= len(self.levels):
            raise IonianError(
                f"there is no level {number}; {self.protocol.ir.name} has {len(self.levels)}"
            )
        level = self.levels[number - 1]
        protocol = type(self.protocol)(level.scope)
        start = take_captions(Behaviours(protocol), Address.of(protocol), level.start)
        return Task(level, number, len(self.levels), start, rule_id(level.rule))


def take_captions(behaviours: Behaviours, address: Address, captions: tuple[str, ...]) -> Address:
    """The address after the steps with these captions.

    Raises IonianError if one is not possible.
    """
    protocol = behaviours.protocol(address)
    columns = Columns(protocol)
    for caption in captions:
        possible, _ = steps_from(protocol, columns, behaviours.trace(address).states[-1])
        step = next((found for found in possible if found.caption == caption), None)
        if step is None:
            raise IonianError(
                f"`{caption}` is not possible after step {address.at}; "
                f"possible are {', '.join(found.caption for found in possible)}"
            )
        address = address.take(step.move)
    return address
