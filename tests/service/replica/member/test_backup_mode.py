"""A backup is private, unless it replaces a file with another mode."""

import stat

import pytest

from ionian import BlockingReplica
from tests.service.replica.member.test_changing_classes import Old, journal_of

pytestmark = pytest.mark.needs("replicas")


def test_a_replaced_backup_keeps_its_mode(tmp_path):
    backup = tmp_path / "backup"
    with BlockingReplica(journal_of(Old)(), folder=tmp_path / "node") as replica:
        replica.backup(backup)
        assert stat.S_IMODE(backup.stat().st_mode) == 0o600
        backup.chmod(0o640)
        replica.backup(backup)
    assert stat.S_IMODE(backup.stat().st_mode) == 0o640
