"""`python -m ionian.generate`: writes the commands and their options into docs/reference/cli.md."""

import inspect
import pkgutil
import re
from collections.abc import Iterable, Iterator, Mapping
from dataclasses import dataclass, replace
from pathlib import Path

import click

from ionian.cli.main import COMMANDS
from ionian.cli.shared.option_groups import help_record
from ionian.generate.clone import require_clone

PAGE = Path(__file__).parents[2] / "docs" / "reference" / "cli.md"
MARK = "<!-- `python -m ionian.generate` writes the rest of this page from the commands. -->"
_ARGUMENTS = ("SPEC ", "FILE ", "NAME ", "PROTOCOL ")


@dataclass(frozen=True, order=True)
class Row:
    """An option as help shows it."""

    name: str
    usage: str
    meaning: str

    @property
    def summary(self) -> str:
        """The first sentence. Commands share an option if its usage and summary are equal."""
        return re.split(r"(?<=\.) ", self.meaning)[0]


def commands() -> Iterator[tuple[str, click.Command]]:
    """Each command with its full name, in the order of `ionian --help`."""
    for group in COMMANDS.values():
        for name, place in group.items():
            command = pkgutil.resolve_name(f"ionian.cli.{place}")
            if isinstance(command, click.Group):
                yield from ((f"{name} {part}", inner) for part, inner in command.commands.items())
            else:
                yield name, command


def _rows(command: click.Command) -> Iterator[Row]:
    context = click.Context(command)
    for option in command.params:
        if isinstance(option, click.Option) and (record := help_record(option, context)):
            usage, meaning = (" ".join(text.split()) for text in record)
            yield Row(option.opts[0], usage, meaning)


def _shared_rows() -> dict[str, Row]:
    """The options of several commands, by usage, with the text that all their uses have."""
    uses: dict[tuple[str, str], list[Row]] = {}
    for _, command in commands():
        for row in _rows(command):
            uses.setdefault((row.usage, row.summary), []).append(row)
    return {
        row.usage: row if set(others) == {row} else replace(row, meaning=row.summary)
        for row, *others in uses.values()
        if others
    }


def _list(rows: Iterable[Row]) -> str:
    return "\n".join(f"- `{row.usage}`: {row.meaning}" for row in rows)


def _description(command: click.Command) -> Iterator[str]:
    """The summary, and what help says of the arguments. The guides have examples and the rest."""
    summary, *paragraphs = inspect.cleandoc(command.help or "").split("\n\n")
    yield summary
    for paragraph in paragraphs:
        if paragraph.startswith(_ARGUMENTS):
            # A last sentence that ends in a colon introduces examples.
            yield re.sub(r"(?<=\.)\s+[^.]*:$", "", paragraph)


def _section(name: str, command: click.Command, shared: Mapping[str, Row]) -> Iterator[str]:
    context = click.Context(command)
    arguments = [piece for one in command.params for piece in one.get_usage_pieces(context)]
    yield f"## ionian {name}"
    yield f"`{' '.join(['ionian', name, *arguments])}`"
    yield from _description(command)
    own, names = [], []
    for row in _rows(command):
        if row.usage in shared and row.summary == shared[row.usage].summary:
            names.append(f"`{row.name}`")
        else:
            own.append(row)
    yield _list(own)
    if names:
        yield f"[Shared options](#shared-options): {', '.join(names)}."


def current(page: str) -> str:
    """The page, with the present commands below its mark."""
    shared = _shared_rows()
    parts = [page.partition(MARK)[0] + MARK, "## Shared options", _list(sorted(shared.values()))]
    for name, command in commands():
        parts += _section(name, command, shared)
    return "\n\n".join(filter(None, parts)) + "\n"


def main() -> None:
    """Write the page."""
    require_clone()
    PAGE.write_text(current(PAGE.read_text(encoding="utf-8")), encoding="utf-8")


if __name__ == "__main__":
    main()
