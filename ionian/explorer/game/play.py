"""A level as a page: where it starts, and whether the player has done it."""

from dataclasses import dataclass, replace
from functools import cache, cached_property

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.levels import LEVELS, Level
from ionian.explorer.game.lookahead import Lookahead
from ionian.explorer.steps import RuleEffect, steps_from
from ionian.language.values import rule_id
from ionian.model_check.shared.explaining.columns import Columns
from ionian.model_check.shared.explaining.rule_notes import differences
from ionian.model_check.shared.explaining.stopping_rules import without_rules
from ionian.spec.language import IonianError, Protocol, State

_HEADINGS = {
    RuleEffect.STOPS: "The rule stops this",
    RuleEffect.CANCELS: "With the rule, this changes nothing",
    RuleEffect.CHANGES: "The rule matters in this step",
}


@dataclass(frozen=True)
class Task:
    """A level with its number, its address at the start, and its rule as an address names it."""

    level: Level
    number: int
    count: int
    start: Address
    rule: str

    def includes(self, address: Address) -> bool:
        """Whether a run is one of this level: it has its settings and its set-up."""
        return (
            address.sizes == self.start.sizes
            and not address.quorums
            and set(address.without) <= {self.rule}
            and address.path[: self.start.length] == self.start.path
        )

    def without_the_rule(self, behaviours: Behaviours, address: Address) -> Address:
        """The same steps after "Remove this rule", as far as they are possible."""
        return behaviours.fitted(replace(address, without=(self.rule,) if self.rule else ()))


@dataclass(frozen=True)
class Marked:
    """A step to which the level's rule makes a difference."""

    heading: str
    caption: str
    column: int | None
    without_the_rule: str


@dataclass(frozen=True)
class Standing:
    """Where the player is.

    Attributes:
        is_done: Whether the run has reached the goal. Later steps do not undo that.
        dead_end: Why the goal cannot be reached any more; empty if that is not known.
        hint: What is left to do, in the last part of a level.
    """

    is_done: bool
    dead_end: str = ""
    hint: str = ""
    marked: tuple[Marked, ...] = ()


class Game:
    """The levels of a protocol."""

    def __init__(self, protocol: Protocol) -> None:
        self._spec = type(protocol)
        is_shipped = self._spec.__module__.startswith("ionian.spec.")
        self.levels = LEVELS.get(protocol.ir.name, ()) if is_shipped else ()
        self.task = cache(self._task)
        self.lookahead = Lookahead(self._spec)

    @cached_property
    def behaviours(self) -> Behaviours:
        """The levels are about majorities, whatever quorums the command line names."""
        return Behaviours(self._spec())

    def _task(self, number: int) -> Task:
        """A level by its number, from 1 on. Raises IonianError if there is none."""
        if not 1 <= number <= len(self.levels):
            raise IonianError(
                f"there is no level {number}; {self._spec.ir.name} has {len(self.levels)}"
            )
        level = self.levels[number - 1]
        start = take_captions(self.behaviours, Address.of(self._spec(level.scope)), level.start)
        return Task(level, number, len(self.levels), start, rule_id(level.rule))


def standing(task: Task, behaviours: Behaviours, address: Address) -> Standing:
    """The player's standing at the state of an address."""
    level = task.level
    states = behaviours.trace(address).states[task.start.length : address.at + 1]
    if not states:
        return Standing(is_done=False)  # the player looks at the set-up
    if any(map(level.goal, states)):
        return Standing(is_done=True)
    state = states[-1]
    has_rule = task.rule and not address.without
    return Standing(
        is_done=False,
        dead_end=level.dead_end(state),
        hint=level.finish.hint if level.finish and level.finish.has_begun(state) else "",
        marked=_marked(task, behaviours.protocol(address), state) if has_rule else (),
    )


def _marked(task: Task, protocol: Protocol, state: State) -> tuple[Marked, ...]:
    free = without_rules(protocol, {task.rule})
    possible, _ = steps_from(free, Columns(free), state)
    found = []
    for each in possible:
        if not each.removed_rule or not task.level.concerns(each.step):
            continue
        effects = " · ".join(each.effects)
        if each.removed_rule == RuleEffect.CHANGES:
            effects = differences(protocol.step(state, each.step), free.step(state, each.step))
        found.append(Marked(_HEADINGS[each.removed_rule], each.caption, each.column, effects))
    return tuple(found)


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
