"""What a start writes survives a crash at every call: its incarnation, and the backup."""

from contextlib import ExitStack, suppress
from pathlib import Path

import pytest
from msgspec.structs import replace

from ionian.service.replica.disk import log, snapshots
from ionian.service.replica.errors import DiskError
from ionian.service.replica.member.node import startup
from ionian.service.replica.system.current import PRESENT
from tests.service.replica.crashes.file_system import Image
from tests.service.replica.crashes.log_histories import ROSTER, Process, Start, State, state_in
from tests.service.replica.testing.test_mutants import inject

pytestmark = pytest.mark.slow


@pytest.fixture(autouse=True)
def _small(monkeypatch):
    monkeypatch.setattr(log, "_RESERVE", 2048)
    monkeypatch.setattr(snapshots, "parts_of", lambda *_: [b"state"])


class Starting(Process):
    """A process that only starts. With `life=None`, it only reads."""

    def __init__(self, image, life, backup=None, fault=None):
        super().__init__(Start(image, None), "", life or 0, fault)
        self.first_call, self.found = 0, None
        reset = PRESENT.set(self)
        with ExitStack() as opened, suppress(DiskError if fault else ()):
            opened.callback(PRESENT.reset, reset)
            folder = startup.read_folder(Path("/data"), opened)
            if life is not None:
                startup._begin_incarnation(backup, folder, replace(ROSTER, life=life))
            self.found = (folder.roster and folder.roster.life, state_in(folder))
        self._note_end()


def check_starts(backup):
    """Whatever becomes of the first start, no power loss undoes the second."""
    first = Starting(Image(), 1, backup)
    failing = [Starting(Image(), 1, backup, fault) for fault in first.files.faults(0)]
    killed = {end.image for process in (first, *failing) for end in process.ends}
    expected = (2, State(term=1, snapshot_index=1) if backup else State())
    for image in killed.union(*(each.after_power_loss() for each in killed)):
        for left in Starting(image, 2, backup).files.image().after_power_loss():
            assert Starting(left, None).found == expected, "the start is lost"


@pytest.mark.parametrize("backup", [None, "backup"])
def test_a_start_is_durable(backup):
    check_starts(backup)


@pytest.mark.mutants
@pytest.mark.parametrize(
    ("write", "backup"),
    [("log.write(roster)\n    ", None), ("name.encode()))\n        ", "backup")],
    ids=["no sync of the incarnation", "no sync of the backup"],
)
def test_a_mutant_is_found(monkeypatch, write, backup):
    inject(monkeypatch, startup._begin_incarnation, f"{write}log.sync()", f"{write}pass")
    with pytest.raises(AssertionError, match="the start is lost"):
        check_starts(backup)
