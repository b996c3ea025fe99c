"""Shows the progress of one `ionian check`."""

from contextlib import AbstractContextManager
from functools import partial
from typing import override

from rich.console import Console

from ionian.checks.listener import Listener
from ionian.checks.request import CheckRequest
from ionian.checks.result import CheckResult
from ionian.cli.model_checking.long_check import quicker_commands
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.recovery.result import RecoveryResult
from ionian.platforms.progress import display, drawing
from ionian.report.model_checking.recovery import print_provisional_alarm
from ionian.report.model_checking.search_progress import SearchLine, print_long_check
from ionian.report.model_checking.several_scopes import Shown, print_before_walks, print_provisional
from ionian.report.model_checking.thorough import print_scope_row
from ionian.report.shared.printing import also_gets_stderr, console
from ionian.spec.language import Protocol, ThoroughScope


class CheckProgress(Listener):
    """One progress line for all stages, and the parts of the report that come before the end."""

    def __init__(self, request: CheckRequest, *, stats: bool) -> None:
        self.shown = Shown()
        self._request = request
        self._stats = stats
        self._line = SearchLine()
        self._errors = console(stderr=True)
        self._has_begun = False
        self._has_advised = False

    @override
    def stage(self, searching: Protocol | None = None) -> AbstractContextManager[object]:
        continues = self._has_begun
        self._has_begun = True
        notice = None
        if searching is not None:
            notice = partial(self._advise, quicker_commands(searching, self._request.claims))
        return display(
            self._errors,
            self._line.text,
            with_verdict=not self._request.is_witness,  # an early VIOLATED would mean yes
            continues=continues,
            if_long=notice,
        )

    def _advise(self, commands: list[str], out: Console) -> None:
        if not self._has_advised:
            print_long_check(commands, out)
        self._has_advised = True

    @override
    def scope_begins(self, position: int, count: int, passed: int) -> None:
        self._line.enter_scope(position, count, passed)

    @override
    def progress(self, figures: Progress) -> None:
        self._line.update(figures)

    @override
    def task(self, text: str) -> None:
        self._line.enter_task(text)

    @override
    def row_ended(self, thorough: ThoroughResult, entry: ThoroughScope) -> None:
        if not self._request.claims:  # the rows are about rules
            print_scope_row(console(), thorough, entry)

    @override
    def obligation_stays_open(self, label: str) -> None:
        # When this is known depends on the timing, so it is no part of the report.
        with drawing:
            print_provisional(self._errors, label)
        if also_gets_stderr(console()):
            self.shown.open = label

    @override
    def run_is_stuck(self, stuck: RecoveryResult) -> None:
        with drawing:
            print_provisional_alarm(self._errors, stuck)
        self.shown.has_stuck_run = also_gets_stderr(console())

    @override
    def walks_begin(self, so_far: CheckResult) -> None:
        print_before_walks(console(), so_far, stats=self._stats, shown=self.shown)
