"""The chapters of a long shipped proof, which are parsed only if a program asks for one.

Each chapter extends the one before. The parser reads a class with all that it inherits, so the last
class alone shows every error, and reading each chapter too would take several times as long.
"""

from __future__ import annotations

from collections.abc import Callable
from dataclasses import dataclass

from ionian.spec.language.source import class_text


@dataclass(frozen=True)
class _Unread:
    """Stands in for an attribute that parsing sets. Without it, that of a base would be found."""

    chapter: type
    name: str
    read: Callable[..., None]

    def __get__(self, instance: object, owner: type) -> object:
        self.read(self.chapter)
        return vars(self.chapter)[self.name]


def read_on_request(chapter: type, read: Callable[..., None]) -> None:
    """Keep the present text of a class, and parse it when its IR is first used."""
    type.__setattr__(chapter, "syntax_tree", class_text(chapter).tree)
    for name in ("ir", "__reading__"):
        type.__setattr__(chapter, name, _Unread(chapter, name, read))


def is_unread(cls: type) -> bool:
    """Whether a class is a chapter that nothing has asked for."""
    return isinstance(vars(cls).get("__reading__"), _Unread)
