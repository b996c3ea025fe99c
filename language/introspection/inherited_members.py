"""Leaves out the members of its bases that a class does not inherit.

- A `@column` is a mere display, which no method calls. So it is left out if a user's class has its
  name for something else.
- A permissive spec lacks the added properties (`added_properties.py`).
"""

import ast
from collections.abc import Iterator
from types import FunctionType

from ionian.language.introspection.added_properties import is_shipped_class, not_inherited
from ionian.language.introspection.marks import kind_within
from ionian.language.source import find_class_text
from ionian.type_hints import annotations_of


def is_column(member: object) -> bool:
    """Whether a member of a class is marked `@column`."""
    return kind_within(member) == "column"


class InheritedMembers:
    """The members that a class and its bases give to the spec."""

    def __init__(self, cls: type) -> None:
        self._cls = cls
        self._owners = cls.__mro__[:-1]
        self._lacking = not_inherited(cls)
        self._left_out = {
            (owner, name)
            for owner in self._owners
            for name, member in vars(owner).items()
            if (name in self._lacking and is_shipped_class(owner))
            or (is_column(member) and self._is_taken(owner, name))
        }

    def of(self, owner: type) -> Iterator[tuple[str, object]]:
        """The members that one of these classes gives to the spec, with their names."""
        aliases = vars(owner).get("__aliases__", ())
        for name, member in list(vars(owner).items()):
            if (owner, name) not in self._left_out and name not in aliases:
                yield name, member

    def install(self) -> None:
        """Let Python find a member even if one that is left out comes first in its order."""
        names = {name for _, name in self._left_out}
        if not names:
            return
        meant = dict(item for owner in reversed(self._owners) for item in self.of(owner))
        aliases = (names & meant.keys()) - dict(self.of(self._cls)).keys()
        type.__setattr__(self._cls, "__aliases__", aliases)
        for name in aliases:
            type.__setattr__(self._cls, name, meant[name])
        theorems = getattr(self._cls, "theorems", ())
        if lost := self._lacking.intersection(theorems) - meant.keys():
            type.__setattr__(self._cls, "theorems", tuple(t for t in theorems if t not in lost))

    def _is_taken(self, owner: type, name: str) -> bool:
        """Whether a user's class has the name of a column for something else."""
        others = (c for c in self._owners if not is_shipped_class(c) and not issubclass(owner, c))
        return any(
            name in annotations_of(other)
            or (name in vars(other) and not _replaces_column(other, vars(other)[name]))
            for other in others
        )


def _replaces_column(owner: type, member: object) -> bool:
    """No helper returns a string, so a method that does is a column even without the decorator."""
    if kind_within(member) or not isinstance(member, FunctionType):
        return is_column(member)
    text = find_class_text(owner)
    tree = text.methods.get(member.__name__) if text else None
    if text is None or tree is None:
        result = annotations_of(member).get("return", str)
        return member.__code__.co_argcount == 2 and result in (str, "str")
    if tree.returns is None:
        return any(isinstance(node, ast.Return) and node.value for node in ast.walk(tree))
    return len(tree.args.args) == 2 and ast.unparse(tree.returns) in ("str", "'str'")
