"""What `impl/raft` relies on in a storage, as tests for a storage of your own.

A node reads its persisted state through `ionian.impl.raft.Storage`; you write this state as each
Ready says. Let a class of your tests inherit from `StorageContract`, and say how your storage is
opened. pytest then runs all checks:

    class TestMyStorage(StorageContract):
        def open(self, folder):
            return MyStorage(folder)

**The contract.**

- What was written before `sync` returned survives every crash.
- Of what was written later, a crash leaves a prefix: the first writes, in order. The last one may
  be torn at any byte.
- An append may be torn between two entries. The old entries that it replaces may already be gone.
  Any other write is there as a whole, or not at all.
- After a crash the storage opens again, and continues from there. Zeros at the end of a file are a
  torn end, too.
- Commands and snapshots are any bytes. A write may replace entries of a later term than its own.
- An index may need more than 32 bits.
- No write changes what `entries` has returned before.
- A flipped bit makes `open` raise an error, and change no file. Only the last write may be treated
  as torn.
- A short write or a failed sync raises an error. No later sync succeeds.
- If you ask for these checks (`storage_tests/faults.py`): the folder is locked, compaction frees
  space, and the storage refuses a wiped folder, another owner's, and a later format.

**Which writes are tried.** Every sequence of up to five writes, over an alphabet of eight. Then
Hypothesis, if it is installed, draws sequences of up to sixty (`storage_tests/write_sequences.py`).

**How a crash is simulated.** The checks make random writes, and copy the folder after each. A crash
leaves one of these copies, in which a file of the next write ends anywhere. What should be there is
what `ionian.impl.raft.MemoryStorage` holds after the same writes. A copy does not show whether
`sync` reached the disk. So each file that has changed must be handed to `os.fsync`,
`os.fdatasync`, or `fcntl.fcntl` with `F_FULLFSYNC`, which alone is durable on macOS.
`ionian.platforms.syncing.sync_file` chooses the right one. A database such as SQLite syncs outside
Python. For a storage on one, set `uses_database = True`. The sequences of writes are then still
tried, but torn writes, damage and failed syncs are not.
"""

from functools import cache

from ionian.conformance.raft.storage_tests.faults import FaultChecks
from ionian.conformance.raft.storage_tests.random_writes import (
    Files,
    WritableStorage,
    Write,
    contents,
    new_folder,
    state,
)
from ionian.conformance.raft.storage_tests.write_sequences import try_long_ones, try_short_ones
from ionian.impl.raft import Entries

__all__ = ["Files", "StorageContract", "WritableStorage", "Write", "state"]


class StorageContract(FaultChecks):
    """The checks. Inherit from this class, and write `open`."""

    depth = 5
    """All sequences of this many writes are tried. Each further write takes six times as long."""
    long_sequences = 200
    """The number of sequences that Hypothesis draws."""

    def test_every_short_sequence_of_writes(self) -> None:
        """Whenever it is opened, the storage holds what was written and not deleted."""
        with new_folder() as folder:
            try_short_ones(self._opened, folder, self.depth)

    def test_long_sequences_of_writes(self) -> None:
        """The same holds for long logs, large commands and empty ones."""
        with new_folder() as folder:
            try_long_ones(self._opened, folder, self.long_sequences)

    def test_what_was_written_is_read(self) -> None:
        """Without a crash, the storage holds what was written, also after it was opened again."""
        for run in self._runs(lambda _: True):
            for found in (run.last_state, self._recovered(run.folder)):
                assert found == state(run.expected[-1]), f"after {run.writes}"

    def test_a_crash_leaves_a_beginning_of_the_writes(self) -> None:
        """What was synced is there, and perhaps the first of the later writes."""
        self._needs_own_files()
        for run in self._runs(lambda number: number % 3 == 0):
            allowed = cache(run.allowed)
            for number, files in run.crashes():
                found = self._recovered(run.crashed(files))
                assert found in allowed(number), (
                    f"after a crash in the last of {run.writes[: number + 1]}, "
                    f"the storage holds {found}"
                )

    def test_a_storage_goes_on_after_a_crash(self) -> None:
        """What is written after a crash is there when the storage is opened again."""
        self._needs_own_files()
        for run in self._runs(lambda _: False):
            for number, files in run.crashes():
                folder = run.crashed(files)
                with self._opened(folder) as storage:
                    storage.append(Entries(storage.last_index() + 1, [99], [b"after the crash"]))
                    storage.sync()
                    expected, synced = state(storage), contents(folder)
                assert self._recovered(run.crashed(synced)) == expected, (
                    f"opened twice after a crash in the last of {run.writes[: number + 1]}"
                )
