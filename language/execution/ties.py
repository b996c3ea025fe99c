"""What CPython runs for `next` and `max(s, key=...)`. See `parsing/expressions/ties.py`."""

from collections.abc import Callable
from dataclasses import dataclass
from functools import partial
from typing import Any

from ionian.language.rewriting.conversions import PICK, Conversion
from ionian.language.values import Undefined, show, sort_key


@dataclass(frozen=True)
class Tie:
    """Several different members, any of which Python might have returned."""

    tied_members: tuple[Any, ...]

    def __getattr__(self, name: str) -> Any:
        # For code that the parser does not read, such as a `@column` that calls a helper.
        if name.startswith("_"):
            raise AttributeError(name)
        return getattr(self.tied_members[0], name)

    def __repr__(self) -> str:
        return " or ".join(map(show, self.tied_members))


def conversion_to_best(operator: str, first_wins: bool) -> Conversion:
    """Converts `([(member, key), ...], default)` to the result. The default is optional."""

    def best(given: tuple[Any, ...]) -> Any:
        pairs, *default = given
        if not pairs:
            return _default(default)
        keys = [_comparable(key) for _, key in pairs]
        top = max(keys) if operator == "max" else min(keys)
        members = [member for member, key in pairs if key == top]
        if first_wins or all(member == members[0] for member in members):
            return members[0]
        return Tie(tuple(sorted(members, key=sort_key)))

    return Conversion(f"__{operator} by key, {first_wins}__", best)


def conversion_to_sorted(*, reverse: bool) -> Conversion:
    """Converts a collection to a sorted list."""
    return Conversion(f"__sorted, {reverse}__", partial(sorted, key=sort_key, reverse=reverse))


def conversion_to_listed(members: tuple[object, ...]) -> Conversion:
    """Converts some members of a fixed list to a list in the same order."""
    return Conversion(f"__in the order {members}__", partial(sorted, key=members.index))


def _first_entry(given: tuple[Any, ...]) -> Any:
    entries, *default = given
    for entry in entries:
        return entry
    return _default(default)


def _default(given: list[Any]) -> Any:
    if not given:
        raise Undefined("there is no member to choose; test for that, or give a default")
    return given[0]


def _comparable(key: Any) -> Any:
    if key is None:
        raise Undefined("a key is None, which has no order; leave out such members with an `if`")
    return tuple(map(_comparable, key)) if isinstance(key, tuple) else key


def _agreed(read: Callable[[Callable[[Any], Any]], Any]) -> Any:
    """The value that an expression has for each member of a tie. It calls its argument for one."""
    members: list[Any] = []

    def first(chosen: Any) -> Any:
        members[:] = chosen.tied_members if isinstance(chosen, Tie) else [chosen]
        return members[0]

    def value_for(member: Any) -> Any:
        return read(lambda _: member)

    value = read(first)
    for other in members[1:]:
        if value_for(other) != value:
            raise Undefined(
                f"{show(members[0])} and {show(other)} tie, and this line depends on which one "
                "Python picks (to try both, make the member a parameter of the action)"
            )
    return value


FIRST_ENTRY = Conversion("__first entry__", _first_entry)
"""Converts `(entries, default)` to the result of `next`. The default is optional."""
AGREED = Conversion("__agreed__", _agreed)
PICKED = Conversion(PICK, lambda chosen: chosen)
