"""`--broken-lemmas`: after a counterexample, the order in which the lemmas have turned false."""

from __future__ import annotations

import click

from ionian.former.options import NewerOption
from ionian.model_check.shared.running.trace import Trace
from ionian.report.counterexamples.lemma_lookup import print_lemmas_along
from ionian.report.shared.printing import console

broken_lemmas_option = click.option(
    "--broken-lemmas/--no-broken-lemmas",
    "--dominoes/--no-dominoes",
    "dominoes",
    cls=NewerOption,
    default=None,
    help="Show in which order the lemmas turn false along a counterexample (default: on for a "
    "spec of your own that has or inherits lemmas).",
)


def show_broken_lemmas(trace: Trace | None, asked: bool | None) -> None:
    """Print the falls along a run, as the option asks."""
    print_lemmas_along(console(), trace, asked)
