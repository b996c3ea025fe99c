"""Hidden options: present commands accept what an earlier release accepted."""

from __future__ import annotations

from pathlib import Path

import click

SEARCHES = ("breadth-first", "depth-first")


def _note_search(context: click.Context, option: click.Parameter, order: str | None) -> None:
    if order == "depth-first":
        click.echo("warning: --search has no effect: every search is breadth-first", err=True)


def _note_resume(context: click.Context, option: click.Parameter, given: bool) -> None:
    if given:
        click.echo("warning: --resume has no effect: every obligation is proved again", err=True)


def _set_fsync(context: click.Context, option: click.Parameter, time: str | None) -> None:
    if time is not None:
        context.default_map = {"fsync": time}


search_option = click.option(
    "--search", type=click.Choice(SEARCHES), hidden=True, expose_value=False, callback=_note_search
)
resume_option = click.option(
    "--resume", is_flag=True, hidden=True, expose_value=False, callback=_note_resume
)
smt_option = click.option(
    "--smt", "smt_folder", type=click.Path(file_okay=False, path_type=Path), hidden=True
)
disk_option = click.option(
    "--disk", hidden=True, is_eager=True, expose_value=False, callback=_set_fsync
)
