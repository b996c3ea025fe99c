"""Lists the changed lines and branches that neither a run nor the proof has reached."""

from collections.abc import Callable, Collection
from dataclasses import dataclass, replace

from ionian.conformance.refactor_check.coverage.probes import Probes
from ionian.conformance.refactor_check.source_diff.changes import Changes, Target

type ProvedLines = Callable[[str], Collection[int]]
"""The lines of a file that the proof has reached."""


@dataclass(frozen=True)
class Gap:
    """A statement that never ran, a condition that never had some value, or an idle bound."""

    file: str
    line: int
    text: str
    outcome: bool | None
    """The value that the condition never had; None for a statement."""
    exemption: str
    """Why the gap does not count; empty if it does."""
    is_removed: bool
    """Whether this is a line of the old code."""
    is_bound: bool = False
    """Whether this is a clamp, a slice or the like that never took effect."""
    has_new_threshold: bool = False


@dataclass(frozen=True)
class Reach:
    """How much of a change was reached."""

    statements: int
    branches: int
    """These two count the changes in the new code."""
    only_proved: int
    """How many of them the proof has reached, but no run."""
    gaps: list[Gap]


def reach_of(changes: Changes, new: Probes, old: Probes | None, proved: ProvedLines) -> Reach:
    """What was reached. `old` is None unless the old code has followed all runs to their end."""
    missed = [target for target in changes.added if not new.has_reached(target)]
    unproved = [target for target in missed if not _is_proved(target, proved)]
    gaps = _gaps([_counted_if_weaker(target, proved) for target in unproved], is_removed=False)
    if old is not None:
        gaps += _gaps(_lost_cases(changes, missed, old, proved), is_removed=True)
    branches = sum(target.outcome is not None for target in changes.added)
    statements = sum(target.node is target.statement.node for target in changes.added)
    return Reach(statements, branches, len(missed) - len(unproved), gaps)


def _counted_if_weaker(target: Target, proved: ProvedLines) -> Target:
    """What a guard accepts has effects. They are known to be safe only if the proof covers it."""
    is_covered = target.statement.node.lineno in proved(target.function.file)
    return replace(target, exemption="") if target.may_weaken_guard and not is_covered else target


def _is_proved(target: Target, proved: ProvedLines) -> bool:
    """The proof has only line coverage: reaching `return rare or x` says nothing about `rare`."""
    if target.has_new_threshold:
        return False  # to give up beyond a threshold is safe, so the proof would not object
    lines = proved(target.function.file)
    statement = target.statement
    if target.node is not statement.node:
        return target.next_line in lines
    parent = statement.parent
    shares_its_line = parent is not None and parent.node.lineno == statement.node.lineno
    return statement.node.lineno in lines and not shares_its_line


def _lost_cases(
    changes: Changes, missed: list[Target], old: Probes, proved: ProvedLines
) -> list[Target]:
    """Removed code that no run needed, such as a guard for a rare case. No output could differ."""
    # If the new function has a rare case, too, then that one is checked instead.
    replaced = {target.function for target in missed if not target.exemption}
    found = []
    for target in changes.removed:
        successor = changes.successors[target.function]
        lines = proved(successor.file)
        is_entered = any(statement.node.lineno in lines for statement in successor.statements)
        # A proof of the new function shows that it needs no such case, except with features.
        is_proved = is_entered and not old.needs_features(target)
        if not (old.has_reached(target) or is_proved or successor in replaced):
            found.append(target)
    return found


def _gaps(targets: list[Target], *, is_removed: bool) -> list[Gap]:
    """One for each statement. Its first target that counts explains the others."""
    counted_first = sorted(targets, key=lambda target: bool(target.exemption))
    first = {target.statement: target for target in reversed(counted_first)}
    ordered = sorted(
        first.values(), key=lambda t: (t.function.file, t.node.lineno, t.node.col_offset)
    )
    return [
        Gap(
            t.function.file,
            t.node.lineno,
            t.text,
            t.outcome,
            t.exemption,
            is_removed,
            is_bound=t.bound is not None,
            has_new_threshold=t.has_new_threshold,
        )
        for t in ordered
    ]
