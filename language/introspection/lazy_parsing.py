"""Parses the intermediate classes of a long shipped proof only if a program asks for one.

Each such class has `chapter=True`, and extends the one before. The parser reads a class with all
that it inherits, so the last class alone shows every error, and reading each of the others too
would take several times as long.
"""

from collections.abc import Callable
from dataclasses import dataclass

from ionian.language.introspection.parse_record import parser_lock
from ionian.language.source import class_text


@dataclass(frozen=True)
class _Unread:
    """A placeholder for an attribute that parsing sets. It hides that of the base class."""

    chapter: type
    name: str
    read: Callable[..., None]

    def __get__(self, instance: object, owner: type) -> object:
        with parser_lock:
            if vars(self.chapter)[self.name] is self:  # or another thread has read it meanwhile
                self.read(self.chapter)
        return vars(self.chapter)[self.name]


def read_on_request(chapter: type, read: Callable[..., None]) -> None:
    """Keep the current text of a class, and parse it when its IR is first used."""
    type.__setattr__(chapter, "syntax_tree", class_text(chapter).tree)
    for name in ("ir", "__reading__"):
        type.__setattr__(chapter, name, _Unread(chapter, name, read))


def is_unread(cls: type) -> bool:
    """Whether a class has `chapter=True`, and has not been parsed yet."""
    return isinstance(vars(cls).get("__reading__"), _Unread)
