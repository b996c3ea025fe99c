"""Chooses the report for the result of `check_spec`."""

from rich.console import Console

from ionian.checks.result import CheckResult
from ionian.model_check.checking.default_check import DefaultCheckResult
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.model_check.explore.confirm.result import Result
from ionian.report.model_checking.check import print_result
from ionian.report.model_checking.several_scopes import Shown, print_default_check
from ionian.report.model_checking.thorough import print_thorough_result


def print_check(
    out: Console, found: CheckResult, *, full: bool = False, stats: bool = False, shown: Shown
) -> None:
    """Print all of a report that is not yet shown."""
    match searched := found.searched:
        case ThoroughResult():
            print_thorough_result(out, found, searched, full=full, stats=stats, shown=shown)
        case DefaultCheckResult():
            print_default_check(out, found, searched, full=full, stats=stats, shown=shown)
        case Result():
            print_result(out, searched, full=full, stats=stats)
