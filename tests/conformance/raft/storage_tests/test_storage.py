"""The contract of a storage: the example keeps it, and wrong storages are found."""

import io
import pickle
from contextlib import nullcontext
from pathlib import Path
from typing import Any

import pytest

from examples.file_storage import FileStorage, record
from ionian.conformance.raft.storage import StorageContract
from ionian.impl.raft import Entries, MemoryStorage, StorageError

pytestmark = pytest.mark.needs("replicas")

TESTS = [name for name in vars(StorageContract) if name.startswith("test_")]
WRITTEN, BEGINNING, GOES_ON = CHECKS = [name for name in TESTS if "sequence" not in name]


class DoesNotSync(FileStorage):
    def sync(self):
        pass


class ReadsATornRecord(FileStorage):
    def __init__(self, folder):
        if record := open_journal(self, folder)[8:]:
            pickle.loads(record)


class KeepsATornRecord(FileStorage):
    def __init__(self, folder):
        torn = open_journal(self, folder)
        self.file.write(torn)


class DropsATornJournal(FileStorage):
    def __init__(self, folder):
        if open_journal(self, folder)[7:]:
            MemoryStorage.__init__(self)


class DoesNotWriteTheHardState(FileStorage):
    set_hard_state = MemoryStorage.set_hard_state


class ReplacesNoEntry(FileStorage):
    def append(self, entries):
        super().append(Entries(self.last_index() + 1, entries.terms, entries.commands))


class BuffersWrites(FileStorage):
    def __init__(self, folder):
        super().__init__(folder)
        self.file = io.BufferedRandom(self.file, 100_000)

    def compact(self, index, data):
        return self.write("compact", index, data)


class KeepsTheLogAfterASnapshot(FileStorage):
    def restore(self, snapshot):
        self._snapshot = snapshot


def open_journal(storage: FileStorage, folder: Path) -> bytes:
    """Open the storage correctly. Returns the torn record that was cut off."""
    journal = folder / "journal"
    before = journal.read_bytes() if journal.exists() else b""
    FileStorage.__init__(storage, folder)
    return before[journal.stat().st_size :]


WRONG = {
    DoesNotSync: {WRITTEN, BEGINNING},
    ReadsATornRecord: {BEGINNING, GOES_ON},
    KeepsATornRecord: {GOES_ON},
    DropsATornJournal: {BEGINNING, GOES_ON},
    DoesNotWriteTheHardState: {WRITTEN, BEGINNING},
    ReplacesNoEntry: {WRITTEN, BEGINNING},
    BuffersWrites: {WRITTEN, BEGINNING, GOES_ON},
    KeepsTheLogAfterASnapshot: {WRITTEN, BEGINNING, GOES_ON},
}
"""For each bug: the checks that find it."""


@pytest.mark.inside
class TestTheExample(StorageContract):
    """As a user writes it."""

    def open(self, folder: Path) -> Any:
        return FileStorage(folder)

    locks = shrinks = notices_wipes = True
    depth, long_sequences = 3, 20  # test_storage_sequences.py has the full numbers

    def open_as(self, folder, cluster, node, new):
        return FileStorage(folder, (cluster, node), new)

    def write_later_version(self, folder):
        (folder / "journal").write_bytes(record("header", 2, None))


def test_another_owner_is_refused():
    """This test of the contract also runs in the first tier."""
    TestTheExample().test_another_owner_is_refused()


class CutsAtAnyDamage(FileStorage):
    def replay(self, journal):
        try:
            return super().replay(journal)
        except StorageError as error:
            return int(str(error).split()[-1]) if "damaged" in str(error) else 0


class KeepsZeros(FileStorage):
    def replay(self, journal):
        super().replay(journal)
        return len(journal)


class Careless(FileStorage):
    """It forgets failures, its lock, its owner, and to shrink."""

    disk = nullcontext

    def __init__(self, folder, *_):
        super().__init__(folder)
        self.lock.close()

    def compact(self, index, data):
        return self.write("compact", index, data)


@pytest.mark.parametrize(
    ("storage", "words"),
    [
        (CutsAtAnyDamage, "flipped later_format"),
        (KeepsZeros, "zeros"),
        (DoesNotWriteTheHardState, "model"),
        (Careless, "short_write failed_sync locked another_owner wiped frees"),
    ],
)
def test_each_check_of_faults_can_fail(storage, words):
    class Contract(TestTheExample):
        open = storage

        def open_as(self, folder, cluster, node, new):
            return storage(folder, (cluster, node), new)

    for word in words.split():
        (check,) = (name for name in dir(Contract) if name.startswith("test_") and word in name)
        with pytest.raises((AssertionError, StorageError)):
            getattr(Contract(), check)()


def test_a_journal_without_a_header_opens(tmp_path):
    (tmp_path / "journal").write_bytes(
        record("append", Entries(1, [1, 1], [b"a", b"b"])) + record("compact", 1, b"state")
    )
    storage = FileStorage(tmp_path)
    assert (storage.snapshot().data, storage.entries(2, 2).commands) == (b"state", [b"b"])


@pytest.mark.slow
@pytest.mark.parametrize("storage", WRONG)
def test_a_wrong_storage_is_found(storage: type[FileStorage]) -> None:
    class Contract(StorageContract):
        open = storage

    wrong, found = Contract(), set()
    for check in CHECKS:
        try:
            getattr(wrong, check)()
        except Exception:
            found.add(check)
    assert found == WRONG[storage]
