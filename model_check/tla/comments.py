"""Copies docstrings and comments of a spec into its TLA+ module."""

from ionian.language import ir
from ionian.language.source import comment_above
from ionian.model_check.shared.words.printable import without_controls


def prose(text: str) -> tuple[str, ...]:
    """A docstring as the lines of a comment."""
    return tuple(text.strip().splitlines())


def above(place: ir.Place) -> tuple[str, ...]:
    """The comment lines directly above a place, without their `#`."""
    return tuple(comment_above(place.file, place.line))


def block(lines: tuple[str, ...]) -> list[str]:
    r"""Lines as `\*` comments. All text of a spec reaches the module through this function."""
    return [f"\\* {_plain(line)}".rstrip() for line in lines]


def _plain(line: str) -> str:
    """A line without control characters, and without those that open or close a block comment."""
    return without_controls(line).replace("(*", "( *").replace("*)", "* )")
