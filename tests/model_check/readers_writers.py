"""Readers and writers wait in one queue: the model `ReadersWriters/MC.cfg` of
github.com/tlaplus/Examples.
"""

from ionian import (
    Position,
    Protocol,
    Scope,
    Seq,
    Set,
    Sort,
    action,
    infinitely_often,
    invariant,
    record,
    require,
)


class Actor(Sort):
    """A process."""


class Index(Position):
    """A place in the queue."""


@record
class Request:
    actor: Actor
    writes: bool


class ReadersWriters(Protocol):
    default_scope = Scope(actor=3, index=6)
    weakly_fair = ("ask(a, writes)", "serve", "stop")

    readers: Set[Actor]
    writers: Set[Actor]
    waiting: Seq[Index, Request]

    def init(self) -> None:
        self.readers = Set()
        self.writers = Set()
        self.waiting = Seq.empty(Index)

    @action
    def ask(self, a: Actor, writes: bool) -> None:
        require(not any(entry == Request(a, writes) for entry in self.waiting))
        self.waiting = self.waiting.append(Request(a, writes))

    @action
    def serve(self) -> None:
        require(len(self.waiting) > 0 and self.writers == Set())
        request = self.waiting.head
        if request.writes:
            require(self.readers == Set())
            self.writers |= {request.actor}
        else:
            self.readers |= {request.actor}
        self.waiting = self.waiting.tail

    @action
    def stop(self, a: Actor) -> None:
        require(a in self.readers | self.writers)
        self.readers -= {a}
        self.writers -= {a}

    @invariant
    def a_writer_is_alone(self) -> bool:
        return len(self.writers) == 0 or len(self.writers) + len(self.readers) == 1

    @infinitely_often
    def each_begins_and_ends_both(self, a: Actor, writes: bool, inside: bool) -> bool:
        return (a in (self.writers if writes else self.readers)) == inside
