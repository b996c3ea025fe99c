"""Chooses the report for the result of `check`."""

from rich.console import Console

from ionian.model_check.checking.answers import Checked
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.report.model_checking.check import print_result
from ionian.report.model_checking.several_scopes import Shown, print_default_check
from ionian.report.model_checking.thorough import print_thorough_result


def print_check(
    out: Console, found: Checked, *, full: bool = False, stats: bool = False, shown: Shown
) -> None:
    """Print all of a report that is not yet shown."""
    match found:
        case ThoroughResult():
            print_thorough_result(out, found, full=full, stats=stats, shown=shown)
        case DefaultCheckResult():
            print_default_check(out, found, full=full, stats=stats, shown=shown)
        case _:
            print_result(out, found, full=full, stats=stats)
