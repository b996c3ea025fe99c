"""Counts what the nodes of Raft read from their storages."""

from ionian.conformance.scenarios.cluster import ScriptedCluster
from ionian.impl.host.disk import MemoryDisk
from ionian.impl.raft import Entries, MemoryStorage, Snapshot


class CountingStorage(MemoryStorage):
    """A storage that counts the reads that would be expensive on a disk."""

    bytes_read = 0
    snapshots_read = 0
    largest_read = 0
    """In bytes."""

    def entries(self, *arguments: int, **options: int) -> Entries:
        """Count the bytes of the commands. A changed core may pass further arguments."""
        found = super().entries(*arguments, **options)
        size = sum(map(len, found.commands))
        self.bytes_read += size
        self.largest_read = max(self.largest_read, size)
        return found

    def snapshot(self) -> Snapshot | None:
        """Count the snapshot, if there is one."""
        found = super().snapshot()
        self.snapshots_read += found is not None
        return found


def count_reads(c: ScriptedCluster) -> dict[int, CountingStorage]:
    """Restart the nodes of a new cluster with such storages. Other protocols get none."""
    storages = {}
    for n, host in c.hosts.items():
        if isinstance(host.disk, MemoryDisk) and isinstance(host.disk.storage, MemoryStorage):
            storages[n] = CountingStorage()
            storages[n].set_hard_state(host.disk.storage.hard_state())
            host.disk.storage = storages[n]
            c.reboot(n)
    return storages
