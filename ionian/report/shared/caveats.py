"""Formats the caveats of a result. Every caveat is shown, and no report has others.

If a caveat rules out a passing verdict, it is printed as the reason. Other findings follow in the
same line. Routine limits get lines of their own.
"""

from __future__ import annotations

from collections.abc import Iterable

from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, obstacle


def meaning(found: str, caveats: Iterable[Caveat], joint: str = "; ") -> str:
    """The text after the verdict's word: what was found or the obstacle, then the findings."""
    listed = [caveat for caveat in caveats if not caveat.routine]
    first = obstacle(listed)
    if first is not None:
        found, joint = "; ".join(filter(None, [first.statement, first.fix])), "; "
    others = [str(caveat) for caveat in listed if caveat is not first]
    return found + (joint + "; ".join(others) if others else "")


def uncovered(caveats: Iterable[Caveat]) -> list[str]:
    """All that is not covered, for a report that joins it in its own way."""
    return [name for caveat in caveats if caveat.what == NOT_COVERED for name in caveat.names]


def routine_lines(caveats: Iterable[Caveat]) -> list[str]:
    """One line for each routine caveat. All that is not covered shares the last line."""
    routine = [caveat for caveat in caveats if caveat.routine]
    lines = [str(caveat) for caveat in routine if caveat.what != NOT_COVERED]
    prefix = f"{NOT_COVERED}: "
    parts = [str(caveat).removeprefix(prefix) for caveat in routine if caveat.what == NOT_COVERED]
    return [*lines, prefix + ", ".join(parts)] if parts else lines
