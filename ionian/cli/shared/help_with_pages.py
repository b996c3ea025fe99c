"""Commands whose help names a page of the manual."""

import copy

import click

from ionian.cli.shared.option_groups import GroupedCommand
from ionian.page_paths import NAME, with_paths

_UNBROKEN_HYPHEN = "\N{NON-BREAKING HYPHEN}"


class NamesPages(click.Command):
    """A command whose help gives each page as a path from the current folder."""

    def format_help_text(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Put the paths in after click has wrapped the text, or it would break them."""
        protected = copy.copy(self)
        protected.help = NAME.sub(
            lambda name: name[0].replace("-", _UNBROKEN_HYPHEN), self.help or ""
        )
        wrapped = ctx.make_formatter()
        click.Command.format_help_text(protected, ctx, wrapped)
        formatter.write_paragraph()
        formatter.write(with_paths(wrapped.getvalue().replace(_UNBROKEN_HYPHEN, "-")))


class GroupedCommandWithPages(NamesPages, GroupedCommand):
    """The same for a command with groups of options."""
