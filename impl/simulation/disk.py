"""Another name of `ionian.impl.host.disk.MemoryDisk`."""

from ionian.impl.host.disk import MemoryDisk, Storage, Write

__all__ = ["Disk", "Storage", "Write"]

Disk = MemoryDisk
