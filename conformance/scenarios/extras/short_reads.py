"""With the setting `short_reads`, a storage of Raft returns at most so many entries at a time."""

from typing import Any

from ionian.conformance.scenarios.worst_case_caller import showing
from ionian.impl.host.host import Host
from ionian.impl.raft import Entries


class _ShortReads:
    """It has no state, so the checker's reads do not change what the node gets."""

    def __init__(self, storage: Any, most: int) -> None:
        self._storage = storage
        self._most = most

    def __getattr__(self, name: str) -> object:
        if name.startswith("_"):  # `copy` asks an object that has no fields yet
            raise AttributeError(name)
        return getattr(self._storage, name)

    def entries(self, first: int, last: int, *others: object, **named: object) -> Entries:
        """The first of these entries. A changed core may pass further arguments."""
        last = min(last, first + self._most - 1)
        found: Entries = self._storage.entries(first, last, *others, **named)
        return found


def shorten_reads(host: Host, most: int) -> None:
    """Restart a new host, whose nodes get such a storage. The checker still reads the true one."""
    make_node = host._make_node

    def with_short_reads(*arguments: int) -> object:
        with showing(host.disk, _ShortReads(host.disk.storage, most)):
            return make_node(*arguments)

    vars(host)["_make_node"] = with_short_reads
    host.crash()
    host.restart()
