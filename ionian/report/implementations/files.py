"""What the reports on traces and on histories share."""

from collections.abc import Iterable, Sequence

from rich.console import Console

from ionian.model_check.shared.words.caveats import NOT_COVERED, Caveat
from ionian.report.shared.printing import put


def labelled(caveat: Caveat) -> str:
    """A caveat of a file, after a word for its kind."""
    return f"{caveat.kind if caveat.kind in ('assumed', 'skipped') else 'note'}: {caveat}"


def print_file_caveats(out: Console, caveats: Iterable[Caveat]) -> None:
    """Print each caveat in a line of its own."""
    for caveat in caveats:
        put(out, labelled(caveat), 0)


def print_caveats_of_runs(out: Console, runs: Sequence[Sequence[Caveat]]) -> None:
    """Print each caveat of some passing runs once, except for the line on what is not covered."""
    found = dict.fromkeys(caveat for caveats in runs for caveat in caveats)
    print_file_caveats(out, (caveat for caveat in found if caveat.what != NOT_COVERED))
