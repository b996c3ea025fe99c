"""Refuses an `@override` that overrides nothing.

To Python, the decorator is only a note for type checkers. But a variant consists of overrides, and
a misspelled one would add an action, and leave the original in place.
"""

import ast
from collections.abc import Mapping
from types import FunctionType

from ionian.language.errors import nearest_or
from ionian.language.introspection.inline_names import is_inline
from ionian.language.introspection.marks import is_generated
from ionian.language.source import ClassText, find_class_text


def check_overrides(owner: type, members: Mapping[type, Mapping[str, object]], base: type) -> None:
    """Raise SpecError if a method of a class has `@override`, but no inherited one has its name.

    `members` has those of all classes of a protocol, in an order in which a later one wins.
    """
    text = find_class_text(owner)
    marked = [tree for tree in text.methods.values() if _has_override(text, tree)] if text else []
    if text is None or not marked:
        return
    owners = list(members)
    inherited = {n: m for other in owners[: owners.index(owner)] for n, m in members[other].items()}
    for tree in marked:
        name = tree.name
        found = f"`{name}` is marked @override, but overrides nothing"
        if name not in inherited and not hasattr(base, name):
            known = (n for n, m in inherited.items() if _is_method(m))
            text.source.error(tree, found, nearest_or(name, known, "remove the decorator"))
        if is_inline(inherited.get(name)) and not is_inline(vars(owner).get(name)):
            text.source.error(tree, found, "the inherited helper is @inline, so add `@inline`")


def _has_override(text: ClassText, tree: ast.FunctionDef) -> bool:
    return len(text.source.decorators_of(tree)) < len(tree.decorator_list)


def _is_method(member: object) -> bool:
    return isinstance(member, FunctionType | property | staticmethod) and not is_generated(member)
