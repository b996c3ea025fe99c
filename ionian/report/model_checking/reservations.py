"""Puts what weakens a passing verdict into its first line, which may be all that somebody reads."""

from __future__ import annotations

from collections.abc import Sequence

from ionian.model_check.checking.declared_scopes import ScopeWarning
from ionian.model_check.checking.vacuity import Witnesses, empty_scopes
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.words.wording import counted


def with_reservations(
    meaning: str, passed: Sequence[Result], warnings: Sequence[ScopeWarning] = ()
) -> str:
    """The meaning of HOLDS, below a line about missed witnesses, empty scopes and warnings."""
    reservations = [Witnesses.of(passed).shortfall]
    if warnings:
        reservations.append("a further scope has a warning")
    if empty := empty_scopes(passed):
        reservations.append(f"{counted(len(empty), 'scope reaches', 'scopes reach')} too little")
    found = ", and ".join(filter(None, reservations))
    return f"but {found}\n{meaning}" if found else meaning
