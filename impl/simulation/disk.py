"""Another name of `impl.host.disk.MemoryDisk`."""

from impl.host.disk import MemoryDisk, Storage, Write

__all__ = ["Disk", "Storage", "Write"]

Disk = MemoryDisk
