"""Names the edited lines for an open obligation of `ionian prove impl`.

The line at which a path ends is often an old one, which only uses a new field. So the report adds
the uncommitted changes in the functions that the obligation has entered.
"""

import re
from collections.abc import Sequence

from rich.console import Console
from rich.text import Text

from ionian.conformance.refactor_check.source_diff.line_changes import Change
from ionian.model_check.prove_code.proving.results import Doubt, Outcome
from ionian.report.shared.printing import put

_MAX_SHOWN = 3
_ATTRIBUTE = re.compile(r"\.\w+")


def print_edits_of(
    out: Console, doubt: Doubt, outcomes: Sequence[Outcome], changes: Sequence[Change], full: bool
) -> None:
    """Print the changes at the doubt's line first, and then those that mention its field."""
    entered = {function for outcome in outcomes for function in outcome.executed}
    found = [each for each in changes if _function_of(each) in entered]
    found.sort(key=lambda each: (not _is_at(each, doubt), not _shares_a_field(each, doubt)))
    shown = found if full else found[:_MAX_SHOWN]
    if shown:
        part = f" ({len(shown)} of {len(found)})" if len(shown) < len(found) else ""
        put(out, f"edited, in functions that ran{part}:", 2)
    for each in shown:
        text = " ".join((each.new or f"deleted: {each.old}").split())
        out.print(Text(f"    {each.file}:{each.line}  {text}"), no_wrap=True, overflow="ellipsis")


def _function_of(change: Change) -> str:
    """Its name in `Outcome.executed`."""
    module = change.file.removesuffix(".py").removesuffix("/__init__").replace("/", ".")
    return f"ionian.{module}:{change.function}"


def _is_at(change: Change, doubt: Doubt) -> bool:
    return any(doubt.place.endswith(f"{change.file}:{line}") for line in change.lines)


def _shares_a_field(change: Change, doubt: Doubt) -> bool:
    mentioned = set(_ATTRIBUTE.findall(f"{change.old} {change.new}"))
    return not mentioned.isdisjoint(_ATTRIBUTE.findall(doubt.reason))
