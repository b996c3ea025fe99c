"""A receipt changes nothing, which `moves` forbids. It lies too deep for the audit's walks."""

from __future__ import annotations

from ionian import Ordered, Protocol, Scope, Set, action, action_property, record, require


class Count(Ordered):
    pass


@record
class Ping:
    urgent: bool


class Grid(Protocol):
    default_scope = Scope(count=60)
    pings: Set[Ping]
    x: Count
    y: Count

    def init(self) -> None:
        self.pings = Set()
        self.x = Count(0)
        self.y = Count(0)

    @action
    def right(self) -> None:
        self.x += 1

    @action
    def up(self) -> None:
        self.y += 1
        if self.x == 41 and self.y == 37:
            self.pings |= {Ping(True)}

    @action
    def ignore(self, m: Ping) -> None:
        require(m in self.pings)

    @action_property
    def moves(self, after: Grid) -> bool:
        return after.x != self.x or after.y != self.y
