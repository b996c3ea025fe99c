"""A user's state machine in a run, which must behave as one that has had no faults.

Values are compared by the code of `assert_replicates`, so they need no `__eq__`. A *position* is
the number of commands that a state machine has applied.
"""

from __future__ import annotations

import reprlib
from collections.abc import Callable, Sequence
from contextlib import closing, suppress

from ionian.impl.host.host import CommandLog, StateMachine
from ionian.impl.runtime.testing.comparing import Seen, View, difference, state_of

_MOST_RESTORED = 20
"""`check_restores` tries this many positions. Its cost grows with their square."""
_SQLITE = b"SQLite format 3\0"
_ADVICE = ". If the states are equal all the same, pass view="


class Reference:
    """What the state machines of one run share."""

    def __init__(
        self, make: Callable[[], StateMachine], commands: Sequence[bytes], view: View | None
    ) -> None:
        self.make, self.view = make, view
        self._commands = commands
        self._faultless = make()
        self._replies: list[Seen] = []
        self.snapshots: dict[int, bytes] = {}
        """The last snapshot that a node has taken at each position."""

    def command(self, position: int) -> bytes:
        """The next command. The drawn ones repeat."""
        return self._commands[position % len(self._commands)]

    def reply(self, position: int) -> Seen:
        """The right reply to that command."""
        for due in range(len(self._replies), position + 1):
            self._replies.append(_seen("the reply", self._faultless.apply(self.command(due))))
        return self._replies[position]

    def advanced(self, machine: StateMachine, start: int, end: int) -> StateMachine:
        """A state machine after the commands between two positions."""
        for position in range(start, end):
            machine.apply(self.command(position))
        return machine

    def snapshot(self, position: int) -> bytes:
        """A node's snapshot. If that node has compacted at an earlier entry, a new one."""
        if position not in self.snapshots:
            self.snapshots[position] = self.advanced(self.make(), 0, position).snapshot()
        return self.snapshots[position]

    def check_restores(self) -> None:
        """Restore the snapshot of each position into a new state machine, and into used ones.

        A follower restores into a used one, but a run has only a few such restores.
        """
        for position in range(1, min(len(self._commands) + 1, _MOST_RESTORED) + 1):
            for behind in sorted({0, position // 2, position - 1}):
                name = f"a state machine at command {behind}" if behind else "a new state machine"
                machine = ComparedMachine(self, name)
                self.advanced(machine.own, 0, behind)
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
        self._since = "its start"

    def apply(self, command: bytes) -> int:
        """Apply the drawn command, and compare the reply."""
        position = len(self.commands)
        drawn = self._reference.command(position)
        found = _seen("the reply", self.own.apply(drawn))
        if wrong := difference(found, self._reference.reply(position)):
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
        self.own.restore(self._reference.snapshot(position))
        self.compare_state()

    def compare_state(self) -> None:
        """Compare the view; without one, the attributes and the snapshot."""
        reference, position = self._reference, len(self.commands)
        faultless = reference.advanced(reference.make(), 0, position)
        found, expected = (state_of(m, reference.view) for m in (self.own, faultless))
        if reference.view is not None:
            wrong = difference(found, expected)
        else:
            wrong = self._difference_without_view(faultless, found, expected)
        if wrong:
            raise self._error(f"has a wrong state at command {position}", wrong)

    def _difference_without_view(self, faultless: StateMachine, found: Seen, expected: Seen) -> str:
        """An attribute may be a cache, and equal states may have different snapshots."""
        own = self.own
        data, right = ({"the snapshot": _content(m.snapshot())} for m in (own, faultless))
        if data == right or own == faultless:
            return ""
        if "the snapshot" not in expected and (wrong := difference(found, expected)):
            return wrong + _ADVICE
        # The plain copy of the attributes shows nothing of a file or a database.
        if own.__getstate__() is not None and own.__getstate__() == faultless.__getstate__():
            return ""
        return difference(data, right) + _ADVICE

    def _error(self, what: str, wrong: str) -> AssertionError:
        return AssertionError(f"after {self._since}, {self._name} {what}: {wrong}")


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
    (copy,) = state_of(CommandLog(), lambda _: value).values()
    return {name: copy}
