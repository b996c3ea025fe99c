"""Copies docstrings and comments of a spec into its TLA+ module."""

from ionian.language import ir
from ionian.language.source import comment_above


def prose(text: str) -> tuple[str, ...]:
    """A docstring as the lines of a comment."""
    return tuple(_plain(line.rstrip()) for line in text.strip().splitlines())


def _plain(line: str) -> str:
    """A line without the characters that open or close a block comment."""
    return line.replace("(*", "( *").replace("*)", "* )")


def above(place: ir.Place) -> tuple[str, ...]:
    """The comment lines directly above a place, without their `#`."""
    return tuple(map(_plain, comment_above(place.file, place.line)))


def block(lines: tuple[str, ...]) -> list[str]:
    r"""Lines as `\*` comments."""
    return [f"\\* {line}".rstrip() for line in lines]
