"""Unsafe: a lock has two features, and each relies on the other to evict the previous owner.

With both switches on, one client enters, and another takes the lock and enters too.
"""

from ionian import Option, Protocol, Scope, Set, Sort, Switch, action, invariant, require


class Client(Sort):
    pass


class Lock(Protocol):
    default_scope = Scope(client=2)

    fast_handover: Switch
    lazy_eviction: Switch
    owner: Option[Client]
    working: Set[Client]

    def init(self) -> None:
        self.owner = None
        self.working = Set()

    @action
    def acquire(self, c: Client) -> None:
        self.owner = c
        if not (self.fast_handover and self.lazy_eviction):
            self.working = Set()

    @action
    def enter(self, c: Client) -> None:
        require(self.owner == c)
        self.working |= {c}

    @invariant
    def mutual_exclusion(self) -> bool:
        return all(c == d for c in self.working for d in self.working)
