"""The gate that every passing verdict, and so exit status 0, must go through.

An engine that has found no violation states its evidence as `Grounds`. The verdict passes only if
that evidence suffices. Results call the gate themselves, so commands and Python functions agree.

The conditions are:

- The spec has an initial state, and at least one state, proof obligation, event or run was checked.
- The spec can take a step, unless the user asked for a depth of 0. For `simulate`, that step must
  change the state, because random walks take no other steps.
- The class with the lemmas has not changed the spec that it extends, unless it is a variant.
- At least one property was checked, and the report names each property that was left out.
- No lemma of this proof was assumed without being proved. A verdict prints its other assumptions:
  fairness, a proof's `rests_on`, those of `prove impl`, or a history's first values.
- Every run has a verdict, and the scope is the one that the user asked for.
"""

from collections.abc import Iterator
from dataclasses import dataclass, replace

from ionian.model_check.shared.words.caveats import Caveat, naming, obstacle
from ionian.model_check.shared.words.wording import counted
from ionian.spec.language import Scope

NO_PROPERTY = "no property was checked"
NO_CHANGE = Caveat("never_reached", "no step changes the state")


@dataclass(frozen=True, kw_only=True)
class Grounds:
    """What an engine did before it found nothing wrong."""

    judged: int
    """How many states, obligations, events, operations or runs were checked."""
    unit: str
    """The singular of what `judged` counts."""
    checked: tuple[str, ...]
    """The properties that were checked."""
    has_initial_state: bool = True
    skipped: tuple[str, ...] = ()
    """The properties that were asked for, not checked, and not named by the verdict."""
    assumed: tuple[str, ...] = ()
    """The statements that were used without proof."""
    unjudged: int = 0
    """How many runs got no verdict."""
    asked: Scope | None = None
    """The scope that the user asked for."""
    searched: Scope | None = None
    """The scope that the engine ran."""
    caveats: tuple[Caveat, ...] = ()
    """All else that limits the verdict."""


def caveats_of(grounds: Grounds) -> tuple[Caveat, ...]:
    """The whole list of a result's caveats: the engine's own, and what its grounds lack."""
    # An engine knows the cause and the fix, so its own obstacle comes before the general ones.
    obstacles = [caveat for caveat in grounds.caveats if caveat.effect == "not_green"]
    notes = [caveat for caveat in grounds.caveats if caveat.effect != "not_green"]
    said = {caveat.what for caveat in obstacles}
    lacking = [replace(c, effect="not_green") for c in _lacking(grounds) if c.what not in said]
    return (*obstacles, *lacking, *notes)


def objection(grounds: Grounds) -> str:
    """Why the grounds do not support a passing verdict. Empty if they do."""
    found = obstacle(caveats_of(grounds))
    return "" if found is None else found.statement


def no_step(constraints: tuple[str, ...] = (), fix: str = "") -> Caveat:
    """The blocking caveat for an engine that has seen only initial states."""
    if constraints and not fix:
        fix = f"check that the initial state satisfies {' and '.join(constraints)}, and the guards"
    fix = fix or "check the guards of the actions in the initial state"
    return Caveat("never_reached", "no step was taken", (), fix, "not_green")


def _lacking(grounds: Grounds) -> Iterator[Caveat]:
    if not grounds.has_initial_state:
        yield Caveat("never_reached", "no initial state was found")
    if grounds.asked != grounds.searched:
        yield Caveat("replaced", f"{grounds.searched} was checked, not {grounds.asked}")
    yield from naming("skipped", "not checked", grounds.skipped)
    if not grounds.checked:
        yield Caveat("skipped", NO_PROPERTY)
    if not grounds.judged:
        yield Caveat("never_reached", f"no {grounds.unit} was checked")
    yield from naming("assumed", "assumed without proof", grounds.assumed)
    if grounds.unjudged:
        yield Caveat("skipped", f"{counted(grounds.unjudged, 'run')} got no verdict")
