"""The one gate for a green verdict, and so for exit status 0.

An engine that has found nothing wrong states its `Grounds`. The verdict is green only if the gate
has no objection to them. Results ask the gate themselves, so commands and Python functions agree.
"""

from __future__ import annotations

from dataclasses import dataclass

from model_check.behaviour.wording import counted
from spec.language import Scope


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


def objection(grounds: Grounds) -> str:
    """Why the grounds do not carry a green verdict. Empty if they do."""
    if not grounds.has_initial_state:
        return "no initial state was found"
    if grounds.asked != grounds.searched:
        return f"{grounds.searched} was checked, not {grounds.asked}"
    if grounds.skipped:
        return f"not checked: {', '.join(grounds.skipped)}"
    if not grounds.checked:
        return "no property was checked"
    if not grounds.judged:
        return f"no {grounds.unit} was checked"
    if grounds.assumed:
        return f"assumed without proof: {', '.join(grounds.assumed)}"
    if grounds.unjudged:
        return f"{counted(grounds.unjudged, 'run')} got no verdict"
    return ""
