"""With macOS simulated, each sync is a full one, and `StorageContract` sees it."""

import fcntl
import os
import sys
from types import ModuleType

import pytest

from examples.file_storage import FileStorage
from ionian.conformance.raft.storage import StorageContract
from ionian.platforms.syncing import sync_file, sync_folder, syncs_replaced_by

pytestmark = pytest.mark.needs("replicas")


@pytest.fixture
def full_syncs(monkeypatch):
    """The inodes that were synced. Any weaker call fails."""
    synced, real = [], fcntl.fcntl

    def control(file, command, *arguments):
        if command != 51:
            return real(file, command, *arguments)
        return synced.append(os.fstat(file).st_ino)

    monkeypatch.setattr(fcntl, "F_FULLFSYNC", 51, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", control)
    monkeypatch.setattr(os, "fsync", lambda _: pytest.fail("fsync is not durable on macOS"))
    monkeypatch.delattr(os, "fdatasync", raising=False)
    return synced


def test_files_and_folders_get_a_full_sync(full_syncs, tmp_path):
    with (tmp_path / "file").open("wb") as file:
        sync_file(file.fileno())
        sync_file(file.fileno(), data_only=True)
    sync_folder(tmp_path)
    assert full_syncs == [(tmp_path / "file").stat().st_ino] * 2 + [tmp_path.stat().st_ino]


@pytest.mark.parametrize("is_imported_late", [False, True])
@pytest.mark.parametrize(
    "source",
    [
        "from fcntl import F_FULLFSYNC, fcntl\ndef sync(file): fcntl(file, F_FULLFSYNC)",
        "import fcntl\ncontrol = fcntl.fcntl\ndef sync(file): control(file, fcntl.F_FULLFSYNC)",
        "from os import fsync as sync",
    ],
)
def test_a_sync_is_seen_under_any_name(full_syncs, monkeypatch, tmp_path, source, is_imported_late):
    monkeypatch.setattr(os, "fsync", lambda file: full_syncs.append(os.fstat(file).st_ino))
    storage, outer, inner = ModuleType("own_storage"), [], []
    with syncs_replaced_by(outer.append):
        if is_imported_late:
            exec(source, vars(storage))
    if not is_imported_late:
        exec(source, vars(storage))
    monkeypatch.setitem(sys.modules, storage.__name__, storage)
    with (tmp_path / "file").open("wb") as file:
        with syncs_replaced_by(outer.append):
            with syncs_replaced_by(inner.append):
                storage.sync(file.fileno())
            storage.sync(file.fileno())
        assert (inner, outer, full_syncs) == ([file.fileno()], [file.fileno()], [])
        storage.sync(file.fileno())
    assert full_syncs == [(tmp_path / "file").stat().st_ino]


class WithFileObject(FileStorage):
    def sync(self):
        with self.disk():
            fcntl.fcntl(self.file, fcntl.F_FULLFSYNC)


class WithAnotherCommand(FileStorage):
    def sync(self):
        fcntl.fcntl(self.file, fcntl.F_GETFL)


def failures_of(storage):
    class Contract(StorageContract):
        depth, long_sequences = 1, 1

        def open(self, folder):
            return storage(folder)

    found = []
    for name in (name for name in vars(StorageContract) if name.startswith("test_")):
        try:
            getattr(Contract(), name)()
        except AssertionError as error:
            found.append(str(error))
    return found


@pytest.mark.slow
@pytest.mark.usefixtures("full_syncs")
def test_the_contract_observes_a_full_sync_and_no_other_command():
    assert failures_of(FileStorage) == failures_of(WithFileObject) == []
    assert any("was not handed to" in failure for failure in failures_of(WithAnotherCommand))
