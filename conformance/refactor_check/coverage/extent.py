"""Measures how long the logs of the runs get, and how far they drift apart."""

from collections.abc import Mapping
from dataclasses import dataclass

from ionian.impl.host import Host, MultiPaxosHost, RaftHost
from ionian.impl.host.events import Deliver, Event, FinishWrite


@dataclass
class Extent:
    """The largest figures of the runs. A bug beyond them cannot show."""

    log: int = 0
    lag: int = 0
    """By how many entries the logs of a message's sender and receiver have differed."""

    def note(self, hosts: Mapping[int, Host], event: Event, start_index: int) -> None:
        """Look at the hosts after an event. `start_index` is that setting of their run."""
        if type(event) is Deliver:
            own, other = _log_length(hosts[event.host]), _log_length(hosts[event.message.sender])
            self.lag = max(self.lag, abs(own - other))
        elif type(event) is FinishWrite:
            host = hosts[event.host]
            # Raft starts from a snapshot, so its log has never had the entries up to that index.
            skipped = start_index if isinstance(host, RaftHost) else 0
            self.log = max(self.log, _log_length(host) - skipped)


def _log_length(host: Host) -> int:
    """On its disk, with compacted entries. Single-Decree Paxos has no log."""
    if isinstance(host, RaftHost):
        return host.disk.storage.last_index()
    return host.disk.storage.log.last_slot if isinstance(host, MultiPaxosHost) else 0
