"""Lets the nodes take their snapshots in turns.

A snapshot keeps its object busy, and all nodes would begin one at the same command. So each asks
the leader, which lets one go at a time. A turn expires unless it is renewed. Safety does not depend
on turns.
"""

from collections.abc import Callable
from dataclasses import dataclass
from typing import Literal

from ionian.service.replica.network.frames import AskTurn, GiveTurn
from ionian.service.replica.system.current import system

_LAPSE = 3
"""A turn expires after this many election timeouts without a renewal."""
_LONGEST = 60.0
"""The longest turn in seconds. A hung snapshot must not let all other logs grow forever."""


class Turn:
    """A node's own turn. `ask` sends to the leader."""

    def __init__(self, ask: Callable[[AskTurn], None]) -> None:
        self.stage: Literal["waits", "takes", "done"] = "done"
        self._ask = ask
        self._users: set[object] = set()
        """The parts of the node that need the turn. A slow comparison of states shares it."""

    def take(self, user: object = None) -> bool:
        """Whether the snapshot may begin. If not, the leader is asked."""
        self._users.add(user)
        if self.stage == "done":
            self.stage = "waits"
            self.beat()
        return self.stage == "takes"

    def give_back(self, user: object = None) -> None:
        """The snapshot has ended, or is not needed any more."""
        if self.stage == "done":
            return
        self._users.discard(user)
        if not self._users:
            self.stage = "done"
            self._ask(AskTurn("done"))

    def receive(self) -> None:
        """The leader has given this node the turn."""
        if self.stage == "done":
            self._ask(AskTurn("done"))
        else:
            self.stage = "takes"

    def beat(self) -> None:
        """Ask again, or renew the turn."""
        if self.stage != "done":
            self._ask(AskTurn(self.stage))


@dataclass
class _Holder:
    node: int
    since: float


class Turns:
    """The leader's side, which grants the turns."""

    def __init__(self, election_timeout: float, send: Callable[[int, GiveTurn], object]) -> None:
        self._lapse = _LAPSE * election_timeout
        self._send = send
        self._now = system().monotonic
        self._holder: _Holder | None = None
        self._overdue: set[int] = set()
        """The nodes whose snapshot took too long. Such a snapshot gets no second turn."""
        self._heard_at: dict[int, float] = {}
        """When the holder and each waiter last asked, in the order of their first requests."""

    def receive(self, node: int, request: AskTurn) -> None:
        """Handle a request, and pass the turn on if it is free."""
        now = self._now()
        if request.stage == "done":
            self._heard_at.pop(node, None)
        elif request.stage == "waits":
            self._overdue.discard(node)
            self._heard_at[node] = now
        elif node not in self._overdue and (self._holder is None or self._holder.node == node):
            self._heard_at[node] = now
        self._heard_at = {n: at for n, at in self._heard_at.items() if now - at < self._lapse}
        holder = self._holder
        if holder and (holder.node not in self._heard_at or now - holder.since > _LONGEST):
            if self._heard_at.pop(holder.node, None) is not None:
                self._overdue.add(holder.node)
            holder = self._holder = None
        if holder is None and self._heard_at:
            is_running = request.stage == "takes" and node in self._heard_at  # by an earlier leader
            self._holder = _Holder(node if is_running else next(iter(self._heard_at)), now)
            self._send(self._holder.node, GiveTurn())
        elif holder is not None and (holder.node, request.stage) == (node, "waits"):
            self._send(node, GiveTurn())
