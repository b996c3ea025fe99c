"""The leases. The store does not know when they end: the leader says so, by a command."""

from collections.abc import Iterator
from dataclasses import dataclass, field
from itertools import takewhile

from ionian.service.etcd.api.errors import Error, EtcdError


@dataclass(slots=True)
class Lease:
    """A lease and its keys."""

    id: int
    ttl: int
    """Seconds."""
    renewal: int = 0
    """The number of its last grant or renewal, among those of all leases."""
    renewed_at: float = 0.0
    """By the clock of the member that asked. It serves only to report the remaining time."""
    keys: set[bytes] = field(default_factory=set)


@dataclass
class Leases:
    """All leases, in the order of their last renewals."""

    by_id: dict[int, Lease] = field(default_factory=dict)
    renewals: int = 0
    term: int = 0
    """The term of the leader that times the leases."""
    term_began_at: float = 0.0

    def find(self, lease_id: int) -> Lease:
        """The lease with an id."""
        if lease_id not in self.by_id:
            raise EtcdError(Error.LEASE_NOT_FOUND)
        return self.by_id[lease_id]

    def renew(self, lease: Lease, now: float) -> None:
        """Give a lease its full time. A new lease is added."""
        self.renewals += 1
        lease.renewal = self.renewals
        lease.renewed_at = now
        self.by_id.pop(lease.id, None)
        self.by_id[lease.id] = lease

    def renewed_after(self, renewal: int) -> Iterator[Lease]:
        """The leases with later renewals."""
        return takewhile(lambda lease: lease.renewal > renewal, reversed(self.by_id.values()))

    def remaining(self, lease: Lease, now: float) -> int:
        """The whole seconds that a lease has left."""
        age = now - max(lease.renewed_at, self.term_began_at)
        return max(int(lease.ttl - max(age, 0)), 0)
