"""`Objects`: any number of dicts, queues and locks, by name. Their values are opaque bytes.

A lock is a queue with one item that always comes back. Both are taken by a claim, which its holder
renews. No command holds a time, and no two clocks are compared. Each member notes on its own clock
when it has applied a claim's last renewal, which is after the holder sent it. A waiter that reads
there that the time is over replaces the claim, unless it was renewed meanwhile.
"""

from __future__ import annotations

import math
from collections import deque
from collections.abc import Callable
from dataclasses import astuple, dataclass
from typing import Any

from impl.runtime.machine.long_work import Copy
from impl.runtime.system.present import system

LOCK = "lock"
QUEUE = "queue"


@dataclass(frozen=True, slots=True)
class _Claim:
    item: bytes
    seconds: float
    renewals: int = 0


@dataclass(frozen=True)
class Chance:
    """What a waiter needs to know of a lock or a queue."""

    is_free: bool
    last_token: int
    seconds_left: float
    """Of the claim that ends first; infinite if there is none."""
    token: int
    renewals: int


class _Stopwatch:
    """When this member saw each claim last renewed. No result of a command depends on it."""

    def __init__(self) -> None:
        self.renewed_at: dict[int, float] = {}

    def __call__(self, token: int) -> None:
        self.renewed_at[token] = system().uptime()


class Objects:
    """Give each replica a new one: `Replica(Objects(), ...)`."""

    def __init__(self) -> None:
        self._dicts: dict[str, dict[str, bytes]] = {}
        self._queues: dict[str, deque[bytes]] = {}
        self._claims: dict[tuple[str, str], dict[int, _Claim]] = {}
        self._last_token = 0
        self._stopwatch = _Stopwatch()

    def apply(self, command: tuple[Any, ...]) -> object:
        """Execute a command of a handle."""
        name, *arguments = command
        execute: Callable[..., object] = getattr(self, f"_do_{name}")
        return execute(*arguments)

    def query(self, question: tuple[Any, ...]) -> object:
        """Answer a question of a handle."""
        name, *arguments = question
        answer: Callable[..., object] = getattr(self, f"_ask_{name}")
        return answer(*arguments)

    def snapshot(self) -> Copy:
        """All objects. Values never change, so a shallow copy will do."""
        dicts = {name: dict(items) for name, items in self._dicts.items()}
        queues = {name: list(items) for name, items in self._queues.items()}
        claims = {
            place: {token: astuple(claim) for token, claim in held.items()}
            for place, held in self._claims.items()
        }
        return Copy([dicts, queues, claims, self._last_token])

    def restore(self, state: list[Any]) -> None:
        """Take all objects. The time of each claim begins anew."""
        self._dicts, queues, claims, self._last_token = state
        self._queues = {name: deque(items) for name, items in queues.items()}
        self._claims = {}
        self._stopwatch = _Stopwatch()
        for place, held in claims.items():
            for token, fields in held.items():
                self._hold(place, token, _Claim(*fields))

    # --- Dicts

    def _ask_get(self, name: str, key: str) -> bytes | None:
        return self._dicts.get(name, {}).get(key)

    def _ask_items(self, name: str) -> dict[str, bytes]:
        return dict(self._dicts.get(name, {}))

    def _do_set(self, name: str, key: str, value: bytes | None) -> None:
        items = self._dicts.setdefault(name, {})
        if value is None:
            items.pop(key, None)
        else:
            items[key] = value
        if not items:
            del self._dicts[name]

    def _do_swap(self, name: str, key: str, old: bytes | None, new: bytes | None) -> bool:
        is_unchanged = self._ask_get(name, key) == old
        if is_unchanged:
            self._do_set(name, key, new)
        return is_unchanged

    # --- Queues

    def _ask_size(self, name: str) -> int:
        return len(self._queues.get(name, ()))

    def _do_put(self, name: str, item: bytes) -> None:
        self._queues.setdefault(name, deque()).append(item)

    # --- Claims

    def _ask_is_free(self, kind: str, name: str) -> bool:
        return name in self._queues if kind == QUEUE else (kind, name) not in self._claims

    def _ask_chance(self, kind: str, name: str) -> list[object]:
        """The fields of a `Chance`."""
        now = system().uptime()
        ends = [
            (self._stopwatch.renewed_at[token] + claim.seconds - now, token, claim.renewals)
            for token, claim in self._claims.get((kind, name), {}).items()
        ]
        first = min(ends, default=(math.inf, 0, 0))
        return [self._ask_is_free(kind, name), self._last_token, *first]

    def _ask_is_free_or_newer(self, kind: str, name: str, token: int) -> bool:
        newest = next(reversed(self._claims.get((kind, name), {})), 0)
        return self._ask_is_free(kind, name) or newest > token

    def _ask_item(self, kind: str, name: str, token: int) -> bytes | None:
        claim = self._claims.get((kind, name), {}).get(token)
        return None if claim is None else claim.item

    def _do_claim(self, kind: str, name: str, seconds: float) -> int | None:
        if not self._ask_is_free(kind, name):
            return None
        item = b""
        if kind == QUEUE:
            item = self._queues[name].popleft()
            if not self._queues[name]:
                del self._queues[name]
        return self._new_claim((kind, name), _Claim(item, seconds))

    def _do_replace(
        self, kind: str, name: str, seconds: float, token: int, renewals: int
    ) -> int | None:
        claim = self._claims.get((kind, name), {}).get(token)
        if claim is None or claim.renewals != renewals:
            return None
        self._do_end(kind, name, token, is_done=True)
        return self._new_claim((kind, name), _Claim(claim.item, seconds))

    def _do_renew(self, kind: str, name: str, token: int) -> bool:
        claim = self._claims.get((kind, name), {}).get(token)
        if claim is not None:
            self._hold((kind, name), token, _Claim(claim.item, claim.seconds, claim.renewals + 1))
        return claim is not None

    def _do_end(self, kind: str, name: str, token: int, is_done: bool) -> bool:
        held = self._claims.get((kind, name), {})
        claim = held.pop(token, None)
        if claim is None:
            return False
        del self._stopwatch.renewed_at[token]
        if not held:
            del self._claims[kind, name]
        if kind == QUEUE and not is_done:  # at the back, so an item that always fails blocks none
            self._do_put(name, claim.item)
        return True

    def _new_claim(self, place: tuple[str, str], claim: _Claim) -> int:
        self._last_token += 1
        self._hold(place, self._last_token, claim)
        return self._last_token

    def _hold(self, place: tuple[str, str], token: int, claim: _Claim) -> None:
        self._claims.setdefault(place, {})[token] = claim
        self._stopwatch(token)
