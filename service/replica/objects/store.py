"""`Objects`: any number of dicts, queues and locks, by name. Their values are opaque bytes.

A lock is a queue with one item that always comes back. Both are taken by a claim, which its holder
renews. Old logs have claims without owners, which were taken without joining the wait queue.
"""

import math
from collections import deque
from collections.abc import Callable
from dataclasses import astuple
from typing import Any, Literal

from ionian.service.replica.machine.log_format import READING
from ionian.service.replica.machine.long_work import Copy
from ionian.service.replica.objects.wait_queues import Held, Turn, WaitQueue
from ionian.service.replica.system.current import system

type Ending = Literal["done", "failed", "unused"]

LOCK = "lock"
QUEUE = "queue"


def _need_owners() -> None:
    """In an entry with the forms of format 1, the command has failed, and so must its replay."""
    reading = READING.get()
    if reading is not None and reading.forms is not reading.named_forms:
        raise AttributeError("claims get owners once all members run release 0.4.0")


class Objects:
    """The state machine of the built-in objects: `Replica(Objects(), ...)`. Use one per replica."""

    _answers_depend_on_time = True

    def __init__(self) -> None:
        self._dicts: dict[str, dict[str, bytes]] = {}
        self._queues: dict[str, deque[bytes]] = {}
        self._lines: dict[tuple[str, str], WaitQueue] = {}
        """The wait queues that have a claim or a waiter, by kind and name."""
        self._last_token = 0

    def apply(self, command: tuple[Any, ...]) -> object:
        """Execute a command of a handle."""
        name, *arguments = command
        execute: Callable[..., object] = getattr(self, f"_do_{name}")
        return execute(*arguments)

    def query(self, question: tuple[Any, ...]) -> object:
        """Answer a question of a handle."""
        if question[0] == "turn_in_line":  # each waiter asks this after each command
            return self._ask_turn_in_line(*question[1:])
        name, *arguments = question
        answer: Callable[..., object] = getattr(self, f"_ask_{name}")
        return answer(*arguments)

    def snapshot(self) -> Copy:
        """All objects. Values never change, so a shallow copy will do."""
        dicts = {name: dict(items) for name, items in self._dicts.items()}
        queues = {name: list(items) for name, items in self._queues.items()}
        # No empty owner or list of waiters: the state must hash as it does in 0.12.0.
        claims = {
            place: {
                token: astuple(c)[: None if c.owner else -1] for token, c in line.claims.items()
            }
            for place, line in self._lines.items()
        }
        waiters = {place: dict(line.waiters) for place, line in self._lines.items() if line.waiters}
        state = [dicts, queues, claims, self._last_token]
        return Copy([*state, waiters] if waiters else state)

    comparable_state = snapshot
    """Its bytes come from commands, so every difference is real."""

    def restore(self, state: list[Any]) -> None:
        """Restore all objects. The timer of each claim restarts."""
        self._dicts, queues, claims, self._last_token, *rest = state
        waiters = rest[0] if rest else {}
        self._queues = {name: deque(items) for name, items in queues.items()}
        self._lines = {}
        for place, held in claims.items():
            line = self._lines[place] = WaitQueue()
            line.waiters = waiters.get(place, {})
            for token, fields in held.items():
                line.hold(token, Held(*fields))

    def _raise_counters(self, raised: Callable[[int], int]) -> None:
        """The cluster has begun from a backup. See `machine/counters.py`."""
        self._last_token = raised(self._last_token)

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
        self._queue_to_fill(name).append(item)

    def _queue_to_fill(self, name: str) -> deque[bytes]:
        if name not in self._queues and (QUEUE, name) in self._lines:
            self._lines[QUEUE, name].offer()
        return self._queues.setdefault(name, deque())

    # --- Claims, by owner or by token

    def _ask_turn(self, kind: str, name: str, owner: bytes) -> list[object] | None:
        turn = self._line(kind, name).turn(owner, self._free(kind, name))
        return None if turn is None else list(turn)

    def _ask_turn_in_line(self, kind: str, name: str, owner: bytes) -> list[object] | None:
        """A waiter's turn. A waiter that was skipped, or that a backup lacks, is told to rejoin."""
        line = self._lines.get((kind, name))
        if line is None or owner not in line.waiters:
            return list(Turn())
        is_taken = name not in self._queues if kind == QUEUE else line.claims
        if is_taken and not line.may_have_expired():  # the usual case, in few steps
            return None
        return self._ask_turn(kind, name, owner)

    def _ask_start(self, kind: str, name: str, owner: bytes) -> list[object] | None:
        """A claim's item, and the seconds until its holder may begin. None if it has ended.

        A restore erases claims whose holders still run. They end within their period.
        """
        line = self._line(kind, name)
        held = line.claims.get(line.token_of(owner))
        if held is None:
            return None
        reading = READING.get()
        restored_at = -math.inf if reading is None else reading.restored_at
        return [held.item, restored_at + held.seconds - system().uptime()]

    def _do_take(
        self, kind: str, name: str, owner: bytes, seconds: float, number: int, *seen: Any
    ) -> int | list[int]:
        """Returns the token, or a list with the owner's number in the wait queue. Idempotent."""
        _need_owners()
        turn = Turn(*seen)
        line = self._lines[kind, name] = self._line(kind, name)
        if line.renew(token := line.token_of(owner)):
            return token
        number = line.join(owner, number)
        line.pass_absent(owner, turn)
        has_expired = line.has_expired(turn)
        if line.position(owner) >= self._free(kind, name) + has_expired:
            return [number]
        line.leave(owner)
        item = line.end(turn.token) if has_expired else self._next_item(kind, name)
        return self._new_claim(line, Held(item, seconds, owner=owner))

    def _do_renew(self, kind: str, name: str, claim: bytes | int) -> bool:
        line = self._line(kind, name)
        return line.renew(line.token_of(claim))

    def _do_leave(self, kind: str, name: str, owner: bytes, ending: Ending) -> bool:
        _need_owners()
        self._line(kind, name).leave(owner)
        return self._end(kind, name, owner, ending)

    def _do_end(self, kind: str, name: str, claim: bytes | int, is_done: bool) -> bool:
        return self._end(kind, name, claim, "done" if is_done else "failed")

    def _end(self, kind: str, name: str, claim: bytes | int, ending: Ending) -> bool:
        line = self._line(kind, name)
        token = line.token_of(claim)
        was_held = token in line.claims
        if was_held:
            item = line.end(token)
            if kind != QUEUE:
                line.offer()
            elif ending == "failed":  # at the back, so an item that always fails blocks none
                self._queue_to_fill(name).append(item)
            elif ending == "unused":
                self._queue_to_fill(name).appendleft(item)
        if not line.claims and not line.waiters:
            self._lines.pop((kind, name), None)
        return was_held

    def _line(self, kind: str, name: str) -> WaitQueue:
        return self._lines.get((kind, name)) or WaitQueue()

    def _free(self, kind: str, name: str) -> int:
        return self._ask_size(name) if kind == QUEUE else int(not self._line(kind, name).claims)

    def _next_item(self, kind: str, name: str) -> bytes:
        if kind != QUEUE:
            return b""
        item = self._queues[name].popleft()
        if not self._queues[name]:
            del self._queues[name]
        return item

    def _new_claim(self, line: WaitQueue, claim: Held) -> int:
        self._last_token += 1
        line.hold(self._last_token, claim)
        return self._last_token

    # --- Claims without owners
    # Old logs have these commands. A caller of 0.12.0 falls back on them, and on the questions,
    # if its member has heard nothing of another member since that one ran 0.3.0.

    def _ask_chance(self, kind: str, name: str) -> list[object]:
        """Whether one is free, the last token, and the seconds, token and renewals of a claim."""
        line = self._line(kind, name)
        token = line.first_to_end()
        first = [line.seconds_left(token), token, line.claims[token].renewals if token else 0]
        return [bool(self._free(kind, name)), self._last_token, *first]

    def _ask_is_free_or_newer(self, kind: str, name: str, token: int) -> bool:
        newest = next(reversed(self._line(kind, name).claims), 0)
        return bool(self._free(kind, name)) or newest > token

    def _ask_item(self, kind: str, name: str, token: int) -> bytes | None:
        held = self._line(kind, name).claims.get(token)
        return None if held is None else held.item

    def _do_claim(self, kind: str, name: str, seconds: float) -> int | None:
        if not self._free(kind, name):
            return None
        line = self._lines[kind, name] = self._line(kind, name)
        return self._new_claim(line, Held(self._next_item(kind, name), seconds))

    def _do_replace(
        self, kind: str, name: str, seconds: float, token: int, renewals: int
    ) -> int | None:
        line = self._line(kind, name)
        if token not in line.claims or line.claims[token].renewals != renewals:
            return None
        return self._new_claim(line, Held(line.end(token), seconds))
