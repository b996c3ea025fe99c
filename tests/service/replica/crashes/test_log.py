"""The log keeps its promises through every crash of short histories, and no mutant of it does."""

import logging

import pytest

from ionian.service.replica.disk import log, records, snapshots
from ionian.service.replica.disk.files import File, Folder
from ionian.service.replica.disk.log import Log
from tests.docs.pages import text_of
from tests.service.replica.crashes.file_system import SECTOR, Image, Inode, Rename
from tests.service.replica.crashes.log_histories import explore
from tests.service.replica.testing.test_mutants import inject

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _small_and_quiet(monkeypatch, caplog):
    monkeypatch.setattr(log, "_RESERVE", 2048)  # so that short histories also outgrow it
    caplog.set_level(logging.ERROR, "ionian.replica")


def test_a_power_loss_keeps_any_subset_of_sectors_and_names():
    file = Inode().written(b"a" * SECTOR, 0).synced().written(b"b" * SECTOR + b"c", 0)
    image = Image((), (Rename(None, "file", 0),), (file,))
    left = [[inode.cached for inode in each.inodes] for each in image.after_power_loss()]
    contents = [first * SECTOR + rest for first in (b"a", b"b") for rest in (b"", b"\0", b"c")]
    assert left == [[], *([content] for content in contents)]


@pytest.mark.parametrize(
    ("depths", "folders"),
    [
        ((3,), 4_099),
        ((2, 0), 4_741),
        ((1, 1), 1_644),
        pytest.param((2, 1), 16_571, marks=pytest.mark.long),
        pytest.param((1, 2), 10_746, marks=pytest.mark.long),
        pytest.param((1, 0, 1), 4_596, marks=pytest.mark.long),
    ],
    ids=str,
)
def test_no_promise_is_lost(depths, folders):
    assert explore(*depths) == folders


MUTANTS = {
    "no sync after an append": (Log._append, "file.sync()", "pass", (1,)),
    "no sync before a rename": (File.publish, "self.sync()", "pass", (0,)),
    "no sync of the folder after a rename": (File.publish, "self._folder.sync()", "pass", (1,)),
    "no sync of the file in a recovery": (Log.repair, "self._file.sync()", "pass", (1, 0)),
    "no sync of the folder in a recovery": (Log.repair, "self.folder.sync()", "pass", (1, 0)),
    "a recovery trusts a record whose sync has failed": (
        Log.repair,
        "self._file.write(self._last_record, self._end - len(self._last_record))",
        "pass",
        (1, 0),
    ),
    "a recovery leaves a torn write": (
        Log.repair,
        "self._file.truncate(self._end)",
        "pass",
        (1, 0),
    ),
    "a failed call is forgotten": (Folder.attempt, "self._failure = str(error)", "pass", (1,)),
    "sectors are expected in order": (
        records.is_torn,
        "_has_hole(data, offset, end)",
        "False",
        (1,),
    ),
    "the present snapshot is deleted": (snapshots.remove_before, "found < index", "True", (1,)),
    "without a descriptor, a compaction is dropped": (
        Log._replace_file,
        "self._append(self._file, changes)",
        "self._append(self._file, self._queue)",
        (2,),
    ),
}


@pytest.mark.mutants
@pytest.mark.parametrize("mutant", MUTANTS)
def test_a_mutant_is_found(monkeypatch, mutant):
    function, right, wrong, depths = MUTANTS[mutant]
    inject(monkeypatch, function, right, wrong)
    with pytest.raises(AssertionError, match="lost|damaged|missing"):
        explore(*depths)


def test_the_page_counts_the_mutants():
    link = f"[{len(MUTANTS)} mutants](service/replica/crashes/test_log.py)"
    assert link in text_of("../tests/README.md")
