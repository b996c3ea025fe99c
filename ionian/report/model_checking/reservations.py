"""Puts what weakens a passing verdict into its first line, which may be all that somebody reads."""

from ionian.checks.result import CheckResult, results_of
from ionian.model_check.checking.vacuity import Witnesses, empty_scopes
from ionian.model_check.explore.confirm.result import Result
from ionian.model_check.shared.words.wording import counted


def with_reservations(meaning: str, found: Result | CheckResult) -> str:
    """The meaning of HOLDS, below a line about missed witnesses, empty scopes and the proof."""
    searches = [found] if isinstance(found, Result) else results_of(found.searched)
    reservations = [Witnesses.of(searches).shortfall]
    if empty := empty_scopes([result for result in searches if result]):
        reservations.append(f"{counted(len(empty), 'scope reaches', 'scopes reach')} too little")
    if isinstance(found, CheckResult) and found.lost:
        reservations.append("larger scopes are unproved")
    text = ", and ".join(filter(None, reservations))
    return f"but {text}\n{meaning}" if text else meaning
