"""The present replicas open a folder and a backup of 5bfc5f04 (0.8.0). Never write them again.

`test_replicas_of_0_7_0.py` also upgrades clusters of this release, and rolls them back.
"""

from pathlib import Path

import pytest

from benchmarks.archives import unpack
from ionian import BlockingReplica
from tests.impl.runtime.replica.test_changing_classes import Old, journal_of

STORED = Path(__file__).parents[1] / "data" / "stored" / "5bfc5f04"


@pytest.mark.needs("replicas")
@pytest.mark.parametrize("source", ["folder", "backup"])
def test_the_stored_data_opens(tmp_path, source):
    unpack(STORED / "notes.tar.xz", tmp_path)
    options = {"folder": tmp_path / "notes"}
    if source == "backup":
        options = {"folder": tmp_path / "new", "from_backup": tmp_path / "notes.backup"}
    with BlockingReplica(journal_of(Old)(), **options) as replica:
        items = replica.read(lambda journal: list(journal.items))
    assert items == [Old(text="in the snapshot"), Old(text="in the log", size=2)]
