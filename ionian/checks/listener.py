"""How a caller of `check_spec` learns of the progress."""

from contextlib import AbstractContextManager, nullcontext

from ionian.checks.result import CheckResult
from ionian.model_check.checking.thorough import ThoroughResult
from ionian.model_check.explore.common.contract import Progress
from ionian.model_check.recovery.result import RecoveryResult
from ionian.spec.language import Protocol, ThoroughScope


class Listener:
    """Hears what a check is doing. This one ignores it all."""

    def stage(self, searching: Protocol | None = None) -> AbstractContextManager[object]:
        """Encloses a stage. If that may be a long search, `searching` is its first scope."""
        return nullcontext()

    def scope_begins(self, position: int, count: int, passed: int) -> None:
        """One of `count` searches begins, counted from 1, after `passed` of them hold."""

    def progress(self, figures: Progress) -> None:
        """The latest figures of a search."""

    def task(self, text: str) -> None:
        """Some work other than a search, in words."""

    def status(self, now: Progress | str) -> None:
        """Either of these two, from a job."""
        if isinstance(now, str):
            self.task(now)
        else:
            self.progress(now)

    def row_ended(self, thorough: ThoroughResult, entry: ThoroughScope) -> None:
        """A scope of a thorough check has ended, between two stages."""

    def obligation_stays_open(self, label: str) -> None:
        """The first open obligation, as soon as it is known. The proof may still do without it."""

    def run_is_stuck(self, stuck: RecoveryResult) -> None:
        """An alarm of recovery, as soon as it is known. A violation would still come first."""

    def walks_begin(self, so_far: CheckResult) -> None:
        """The searches have passed, and the walks may take a minute."""
