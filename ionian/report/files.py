"""What the reports on traces and on histories share."""

from __future__ import annotations

from collections.abc import Iterable

from rich.console import Console

from ionian.report.check import put
from model_check.behaviour.caveats import Caveat


def labelled(caveat: Caveat) -> str:
    """A caveat of a file, after a word for its kind."""
    return f"{caveat.kind if caveat.kind in ('assumed', 'skipped') else 'note'}: {caveat}"


def print_file_caveats(out: Console, caveats: Iterable[Caveat]) -> None:
    """Print each caveat in a line of its own."""
    for caveat in caveats:
        put(out, labelled(caveat), 0)
