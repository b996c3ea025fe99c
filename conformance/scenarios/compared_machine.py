"""A user's state machine in a run, which must behave as one that has had no faults.

Values are compared by `==` where that means something, and else by the code of `assert_replicates`.
A *position* is the number of commands that a state machine has applied.
"""

import gc
import reprlib
from collections import OrderedDict
from collections.abc import Callable, Sequence
from contextlib import closing, suppress
from enum import Enum
from inspect import isroutine
from types import ModuleType

from ionian.impl.host.host import CommandLog, StateMachine
from ionian.service.replica.testing.comparing import Seen, View, difference, state_of

_MAX_RESTORED = 20
"""`check_restores` tries this many positions. Its cost grows with their square."""
_WITHOUT_STATE = ("_thread", "threading", "asyncio", "logging")
_SQLITE = b"SQLite format 3\0"
_ADVICE = ". If the states are equal all the same, pass view="


class Reference:
    """What the state machines of one run share."""

    def __init__(
        self, make: Callable[[], StateMachine], commands: Sequence[bytes], view: View | None
    ) -> None:
        self.make, self.view = make, view
        self._commands = commands
        self.snapshots: dict[int, bytes] = {}
        """The last snapshot that a node has taken at each position."""

    def command(self, position: int) -> bytes:
        """The next command. The drawn ones repeat."""
        return self._commands[position % len(self._commands)]

    def machine_at(self, position: int) -> StateMachine:
        """A new state machine that has applied the commands up to a position."""
        machine = self.make()
        for earlier in range(position):
            machine.apply(self.command(earlier))
        return machine

    def snapshot(self, position: int) -> bytes:
        """A node's snapshot. If that node has compacted at an earlier entry, a new one."""
        if position not in self.snapshots:
            self.snapshots[position] = self.machine_at(position).snapshot()
        return self.snapshots[position]

    def check_restores(self) -> None:
        """Restore the snapshot of each position into a new state machine, and into used ones.

        A follower restores into a used one, but a run has only a few such restores.
        """
        for position in range(1, min(len(self._commands) + 1, _MAX_RESTORED) + 1):
            for behind in sorted({0, position // 2, position - 1}):
                name = f"a state machine at command {behind}" if behind else "a new state machine"
                machine = ComparedMachine(self, name)
                machine.own = self.machine_at(behind)
                machine.restore(b"\n".join([b"command"] * position))
                machine.apply(b"command")
                machine.compare_state()


class ComparedMachine(CommandLog):
    """The checker needs distinct commands. For each, the user's state machine gets a drawn one.

    Its methods raise AssertionError.
    """

    def __init__(self, reference: Reference, name: str) -> None:
        super().__init__()
        self._reference, self._name = reference, name
        self.own = reference.make()
        self._faultless = reference.make()
        """It keeps pace with `own`, because a reply may be a view that cannot be copied."""
        self._since = "its start"

    def apply(self, command: bytes) -> int:
        """Apply the drawn command, and compare the reply."""
        reference, position = self._reference, len(self.commands)
        drawn = reference.command(position)
        found, expected = self.own.apply(drawn), self._faultless.apply(drawn)
        if wrong := _difference(
            "the reply", found, expected, lambda: reference.machine_at(position).apply(drawn)
        ):
            raise self._error(f"applies command {position + 1}, {reprlib.repr(drawn)}", wrong)
        return super().apply(command)

    def snapshot(self) -> bytes:
        """Keep the user's snapshot aside. The cluster gets that of the distinct commands."""
        self._reference.snapshots[len(self.commands)] = self.own.snapshot()
        return super().snapshot()

    def restore(self, data: bytes) -> None:
        """Restore the user's snapshot of the same position, and compare the state."""
        super().restore(data)
        position = len(self.commands)
        self._since = f"restoring the snapshot at command {position}"
        self._faultless = self._reference.machine_at(position)
        self.own.restore(self._reference.snapshot(position))
        self.compare_state()

    def compare_state(self) -> None:
        """Compare the view; without one, the attributes and the snapshot."""
        reference, position = self._reference, len(self.commands)
        faultless = reference.machine_at(position)
        if (view := reference.view) is None:
            wrong = _difference_without_view(self.own, faultless)
        else:
            found, expected = view(self.own), view(faultless)
            wrong = _difference("the view", found, expected, lambda: view(self._faultless))
        if wrong:
            raise self._error(f"has a wrong state at command {position}", wrong)

    def _error(self, what: str, wrong: str) -> AssertionError:
        return AssertionError(f"after {self._since}, {self._name} {what}: {wrong}")


def _difference(name: str, found: object, expected: object, again: Callable[[], object]) -> str:
    """How two values differ; empty if they do not. `again` computes the right one once more."""
    if _are_equal(found, expected):
        return ""
    if wrong := difference(_seen(name, found), _seen(name, expected)):
        return wrong
    # Either the values lack `__eq__`, or their plain copies show too little, as of a `range`.
    has_equality = _are_equal(again(), expected)
    return f"{name} is {reprlib.repr(found)}, not {reprlib.repr(expected)}" if has_equality else ""


def _are_equal(one: object, other: object) -> bool:
    try:
        return bool(one == other)
    except TypeError, ValueError:  # `==` of arrays gives an array
        return False


def _difference_without_view(own: StateMachine, faultless: StateMachine) -> str:
    """An attribute may be a cache, and equal states may have different snapshots."""
    data, right = ({"the snapshot": _content(m.snapshot())} for m in (own, faultless))
    attributes = own.__getstate__()
    has_equal_attributes = attributes and _are_equal(attributes, faultless.__getstate__())
    if data == right or _are_equal(own, faultless) or has_equal_attributes:
        return ""
    found, expected = state_of(own, None), state_of(faultless, None)
    wrong = "" if "the snapshot" in expected else difference(found, expected)
    if not wrong and ("the snapshot" in expected or _has_opaque_state(own)):
        wrong = difference(data, right)
    return wrong and wrong + _ADVICE


def _has_opaque_state(machine: StateMachine) -> bool:
    """Whether any part of the state has contents that its plain copy lacks, as a database does."""
    parts: list[object] = [machine]
    seen: set[int] = set()
    for part in parts:  # the list grows by what each part refers to
        package = type(part).__module__.partition(".")[0]
        is_code = isinstance(part, type | Enum | ModuleType) or isroutine(part)
        if id(part) in seen or is_code or package in _WITHOUT_STATE:
            continue
        seen.add(id(part))
        copy = _seen("", part)[""]
        if isinstance(part, OrderedDict) or (copy == type(part).__name__ and type(part) is not str):
            return True
        if isinstance(copy, dict | list | set):
            parts += gc.get_referents(part)
    return False


def _content(snapshot: bytes) -> object:
    """The image of an SQLite database also counts its writes, so only its SQL is compared."""
    if not isinstance(snapshot, bytes) or not snapshot.startswith(_SQLITE):
        return snapshot
    import sqlite3  # noqa: PLC0415  # a Python may lack it, unless the user has made this image

    with closing(sqlite3.connect(":memory:")) as database, suppress(sqlite3.Error):
        database.deserialize(snapshot)
        return [*database.iterdump()]
    return snapshot


def _seen(name: str, value: object) -> Seen:
    """A plain copy of a value, as `assert_replicates` makes of a view."""
    if isinstance(value, BaseException):
        value = type(value).__name__, *value.args
    (copy,) = state_of(CommandLog(), lambda _: value).values()
    return {name: copy}
