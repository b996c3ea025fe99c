"""Ionian's own machines have no checksum of their code, so each release must replay the old logs.

Each archive was written by the commit in its path. For `serve` and for `Objects`, it has a folder
with 600 random commands and no snapshot, and a backup of the state after them.
"""

import shutil

import pytest

from benchmarks.archives import STORED, unpack
from ionian import BlockingReplica, WrongFolder
from ionian.objects import Dict, Objects
from ionian.service.etcd.store.store import Store
from ionian.service.replica.disk import snapshots
from ionian.service.replica.machine.long_work import state_of
from ionian.service.replica.machine.sessions import Sessions
from tests.service.replica.clusters import PATIENCE

pytestmark = pytest.mark.needs("replicas")

RELEASES = {"0.8.0": "5bfc5f04", "0.12.0": "020426a6", "0.13.0": "e8a70edd"}


def whole_state(machine):
    return state_of(machine.snapshot())


@pytest.mark.parametrize("commit", RELEASES.values(), ids=RELEASES)
@pytest.mark.parametrize(("name", "kind"), [("serve", Store), ("objects", Objects)])
def test_a_stored_log_gives_the_state_that_its_release_had(tmp_path, commit, name, kind):
    unpack(STORED / commit / "own-machines.tar.xz", tmp_path)
    expected = kind()
    backup = snapshots.parts_of(tmp_path / f"{name}.backup", snapshots.BACKUP)
    Sessions(expected, 1, 0, lambda *_: None).restore(backup)
    replayed = kind()
    with BlockingReplica(replayed, folder=tmp_path / name, timeout=PATIENCE) as replica:
        assert replica.status().snapshot_index == 0
    assert whole_state(replayed) == whole_state(expected) != whole_state(kind())
    assert not (tmp_path / name / "raft-results").exists()


def test_a_folder_that_0_13_0_has_restored_keeps_its_command_line(tmp_path, monkeypatch):
    """That release has let the next backup replace the file."""
    unpack(STORED / "e8a70edd" / "own-machines.tar.xz", tmp_path)
    monkeypatch.chdir(tmp_path)
    shutil.copy("serve.backup", "restore.backup")
    with BlockingReplica(Objects(), folder="restored", from_backup="restore.backup") as replica:
        assert replica.run(lambda home: Dict(home, "after").get("restore")) == 1
    with pytest.raises(WrongFolder, match="is not that backup"):
        BlockingReplica(Objects(), folder="restored", from_backup="serve.backup").start()
