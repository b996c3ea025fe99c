"""Threads draw tickets, and enter when theirs is served."""

import enum

from ionian import Map, Ordered, Protocol, Scope, Sort, action, invariant, require


class Thread(Sort): ...


class Ticket(Ordered): ...


class Phase(enum.Enum):
    IDLE = enum.auto()
    WAITING = enum.auto()
    CRITICAL = enum.auto()


class TicketLock(Protocol):
    default_scope = Scope(thread=3, ticket=5)

    phase: Map[Thread, Phase]
    ticket: Map[Thread, Ticket]
    serving: Ticket
    next_ticket: Ticket

    def init(self) -> None:
        self.phase = Map({t: Phase.IDLE for t in Thread})
        self.ticket = Map({t: Ticket(0) for t in Thread})
        self.serving = Ticket(0)
        self.next_ticket = Ticket(0)

    @action
    def draw(self, t: Thread) -> None:
        require(self.phase[t] == Phase.IDLE)
        self.ticket[t] = self.next_ticket
        self.next_ticket = self.next_ticket + 1
        self.phase[t] = Phase.WAITING

    @action
    def enter(self, t: Thread) -> None:
        require(self.phase[t] == Phase.WAITING and self.ticket[t] <= self.serving)
        self.phase[t] = Phase.CRITICAL

    @action
    def leave(self, t: Thread) -> None:
        require(self.phase[t] == Phase.CRITICAL)
        self.serving = self.serving + 1
        self.phase[t] = Phase.IDLE

    @invariant
    def mutex(self) -> bool:
        return all(
            t == u
            for t in Thread
            for u in Thread
            if self.phase[t] == Phase.CRITICAL and self.phase[u] == Phase.CRITICAL
        )
