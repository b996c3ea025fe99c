"""The parts of a liveness theorem and of its proof."""

from collections.abc import Iterator
from dataclasses import dataclass, field

from ionian.language import ir
from ionian.model_check.shared.words.wording import summary_of


def of_step(parameter: str) -> str:
    """The name for an action's parameter. It cannot clash with one of a theorem or a stage."""
    return f"step.{parameter}"


@dataclass(frozen=True)
class Applied:
    """A helper, with the name of the value that each of its parameters gets."""

    helper: ir.Helper
    arguments: tuple[str, ...]

    @property
    def name(self) -> str:
        """The name of the method."""
        return self.helper.name

    @property
    def says(self) -> str:
        """The summary of its docstring."""
        return summary_of(self.helper.doc)


@dataclass(frozen=True)
class Steps:
    """The steps of an action for which a condition is true.

    `each` has the parameters for whose every value the steps are fair.
    """

    action: str
    each: tuple[str, ...] = ()
    where: Applied | None = None


@dataclass(frozen=True)
class Assumption:
    """Steps that are forbidden, or fair together. Their `each` correspond by position."""

    name: str
    parts: tuple[Steps, ...]
    strong: bool = False

    @property
    def actions(self) -> str:
        """The steps as `weakly_fair` would name them."""
        return " or ".join(
            f"{part.action}({', '.join(part.each)})" if part.each else part.action
            for part in self.parts
        )

    @property
    def words(self) -> str:
        """The condition in the words of its author. Empty if there is no condition."""
        where = self.parts[0].where
        return "" if where is None else where.says or f"if {where.name}"

    @property
    def says(self) -> str:
        """The words, then the actions."""
        return f"{self.words} [{self.actions}]" if self.words else self.actions


@dataclass(frozen=True)
class Help:
    """Fair steps that lead towards a stage. `named` is the part whose parameters `when` takes."""

    fair: Assumption
    named: Steps
    when: Applied | None = None

    def takes(self, parameter: str) -> bool:
        """Whether `when` takes a parameter of the action."""
        return self.when is not None and of_step(parameter) in self.when.arguments


@dataclass(frozen=True)
class RankPart:
    """A bool, an ordered value or a set that falls; with a `bound`, a value that rises."""

    value: Applied
    bound: Applied | None = None


@dataclass(frozen=True)
class Stage:
    """A condition that becomes true and stays true, for each value of its own `parameters`."""

    condition: Applied
    parameters: tuple[ir.Binder, ...]
    by: tuple[Help, ...]
    rank: tuple[RankPart, ...]
    unless: Help | None = None

    @property
    def name(self) -> str:
        """The name of the method."""
        return self.condition.name

    def helpers(self) -> Iterator[Applied]:
        """All helpers that it names."""
        yield self.condition
        yield from (each.when for each in self.by if each.when)
        for part in self.rank:
            yield from filter(None, (part.value, part.bound))


@dataclass(frozen=True)
class Theorem:
    """A statement with its proof. Two theorems are equal if their statements are."""

    stated: ir.Property
    never: tuple[Assumption, ...]
    fair: tuple[Assumption, ...]
    start: Applied = field(compare=False)
    goal: Applied = field(compare=False)
    meanwhile: tuple[Applied, ...] = field(default=(), compare=False)
    stages: tuple[Stage, ...] = field(default=(), compare=False)
    through: tuple[Theorem, ...] = field(default=(), compare=False)
    uses: tuple[str, ...] = field(default=(), compare=False)

    @property
    def name(self) -> str:
        """The name of the method."""
        return self.stated.name

    @property
    def kept(self) -> tuple[Applied, ...]:
        """What is true from the start until the goal."""
        return self.meanwhile or (self.start,)

    def steps(self) -> list[Steps]:
        """The parts of all assumptions."""
        return [part for each in (*self.never, *self.fair) for part in each.parts]

    def helpers(self) -> Iterator[Applied]:
        """All helpers that the statement and the proof name."""
        yield from (self.start, self.goal, *self.meanwhile)
        yield from (part.where for part in self.steps() if part.where)
        for stage in self.stages:
            yield from stage.helpers()

    def to_json(self) -> dict[str, object]:
        """The statement in words, and the names in its proof."""
        return {
            "name": self.name,
            "says": summary_of(self.stated.doc),
            "never": [each.says for each in self.never],
            "weakly_fair": [each.says for each in self.fair if not each.strong],
            "strongly_fair": [each.says for each in self.fair if each.strong],
            "stages": [stage.name for stage in self.stages],
            "through": [other.name for other in self.through],
        }
