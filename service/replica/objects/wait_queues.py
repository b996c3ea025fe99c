"""The claims on one lock or queue, and the queue of their waiters.

No command holds a time, and no two clocks are compared. Each member notes on its own clock when it
has applied a claim's last renewal, which is after the holder sent it. A waiter that reads there
that the claim has expired replaces the claim, unless it was renewed meanwhile.

A waiter renews nothing, so waiting costs no commands. If the first one does not use its turn, a
later one skips it. A live waiter that was skipped returns to its old place.
"""

import math
from dataclasses import dataclass, replace
from typing import NamedTuple

from ionian.service.replica.system.current import system

NOBODY = b""
"""The owner of a claim that was taken without one, as in old logs."""
_TURN_SECONDS = 1.0
_SECONDS_A_PLACE = 0.05
"""A waiter further back waits longer before it skips others, so that the first live one does it."""


@dataclass(frozen=True, slots=True)
class Held:
    """A claim."""

    item: bytes
    seconds: float
    renewals: int = 0
    owner: bytes = NOBODY


class Turn(NamedTuple):
    """What a waiter has read at a member, and may act on unless it has changed since."""

    absent: bytes = NOBODY
    """The first waiter, if it has not used its turn."""
    token: int = 0
    """With the rest, this names a claim that has expired."""
    renewals: int = 0
    owner: bytes = NOBODY


class _Notes:
    """This member's times and indexes. No result of a command depends on the times.

    It is callable, so `assert_replicates` does not treat it as part of the state.
    """

    def __init__(self) -> None:
        self.now = system().uptime
        self.ends_at: dict[int, float] = {}
        self.first_to_end: int | None = None
        self.positions: dict[bytes, int] | None = None
        self.offered_at = self()
        """Since when the first waiter has been the first, and what is free has been free."""

    def __call__(self) -> float:
        return self.now()


class WaitQueue:
    """Claims and waiters. Each waiter polls after each command, so no query may scan them."""

    def __init__(self) -> None:
        self.claims: dict[int, Held] = {}
        self.tokens: dict[bytes, int] = {}
        self.waiters: dict[bytes, int] = {}
        """The waiters' numbers, in ascending order."""
        self._notes = _Notes()

    # --- Claims

    def token_of(self, claim: bytes | int) -> int:
        """The token of a claim that is named by its owner or by its token; else 0."""
        return self.tokens.get(claim, 0) if isinstance(claim, bytes) else claim

    def hold(self, token: int, claim: Held) -> None:
        """Add a claim, and start its timer."""
        self.claims[token] = claim
        if claim.owner != NOBODY:
            self.tokens[claim.owner] = token
        self._notes.ends_at[token] = self._notes() + claim.seconds
        self._notes.first_to_end = None

    def renew(self, token: int) -> bool:
        """Restart a claim's timer. Returns False if the claim has ended."""
        claim = self.claims.get(token)
        if claim is not None:
            self.hold(token, replace(claim, renewals=claim.renewals + 1))
        return claim is not None

    def end(self, token: int) -> bytes:
        """End a claim, and return its item."""
        claim = self.claims.pop(token)
        self.tokens.pop(claim.owner, None)
        del self._notes.ends_at[token]
        self._notes.first_to_end = None
        return claim.item

    def first_to_end(self) -> int:
        """The token of the claim that ends first; 0 if there is none."""
        notes = self._notes
        if notes.first_to_end is None:
            notes.first_to_end = min(notes.ends_at, key=notes.ends_at.__getitem__, default=0)
        return notes.first_to_end

    def seconds_left(self, token: int) -> float:
        """The seconds until a claim expires; infinite if there is none."""
        return self._notes.ends_at.get(token, math.inf) - self._notes()

    def may_have_expired(self) -> bool:
        """Whether any claim may have expired."""
        notes = self._notes
        token = notes.first_to_end or self.first_to_end()
        return token != 0 and notes.ends_at[token] <= notes.now()

    def has_expired(self, turn: Turn) -> bool:
        """Whether a turn names a claim that was not renewed since."""
        claim = self.claims.get(turn.token)
        return claim is not None and (claim.renewals, claim.owner) == (turn.renewals, turn.owner)

    # --- Waiters

    def join(self, owner: bytes, number: int) -> int:
        """Join at the end, or rejoin with an earlier number. Returns the number."""
        if owner not in self.waiters:
            last = next(reversed(self.waiters.values()), 0)
            self.waiters[owner] = number or last + 1
            if 0 < number < last:
                self.waiters = dict(sorted(self.waiters.items(), key=lambda waiter: waiter[1]))
            self._notes.positions = None
            if self._first() == owner:
                self.offer()
        return self.waiters[owner]

    def leave(self, owner: bytes) -> None:
        """Remove the owner from the wait queue, if it is there."""
        if self._first() == owner:
            self.offer()
        if self.waiters.pop(owner, 0):
            self._notes.positions = None

    def pass_absent(self, owner: bytes, turn: Turn) -> None:
        """Drop all waiters before this one, if the absent one is still first.

        All had their turn.
        """
        if turn.absent == self._first():
            while self._first() != owner:
                self.leave(self._first())

    def offer(self) -> None:
        """Restart the timer of the first waiter."""
        self._notes.offered_at = self._notes()

    def position(self, owner: bytes) -> int:
        """How many wait before an owner, or would if it joined."""
        notes = self._notes
        if notes.positions is None:
            notes.positions = {waiter: place for place, waiter in enumerate(self.waiters)}
        return notes.positions.get(owner, len(self.waiters))

    def turn(self, owner: bytes, free: int) -> Turn | None:
        """None unless an owner would get a claim now, while this many items are free."""
        token = self.first_to_end()
        overdue = -self.seconds_left(token)
        if not free and overdue < 0:
            return None
        absent = NOBODY
        position = self.position(owner)
        if position >= free + (overdue >= 0):
            unused = min(self._notes() - self._notes.offered_at, math.inf if free else overdue)
            if unused < _TURN_SECONDS + position * _SECONDS_A_PLACE:
                return None
            absent = self._first()
        if overdue < 0:
            return Turn(absent)
        return Turn(absent, token, self.claims[token].renewals, self.claims[token].owner)

    def _first(self) -> bytes:
        return next(iter(self.waiters), NOBODY)
