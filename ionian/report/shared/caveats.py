"""Formats the caveats of a result. Every caveat is shown, and no report has others.

If a caveat rules out a passing verdict, it is printed as the reason. Every other one gets a line of
its own: first the findings, and then the routine limits.
"""

from collections.abc import Iterable
from dataclasses import replace

from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat, obstacle


def meaning(found: str, caveats: Iterable[Caveat]) -> str:
    """The text after the verdict's word: what was found, or the obstacle with its fix."""
    first = obstacle(caveat for caveat in caveats if not caveat.routine)
    return found if first is None else "; ".join(filter(None, [first.statement, first.fix]))


def finding_lines(caveats: Iterable[Caveat]) -> list[str]:
    """One line for each caveat that is neither routine nor the reason for the verdict."""
    findings = [caveat for caveat in caveats if not caveat.routine]
    first = obstacle(findings)
    return list(dict.fromkeys(str(caveat) for caveat in findings if caveat is not first))


def uncovered(caveats: Iterable[Caveat]) -> list[str]:
    """All that is not covered, for a report that joins it in its own way."""
    return [name for caveat in caveats if caveat.what == NOT_COVERED for name in caveat.names]


def without_engine_options(caveats: Iterable[Caveat]) -> list[Caveat]:
    """The caveats without the advice to turn off a reduction, which is how deadlocks are found."""
    return [
        replace(caveat, fix="") if caveat.routine and "deadlocks" in caveat.names else caveat
        for caveat in caveats
    ]


def routine_lines(caveats: Iterable[Caveat]) -> list[str]:
    """One line for each routine caveat. All that is not covered shares the last line."""
    routine = [caveat for caveat in caveats if caveat.routine]
    lines = [str(caveat) for caveat in routine if caveat.what != NOT_COVERED]
    prefix = f"{NOT_COVERED}: "
    parts = [str(caveat).removeprefix(prefix) for caveat in routine if caveat.what == NOT_COVERED]
    return [*lines, prefix + ", ".join(parts)] if parts else lines
