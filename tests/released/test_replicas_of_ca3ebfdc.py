"""The present replicas open the folders of ca3ebfdc, and run beside it.

That commit wrote the stored folders, and the archive has its runtime. Never write them again.
"""

import shutil
from dataclasses import make_dataclass
from pathlib import Path

import pytest

from ionian import BlockingReplica, Outdated, salvage
from ionian.impl.runtime.disk import records
from tests.impl.runtime.clusters import items
from tests.impl.runtime.replica.test_changing_classes import journal_of
from tests.impl.runtime.replica.test_withdrawn_releases import SECOND, jobs

STORED = Path(__file__).parents[1] / "data" / "stored" / "ca3ebfdc"


def users(is_admin):
    return journal_of(make_dataclass("User", [("name", str), ("is_admin", bool, is_admin)]))()


def version_of(folder):
    return records.version_in((folder / "raft-log").read_bytes())


@pytest.mark.parametrize("source", ["folder", "backup"])
def test_the_record_of_a_withdrawn_release_is_reported(tmp_path, caplog, source):
    options = {"folder": tmp_path / "node"}
    if source == "folder":
        shutil.copytree(STORED / "withdrawn-default", tmp_path / "node")
    else:
        options["from_backup"] = STORED / "withdrawn-default.backup"
    with BlockingReplica(users(is_admin=False), **options) as replica:
        assert [user.is_admin for user in replica.read(items)] == [True, True]
    assert "User.is_admin is False here, but old data without that field gets True" in caplog.text


def test_a_folder_gets_version_3_only_once_a_default_has_changed(tmp_path):
    folder = shutil.copytree(STORED / "withdrawn-default", tmp_path / "node")
    for is_admin, version in ((True, 2), (False, 3), (True, 3)):
        with BlockingReplica(users(is_admin), folder=folder) as replica:
            replica.submit(None)
        assert version_of(folder) == version


def test_a_cluster_that_a_retired_default_has_stopped_is_told_how_to_recover(tmp_path):
    folder = shutil.copytree(STORED / "retired-default", tmp_path / "node")
    with pytest.raises(Outdated, match=r"default of Job\.status .*'DRAFT'.*put back"):
        salvage(SECOND(), folder, tmp_path / "backup")
    recovered = jobs("DRAFT OPEN", "OPEN")()
    salvage(recovered, folder, tmp_path / "backup")
    assert [job.status.name for job in recovered.items] == ["OPEN", "DRAFT"]
