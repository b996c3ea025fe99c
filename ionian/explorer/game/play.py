"""A level as a page: where it starts, and whether the player has done it."""

from dataclasses import dataclass, replace
from functools import cache, cached_property

from ionian.explorer.address import Address
from ionian.explorer.behaviours import Behaviours
from ionian.explorer.game.hints import first_true
from ionian.explorer.game.levels import LEVELS, Level
from ionian.explorer.game.lookahead import Lookahead
from ionian.explorer.steps import RuleEffect, other_effects, possible_steps
from ionian.language.values import rule_id
from ionian.model_check.shared.explaining.columns import Columns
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
        too_late_with_the_rule: The same, if the steps so far can still win without the rule.
        hint: Advice that is true of the state.
        is_finishing: Whether only the last part of a level is left.
        steps_to_win: How many of the run's later steps reach the goal. 0 if they do not.
    """

    is_done: bool
    dead_end: str = ""
    too_late_with_the_rule: str = ""
    hint: str = ""
    is_finishing: bool = False
    steps_to_win: int = 0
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
    run = behaviours.trace(address)
    states = run.states[task.start.length : address.at + 1]
    if not states:
        return Standing(is_done=False)  # the player looks at the set-up
    if any(map(level.goal, states)):
        return Standing(is_done=True)
    state = states[-1]
    protocol = behaviours.protocol(address)
    has_rule = task.rule and not address.without
    marked = _marked(task, protocol, state) if has_rule else ()
    if note := level.dead_end(state):
        if has_rule and _can_be_rescued(task, behaviours, address):
            return Standing(is_done=False, too_late_with_the_rule=note, marked=marked)
        return Standing(is_done=False, dead_end=note, marked=marked)
    later = enumerate(run.states[address.at :])
    finish = level.finish
    return Standing(
        is_done=False,
        hint=_hint(level, protocol, state),
        is_finishing=bool(finish and finish.hides_story and finish.has_begun(state)),
        steps_to_win=next((count for count, each in later if level.goal(each)), 0),
        marked=marked,
    )


def _can_be_rescued(task: Task, behaviours: Behaviours, address: Address) -> bool:
    """Removing the rule takes all steps again. They may then lead to another state."""
    free = task.without_the_rule(behaviours, address.cut(address.at))
    states = behaviours.trace(free).states[task.start.length :]
    return any(map(task.level.goal, states)) or not task.level.dead_end(states[-1])


def _hint(level: Level, protocol: Protocol, state: State) -> str:
    """A hint names no step that leads into a dead end."""
    captions = []
    if any(hint.step and hint.when(state) for hint in level.hints):
        for each in possible_steps(protocol, Columns(protocol), state):
            after = protocol.step(state, each.step)
            if level.goal(after) or not level.dead_end(after):
                captions.append(each.caption)
    return first_true(level.hints, state, captions)


def _marked(task: Task, protocol: Protocol, state: State) -> tuple[Marked, ...]:
    free = without_rules(protocol, {task.rule})
    found = []
    for each in possible_steps(free, Columns(free), state):
        if not each.removed_rule or not task.level.concerns(each.step):
            continue
        effects = each.effects
        if each.removed_rule == RuleEffect.CHANGES:
            usual = protocol.step(state, each.step)
            effects = other_effects(protocol, each.step, state, usual, free.step(state, each.step))
        heading = _HEADINGS[each.removed_rule]
        found.append(Marked(heading, each.caption, each.column, " · ".join(effects)))
    return tuple(found)


def take_captions(behaviours: Behaviours, address: Address, captions: tuple[str, ...]) -> Address:
    """The address after the steps with these captions.

    Raises IonianError if one is not possible.
    """
    protocol = behaviours.protocol(address)
    columns = Columns(protocol)
    for caption in captions:
        possible = possible_steps(protocol, columns, behaviours.trace(address).states[-1])
        step = next((found for found in possible if found.caption == caption), None)
        if step is None:
            raise IonianError(
                f"`{caption}` is not possible after step {address.at}; "
                f"possible are {', '.join(found.caption for found in possible)}"
            )
        address = address.take(step.move)
    return address
