"""Checks that only a client or the network makes a replicated log apply a command twice.

The specs have no clients and no forwarded commands, so a second copy is a legal step there. Two
counts exclude it:

- A node forwards a command no more often than it has received it, by a client or by another node.
- A command is committed at most as often as clients have sent it, plus the network's duplicates.

The first count alone would miss a deposed leader that forwards its open commands once, although
its successor has adopted them. A node may still retry a command that can no longer be committed.
"""

from collections import Counter, defaultdict
from collections.abc import Callable, Hashable, Sequence
from typing import Any

from ionian.conformance.oracles.batches import FROM_A_CLIENT, Batches
from ionian.conformance.oracles.checker import WrongEvent
from ionian.conformance.oracles.checks import Check, safety
from ionian.impl.host import events
from ionian.model_check.shared.words.wording import counted

FORWARDED_ONCE = safety(
    "at-most-once", "A node forwards a command no more often than it has received it."
)
COMMITTED_ONCE = safety(
    "at-most-once", "A command is applied twice only if its client or the network has repeated it."
)


def commands_in(message: Any) -> Sequence[bytes]:
    """The commands that a message carries."""
    return getattr(getattr(message, "entries", message), "commands", ())


class CommandCounts:
    """The commands of one run. `forwarding` is the class of the messages that forward them."""

    def __init__(self, forwarding: type[Any]) -> None:
        self.has_missed_commands: Callable[[], bool] | None = None
        """Tells whether a wrong count comes from commands that reached a node without an event."""
        self.batches = Batches()
        self._are_complete = True
        self._forwarding = forwarding
        self._given: dict[int, Counter[bytes]] = defaultdict(Counter)
        self._forwarded: dict[int, Counter[bytes]] = defaultdict(Counter)
        self._in_flight: Counter[bytes] = Counter()
        self._copies: Counter[bytes] = Counter()
        """The copies that clients and the network have made."""
        self._positions: dict[bytes, set[int]] = defaultdict(set)

    def observe(self, event: events.Event) -> None:
        """Count the commands that reach or leave a node. Raises WrongEvent."""
        if type(event) is events.Deliver:
            if type(event.message) is self._forwarding:
                self._deliver(event.host, event.message.commands)
        elif type(event) is events.BeginWrite or type(event) is events.FinishWrite:
            for m in event.messages:
                if type(m) is self._forwarding:
                    self._forward(event.host, m.commands)
        elif type(event) is events.Propose:
            self._accept(event.host, [event.command])
        elif type(event) is events.ProposeBatch:
            self._accept(event.host, event.commands)

    def append(
        self, n: int, leadership: Hashable, command: bytes, *, may_be_adopted: bool = False
    ) -> None:
        """The leader of a term or ballot appends a command (`batches.py`). Raises WrongEvent."""
        if wrong := self.batches.objection(leadership, command, may_be_adopted=may_be_adopted):
            self._report(f"n{n} appends {wrong}", FROM_A_CLIENT)

    def commit(self, position: int, command: bytes) -> None:
        """A command is committed at a position of the log. Raises WrongEvent."""
        if command not in self._copies:
            return  # the protocol has entries of its own
        self._positions[command].add(position)
        times, copies = len(self._positions[command]), self._copies[command]
        if times > copies:
            wrong = f"{command!r} is committed {times} times"
            self._report(f"{wrong}, but was sent only {counted(copies, 'time')}", COMMITTED_ONCE)

    def _accept(self, n: int, commands: Sequence[bytes]) -> None:
        self._given[n].update(commands)
        self._copies.update(commands)

    def _deliver(self, n: int, commands: Sequence[bytes]) -> None:
        self._given[n].update(commands)
        for command in commands:
            if self._in_flight[command]:
                self._in_flight[command] -= 1
            else:
                self._copies[command] += 1

    def _forward(self, n: int, commands: Sequence[bytes]) -> None:
        self._in_flight.update(commands)
        self._forwarded[n].update(commands)
        for command in commands:
            times, given = self._forwarded[n][command], self._given[n][command]
            if times > given:
                wrong = f"n{n} has forwarded {command!r} {counted(times, 'time')}"
                self._report(f"{wrong}, but received it {counted(given, 'time')}", FORWARDED_ONCE)

    def _report(self, wrong: str, check: Check) -> None:
        if self._are_complete and self.has_missed_commands is not None:
            self._are_complete = not self.has_missed_commands()
        if self._are_complete:
            raise WrongEvent(wrong, check)
