"""Two processes take two locks, each in any order: they may wait for each other forever."""

from ionian.spec.language import Map, Option, Protocol, Scope, Sort, action, may_end, require


class Process(Sort):
    """A process."""


class Lock(Sort):
    """A lock."""


class TwoLocks(Protocol):
    """A process works once it has both locks, and then returns them."""

    default_scope = Scope(process=2, lock=2)

    owner: Map[Lock, Option[Process]]
    """The process that holds each lock."""

    def init(self) -> None:
        """All locks are free."""
        self.owner = Map({x: None for x in Lock})

    @action
    def take(self, p: Process, x: Lock) -> None:
        """Process p takes a free lock."""
        require(self.owner[x] is None)
        self.owner[x] = p

    @action
    def give_back(self, p: Process) -> None:
        """Process p has all locks, and returns them."""
        require(all(self.owner[x] == p for x in Lock))
        for x in Lock:
            self.owner[x] = None


class OneWaits(TwoLocks):
    """The same, but it is fine if every lock has an owner."""

    @may_end
    def all_taken(self) -> bool:
        """Every lock has an owner."""
        return all(self.owner[x] is not None for x in Lock)
