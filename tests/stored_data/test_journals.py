"""A journal of `examples/file_storage.py` has pickles, which name the modules of their classes."""

import shutil

import pytest

from examples.file_storage import FileStorage
from ionian.impl.raft import HardState
from tests.stored_data.stored_files import STORED

pytestmark = pytest.mark.needs("replicas")


@pytest.mark.parametrize("commit", ["d62713c0", "020426a6"])
def test_a_journal_opens_whole(commit, tmp_path):
    shutil.copy(STORED / commit / "journal", tmp_path)
    storage = FileStorage(tmp_path, owner="notes/1", new=False)
    storage.close()
    assert storage.hard_state() == HardState(2, 1)
    assert (storage.snapshot().last_index, storage.snapshot().data) == (1, b"state")
    entries = storage.entries(2, storage.last_index())
    assert (list(entries.terms), list(entries.commands)) == ([1, 2, 2], [b"b", b"c", b"d"])
