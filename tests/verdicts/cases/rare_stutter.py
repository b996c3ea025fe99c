"""A dead message arrives and changes nothing. A property forbids that in one of 8,000 states."""

from __future__ import annotations

from ionian import Ordered, Protocol, Scope, Set, action, action_property, record, require


class Count(Ordered):
    pass


@record
class Echo:
    loud: bool


class Counters(Protocol):
    default_scope = Scope(count=20)
    x: Count
    y: Count
    z: Count
    heard: bool
    echoes: Set[Echo]

    def init(self) -> None:
        self.x = Count(0)
        self.y = Count(0)
        self.z = Count(0)
        self.heard = True
        self.echoes = Set({Echo(True)})

    @action
    def count(self, first: bool, second: bool) -> None:
        if first:
            self.x += 1
        elif second:
            self.y += 1
        else:
            self.z += 1

    @action
    def hear(self, m: Echo) -> None:
        require(m in self.echoes)
        if not self.heard:
            self.heard = True

    @action_property
    def moves_on(self, after: Counters) -> bool:
        there = self.x == 9 and self.y == 5 and self.z == 7
        return not there or after.x != self.x or after.y != self.y or after.z != self.z
