"""Hidden options: present commands accept what an earlier release accepted."""

from __future__ import annotations

from copy import copy

import click

SEARCHES = ("breadth-first", "depth-first")
ALL_NAMES = "*"
"""The value of `prove --why` if no name follows it."""


class NewerOption(click.Option):
    """An option that was added or renamed after its command was released.

    Help and errors show only its first name; the others are aliases. If a spec's scope has an
    option with the new name, the scope keeps that name.
    """

    def get_help_record(self, ctx: click.Context) -> tuple[str, str] | None:
        """The line of help, without former names."""
        shown = copy(self)
        shown.opts = self.opts[:1]
        shown.secondary_opts = self.secondary_opts[:1]
        return click.Option.get_help_record(shown, ctx)

    def get_error_hint(self, ctx: click.Context | None) -> str:
        """The option's name in an error."""
        return f"'{self.opts[0]}'"


def _note_search(context: click.Context, option: click.Parameter, order: str | None) -> None:
    if order == "depth-first":
        click.echo("warning: --search has no effect: every search is breadth-first", err=True)


def _note_resume(context: click.Context, option: click.Parameter, given: bool) -> None:
    if given:
        click.echo("warning: --resume has no effect: the cache keeps proved obligations", err=True)


def _set_fsync(context: click.Context, option: click.Parameter, time: str | None) -> None:
    if time is not None:
        context.default_map = {"fsync": time}


search_option = click.option(
    "--search", type=click.Choice(SEARCHES), hidden=True, expose_value=False, callback=_note_search
)
resume_option = click.option(
    "--resume", is_flag=True, hidden=True, expose_value=False, callback=_note_resume
)
why_option = click.option("--why", is_flag=False, flag_value=ALL_NAMES, hidden=True)
disk_option = click.option(
    "--disk", hidden=True, is_eager=True, expose_value=False, callback=_set_fsync
)
