"""The two levels of help: `-h` fits a terminal of 80 by 24, and `--help` has everything."""

import inspect
import re

import click

EXAMPLES = {
    "check": "raft --nodes 3 --terms 2",
    "check --liveness": "paxos",
    "break": 'raft --rule "vote once per term"',
    "explore": "raft --nodes 3",
    "play": "raft",
    "list": "raft",
    "refine impl": "raft --quick --against HEAD",
    "prove impl": "paxos",
    "run": "raft --runs 100",
    "why": '"Leader Completeness"',
    "prove": "paxos",
    "induct": "paxos --ballots 2",
    "lab": "copy raft",
    "lab copy": "raft",
    "lab grade": "my_raft.py elections",
    "lab grade-all": "raft submissions --csv grades.csv",
    "simulate": "raft --nodes 5 --max-time 10",
    "bmc": "paxos --max-depth 4",
    "refine": "paxos voting",
    "replay": "run.itf.json --html run.html",
    "export": "tla paxos -o out",
    "export tla": "paxos -o out",
    "trace": "validate run.ndjson",
    "trace validate": "run.ndjson",
    "trace merge": "a.ndjson b.ndjson c.ndjson",
    "linearize": "history.ndjson --model register",
    "latency": "--topology three-continents",
    "serve": "--local 3",
    "inspect": "default.ionian",
}
"""Typical arguments for each command."""

_IS_SHORT = "ionian.short_help"
_ABOUT_AN_ARGUMENT = re.compile(r"[A-Z]{4,} ")


def first_sentence(text: str) -> str:
    """The first sentence of a paragraph, on one line."""
    return re.split(r"(?<=[^.]\.) ", " ".join(text.split()))[0]


def example_of(ctx: click.Context) -> str:
    """A typical command line for the current command. Empty if it has none."""
    arguments = EXAMPLES.get(ctx.command_path.removeprefix("ionian "))
    return f"{ctx.command_path} {arguments}" if arguments else ""


def wants_short_help(ctx: click.Context) -> bool:
    """Whether the user has asked for help without writing `--help`."""
    return bool(ctx.meta.get(_IS_SHORT))


class TwoLevelHelp(click.Command):
    """A command whose `-h` gives a summary, an example and the usual options."""

    def parse_args(self, ctx: click.Context, args: list[str]) -> list[str]:
        """Note the level of help. click does not say which name of an option was used."""
        ctx.meta[_IS_SHORT] = "--help" not in args
        return super().parse_args(ctx, args)

    def get_help_option(self, ctx: click.Context) -> click.Option | None:
        """The option for both levels."""
        if option := super().get_help_option(ctx):
            option.help = "Show a summary (-h), or this full help."
        return option

    def format_help(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the level that the user has asked for."""
        is_short = wants_short_help(ctx)
        self.format_usage(ctx, formatter)
        if is_short:
            self._format_summary(formatter)
        else:
            self.format_help_text(ctx, formatter)
        example = example_of(ctx)
        if example and (is_short or example not in (self.help or "")):
            formatter.write(f"\nExample: {example}\n")
        self.format_options(ctx, formatter)
        if is_short:
            formatter.write(f"\nFor the full help, run `{ctx.command_path} --help`.\n")

    def _format_summary(self, formatter: click.HelpFormatter) -> None:
        summary, *paragraphs = inspect.cleandoc(self.help or "").split("\n\n")
        formatter.write_paragraph()
        with formatter.indentation():
            formatter.write_text(summary)
            for paragraph in filter(_ABOUT_AN_ARGUMENT.match, paragraphs):
                formatter.write_text(first_sentence(paragraph))


class CommandGroup(TwoLevelHelp, click.Group):
    """A group of commands, such as `trace`, with both levels of help."""

    def format_options(self, ctx: click.Context, formatter: click.HelpFormatter) -> None:
        """Write the commands. A group has no option besides help."""
        self.format_commands(ctx, formatter)
