"""Keeps an `@inline` helper apart from a subclass's member that happens to have its name.

A shipped spec may move lines of an action into a new helper. A subclass that is older than this
helper may use the name for a method or a variable of its own, and Python would let that replace the
helper. So only a method that is marked `@inline` overrides one. Each such method has a second name
in its class, and CPython runs the calls with that name (`rewriting/conversions.py`).
"""

from collections.abc import Iterable, Sequence

from ionian.language.introspection.marks import mark_within
from ionian.type_hints import annotations_of

_PREFIX = "__inline_"


def second_name(name: str) -> str:
    """The name by which CPython calls an inline helper."""
    return f"{_PREFIX}{name}__"


def is_second_name(name: str) -> bool:
    """Whether a name in a class is such a name."""
    return name.startswith(_PREFIX)


def is_inline(member: object) -> bool:
    """Whether a member of a class is marked `@inline`."""
    mark = mark_within(member)
    return mark is not None and mark.kind == "inline"


def add_second_names(owners: Sequence[type]) -> set[str]:
    """Give each inline helper its second name. Returns the names that other members have, too."""
    names = set()
    for owner in owners:
        for name, member in list(vars(owner).items()):
            if is_inline(member) and not is_second_name(name):
                type.__setattr__(owner, second_name(name), member)
                names.add(name)
    return {name for name in names if any(_has_other(owner, name) for owner in owners)}


def means_inline(classes: Iterable[type], name: str) -> bool:
    """Whether the first of some classes that has a name uses it for an inline helper."""
    for owner in classes:
        if _has_other(owner, name) or name in vars(owner):
            return is_inline(vars(owner).get(name))
    return False


def _has_other(owner: type, name: str) -> bool:
    if name in vars(owner):
        return not is_inline(vars(owner)[name])
    return name in annotations_of(owner)
