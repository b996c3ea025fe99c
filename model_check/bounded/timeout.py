"""Enforces `--max-time` outside the solver: while a formula is built, and in CPython."""

from collections.abc import Callable

from ionian.model_check.explore.common.contract import Stopped
from ionian.model_check.shared.verdicts.verdict import EngineResult
from ionian.platforms.time_limit import TimeLimit

TIMEOUT = "timeout"


def within[R: EngineResult](timeout: float | None, search: Callable[[], R], nothing: R) -> R:
    """The result of a search, or `nothing` if it reaches a limit before the search starts."""
    limit, found = TimeLimit(timeout), nothing
    try:
        with limit.running():
            found = search()
    except Stopped as reason:
        found.stopped, found.seconds = reason.args[0], limit.seconds_so_far()
    except KeyboardInterrupt:
        if not limit.has_interrupted:
            raise
    if limit.has_interrupted and (found.stopped or found is nothing):
        found.stopped, found.seconds = TIMEOUT, limit.seconds_so_far()
    return found
