"""Remembers how a rewrite has made a syntax node.

Python's nodes have no field for that, so a table beside the trees holds it. The `copy` module
knows nothing of the table: copy the nodes of a spec only with `copy_node` and `copy_tree`.
"""

import ast
import copy
from typing import Any, NamedTuple
from weakref import WeakKeyDictionary


class Shape(NamedTuple):
    """What a class pattern or a tuple pattern demands of the type of its subject."""

    pattern: ast.MatchClass | ast.MatchSequence
    cls: type = tuple

    def fits_length(self, length: int) -> bool:
        """Whether a tuple pattern can match so many values."""
        parts = self.pattern.patterns
        has_star = any(isinstance(part, ast.MatchStar) for part in parts)
        return length >= len(parts) - 1 if has_star else length == len(parts)


class Origin(NamedTuple):
    """What the text of a node does not show. All fields are empty for a node as it was written."""

    made: tuple[object, ...] = ()
    """Tells apart the nodes that rewrites have put at one place."""
    changed_by: ast.AugAssign | None = None
    """For `s | more`: the line `s |= more` that it replaces."""
    read_in_loop: frozenset[str] = frozenset()
    """For a statement that replaces a loop: the names that the iterations read."""
    default: str = ""
    """For a part of a default that a call has left out: its text, such as `seen=set()`."""
    has_one_new_entry: bool = False
    """Whether a comprehension replaces `{**old, key: value}`."""
    may_be_list: bool = False
    """For the b of `a | b`: whether it was written as `a.union(b)`, which takes a list, too."""
    must_be_set: bool = False
    """For what a `for` iterates over: whether it was written as the operand of `|=`."""
    is_builtin: bool = False
    """For a name: whether a template has used it, and so means Python's built-in function."""
    compares_keys: bool = False
    """For a comparison: whether it replaces `max(a, b, key=f)`, whose keys may be bools."""
    is_by_rank: bool = False
    """For a call of `min` or `max`: whether it replaces `sorted(s)[k]`."""
    is_rest: bool = False
    """For a slice: whether it is what a `del` leaves, so that its bounds need no warning."""
    shape: Shape | None = None
    """For `s is not None`: the pattern that it replaces."""
    is_unreachable: bool = False
    """For `assert False`: whether it replaces `assert_never`, or a missing `case _`."""
    lacks_default: bool = False
    """For an `assert`: whether it replaces a missing `case _`."""
    home: dict[str, Any] | None = None
    """For a part of a type alias: the names of the module that defines the alias."""
    aliases: tuple[object, ...] = ()
    """For a part of a type alias: the aliases whose definitions have led to it."""


ORIGINS: WeakKeyDictionary[ast.AST, Origin] = WeakKeyDictionary()
_WRITTEN = Origin()


def origin_of(node: ast.AST) -> Origin:
    """The origin of any node."""
    return ORIGINS.get(node, _WRITTEN)


def copy_node[N: ast.AST](node: N) -> N:
    """A copy of a node that shares its children."""
    new = copy.copy(node)
    if node in ORIGINS:
        ORIGINS[new] = ORIGINS[node]
    return new


def copy_tree[N: ast.AST](tree: N) -> N:
    """A copy of a tree. A part that a rewrite has used twice becomes two."""
    new = copy_node(tree)
    for name, part in ast.iter_fields(tree):
        if isinstance(part, list):
            setattr(new, name, [copy_tree(p) if isinstance(p, ast.AST) else p for p in part])
        elif isinstance(part, ast.AST):
            setattr(new, name, copy_tree(part))
    return new
