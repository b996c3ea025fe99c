"""States and steps, as CPython runs a spec."""

from collections import Counter
from dataclasses import dataclass
from typing import Any

from ionian.language.errors import (
    HistoryOverflow,
)
from ionian.language.values import ChannelSlot, Map, Seq, show, sort_key


class State:
    """An immutable, hashable state.

    `state["x"]` is the variable x, and so is `state.x` unless a method has that name.
    """

    __slots__ = ("_hash", "_names", "_values")

    def __init__(self, names: tuple[str, ...], variable_values: tuple[Any, ...]) -> None:
        self._names, self._values, self._hash = names, variable_values, hash(variable_values)

    def __getitem__(self, name: str) -> Any:
        try:
            return self._values[self._names.index(name)]
        except ValueError:
            raise KeyError(
                f"no variable `{name}`; the state has {', '.join(self._names)}"
            ) from None

    def __getattr__(self, name: str) -> Any:
        try:
            return self._values[self._names.index(name)]
        except ValueError:
            raise AttributeError(
                f"no variable `{name}`; the state has {', '.join(self._names)}"
            ) from None

    def items(self) -> list[tuple[str, Any]]:
        """Variables with their values, in the order of their declaration."""
        return list(zip(self._names, self._values, strict=True))

    def __reduce__(self) -> tuple[Any, ...]:
        return (State, (self._names, self._values))

    def __eq__(self, other: object) -> bool:
        return isinstance(other, State) and self._values == other._values

    def __hash__(self) -> int:
        return self._hash

    def __repr__(self) -> str:
        return "\n".join(f"{name} = {show(value)}" for name, value in self.items())

    def diff(self, after: State) -> list[str]:
        """The differences to another state, each as a line `variable[key]: old -> new`.

        Sets and channels show what was added and removed.
        """
        lines: list[str] = []
        for (name, old), (_, new) in zip(self.items(), after.items(), strict=True):
            if old == new:
                continue
            if isinstance(old, Map):
                lines += [_change(f"{name}[{_key(k)}]", a, b) for k, a, b in old.changes(new)]
            else:
                lines.append(_change(name, old, new))
        return lines


class OverflowedState(State):
    """A state whose history does not fit the scope. A run may continue from it; a search cannot."""

    __slots__ = ("__overflow__",)

    def __init__(self, state: State, overflow: HistoryOverflow) -> None:
        super().__init__(state._names, state._values)
        self.__overflow__ = overflow


def _key(key: object) -> str:
    return ", ".join(map(show, key)) if isinstance(key, tuple) else show(key)


def _change(label: str, old: Any, new: Any) -> str:
    if isinstance(old, frozenset):
        signs = [f"+ {show(v)}" for v in sorted(new - old, key=sort_key)]
        signs += [f"- {show(v)}" for v in sorted(old - new, key=sort_key)]
        return f"{label}: {', '.join(signs)}"
    if isinstance(old, Seq) and old.index is ChannelSlot:
        went, came = Counter(old) - Counter(new), Counter(new) - Counter(old)
        if signs := [f"- {show(m)}" for m in went.elements()] + [
            f"+ {show(m)}" for m in came.elements()
        ]:
            return f"{label}: {', '.join(signs)}"
    return f"{label}: {show(old)} -> {show(new)}"


@dataclass(frozen=True)
class Step:
    """An action with its arguments."""

    action: str
    arguments: tuple[tuple[str, Any], ...]

    def __str__(self) -> str:
        return f"{self.action}({', '.join(f'{n}={show(v)}' for n, v in self.arguments)})"


def within_scope(state: State) -> State:
    """A state for a search. Raises HistoryOverflow if its history does not fit."""
    if isinstance(state, OverflowedState):
        raise state.__overflow__
    return state
