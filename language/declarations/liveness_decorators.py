"""The decorators for liveness theorems and for their proofs.

They only mark methods, and their arguments are other methods. None of this is in the IR of the
protocol, so it changes no search and no safety proof. `model_check/prove_liveness` gives it a
meaning.
"""

from collections.abc import Callable, Mapping
from dataclasses import dataclass
from typing import Any, overload

from ionian.language.introspection.marks import Mark

type Method = Callable[..., Any]
type Methods = Method | tuple[Method, ...]


@dataclass(frozen=True)
class Rises:
    """An increasing part of a ranking function, and its upper bound."""

    value: Method
    to: Method


@dataclass(frozen=True)
class TheoremMark:
    """The arguments of `@liveness`."""

    never: Methods = ()
    weakly_fair: Methods | None = None
    strongly_fair: Methods | None = None
    through: Methods = ()


@dataclass(frozen=True)
class StepsMark:
    """The arguments of `@steps_of`."""

    action: Method
    each: tuple[str, ...]


@dataclass(frozen=True)
class StageMark:
    """The arguments of `@stage`, or the one of `@meanwhile`."""

    theorem: Method
    by: Methods | Mapping[Method, Method | None] = ()
    rank: Method | Rises | tuple[Method | Rises, ...] = ()
    unless: Method | None = None

    def helpers(self) -> list[object]:
        """The helpers that `by` and `rank` name."""
        found: list[object] = list(self.by.values()) if isinstance(self.by, Mapping) else []
        for part in self.rank if isinstance(self.rank, tuple | list) else (self.rank,):
            found += [part.value, part.to] if isinstance(part, Rises) else [part]
        return found


@overload
def liveness[F: Method](method: F, /) -> F: ...


@overload
def liveness[F: Method](
    *,
    never: Methods = (),
    weakly_fair: Methods | None = None,
    strongly_fair: Methods | None = None,
    through: Methods = (),
    uses: tuple[str, ...] = (),
) -> Callable[[F], F]: ...


def liveness[F: Method](
    method: F | None = None,
    /,
    *,
    never: Methods = (),
    weakly_fair: Methods | None = None,
    strongly_fair: Methods | None = None,
    through: Methods = (),
    uses: tuple[str, ...] = (),
) -> F | Callable[[F], F]:
    """A `@leads_to` with assumptions of its own. The method returns the start and the goal.

    Args:
        method: The theorem, if the decorator has no parentheses.
        never: Actions, or `@steps_of` them, that do not happen between the start and the goal.
        weakly_fair: Those that eventually happen if they stay enabled.
        strongly_fair: Those that happen if they are enabled infinitely often. If both lists are
            left out, the theorem has the fairness of its class.
        through: Other theorems. The goal of each is the start of a later one, or this goal.
        uses: The lemmas that the prover tries first.
    """
    mark = Mark("liveness", TheoremMark(never, weakly_fair, strongly_fair, through), uses)
    return mark if method is None else mark(method)


def steps_of[F: Method](action: Method, *, each: tuple[str, ...] = ()) -> Callable[[F], F]:
    """A condition that selects some steps of an action, for an assumption of a theorem.

    Fairness of these steps applies separately to each value of the parameters in `each`.
    """
    return Mark("steps_of", StepsMark(action, each))


def stage[F: Method](
    theorem: Method,
    *,
    by: Methods | Mapping[Method, Method | None] = (),
    rank: Method | Rises | tuple[Method | Rises, ...] = (),
    unless: Method | None = None,
    uses: tuple[str, ...] = (),
) -> Callable[[F], F]:
    """A condition that becomes true, and stays true until the goal of a theorem is reached.

    Args:
        theorem: A method with `@leads_to`, `@eventually`, `@infinitely_often` or `@liveness`.
        by: The fair steps that help. A mapping gives each a helper that says when it does.
        rank: Helpers whose values decrease if a helpful step does not reach the stage. They are
            compared lexicographically.
        unless: Instead of `by` and `rank`: a strongly fair step that reaches the goal, and that is
            enabled whenever the stage is false.
        uses: The lemmas that the prover tries first.
    """
    return Mark("stage", StageMark(theorem, by, rank, unless), uses)


def meanwhile[F: Method](theorem: Method) -> Callable[[F], F]:
    """A condition that is true from the start of a theorem until its goal.

    Without one, the start itself must stay true.
    """
    return Mark("meanwhile", StageMark(theorem))


def rises(value: Method, *, to: Method) -> Rises:
    """A part of a ranking function: the distance from a value up to a bound."""
    return Rises(value, to)
