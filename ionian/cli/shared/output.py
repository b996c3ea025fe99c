"""The end of a search: its report and its files, and the options for both."""

from collections.abc import Callable
from dataclasses import dataclass, fields
from functools import wraps
from pathlib import Path
from typing import Any

import click

from ionian.checks.result import CheckResult
from ionian.cli.shared.broken_lemmas import broken_lemmas_option, show_broken_lemmas
from ionian.cli.shared.files import result_options, together, write_counterexample, write_json
from ionian.cli.shared.questions import show_option
from ionian.model_check.shared.verdicts.verdict import EXIT_STATUS, EngineResult, as_json
from ionian.platforms.interrupts import report
from ionian.platforms.progress import live_line, verdict_is_known
from ionian.report.shared.printing import console, print_next
from ionian.spec.language import Protocol

stats_option = click.option("--stats", is_flag=True, help="Also show detailed statistics.")
full_option = click.option(
    "--full",
    is_flag=True,
    help="Show more detail. Prints all variables, or all properties that hold.",
)


def after_counterexample(html_file: Path | None) -> str:
    """The options that help to understand a counterexample.

    All commands that find one have them.
    """
    return (
        f"next: open {html_file} in a browser"
        if html_file
        else "next: --full shows all variables, --html run.html writes the run as a page"
    )


@dataclass(frozen=True)
class Output:
    """What the report of a search shows, and which files are written, as the user asked."""

    full: bool
    stats: bool
    json_file: Path | None
    itf_file: Path | None
    html_file: Path | None
    broken_lemmas: bool | None = None

    def finish(
        self,
        protocol: Protocol,
        result: EngineResult | CheckResult,
        print_report: Callable[..., None],
        next_step: str = "",
    ) -> int:
        """Write the files, print the report, and return the exit status.

        `next_step` is printed if there is no counterexample.
        """
        if result.trace is None or self.html_file is None:
            write_counterexample(self.itf_file, self.html_file, protocol, result.trace)
        else:
            with live_line(console(stderr=True), f"writing {self.html_file}"):
                verdict_is_known(result.verdict, result.property)
                write_counterexample(self.itf_file, self.html_file, protocol, result.trace)
        write_json(self.json_file, as_json(result))
        print_report(console(), result, full=self.full, stats=self.stats)
        show_broken_lemmas(result.trace, self.broken_lemmas)
        print_next(
            console(), next_step if result.trace is None else after_counterexample(self.html_file)
        )
        return EXIT_STATUS[result.verdict]


def output_options(command: Callable[..., int]) -> Callable[..., int]:
    """Add the options of `Output` to a command that makes one search.

    The command receives them as the argument `output`.
    """

    @wraps(command)
    def with_output(**options: Any) -> int:
        report.follows = True
        output = Output(**{field.name: options.pop(field.name) for field in fields(Output)})
        return command(output=output, **options)

    return together(full_option, show_option, broken_lemmas_option, stats_option, result_options)(
        with_output
    )
