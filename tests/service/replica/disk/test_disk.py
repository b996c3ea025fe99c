"""The log keeps the contract of a storage, and tells damage from a torn end."""

import os
from contextlib import ExitStack, closing
from itertools import product

import pytest

from ionian import DamagedFile
from ionian.conformance.raft.storage import StorageContract
from ionian.impl.raft import Entries
from ionian.service.replica.disk import records, snapshots
from ionian.service.replica.disk.files import Folder
from ionian.service.replica.disk.log import NAME, Log
from ionian.service.replica.member.node.startup import _check_owner
from ionian.service.replica.member.settings import Settings
from ionian.service.replica.roster import Roster
from tests.service.replica.clusters import files_in, until, with_cluster
from tests.service.replica.power import fill


class LogStorage:
    """A log as the host uses it."""

    def __init__(self, path, cluster="", node=1):
        with ExitStack() as opened:
            folder = opened.enter_context(closing(Folder(path)))
            folder.lock()
            log = self.log = opened.enter_context(closing(Log(folder)))
            if log.roster:
                _check_owner(Settings(node, None, path, cluster), log, log.roster)
                log.repair()
            else:
                log.write(Roster(cluster, (node,), "", node, 1, {}, {}))
                log.sync()
            self.close = opened.pop_all().close
        self.set_hard_state = self.append = self.restore = log.write
        self.sync = log.sync

    def __getattr__(self, name):
        return getattr(self.log.storage, name)

    def compact(self, index, data):
        self.sync()
        return self.log.storage.compact(index, data)


@pytest.mark.needs("replicas")
@pytest.mark.inside
class TestTheLog(StorageContract):
    locks = shrinks = True
    depth, long_sequences = 3, 20
    test_a_wiped_folder_is_refused = None  # the peers do that: test_operation.py
    open = LogStorage

    def open_as(self, folder, cluster, node, new):
        return LogStorage(folder, cluster, node)

    def write_later_version(self, folder):
        with closing(LogStorage(folder)) as storage:
            storage.log._needed_version = 4
            storage.log._replace_file()


def test_another_owner_is_refused():
    """This test of the contract also runs in the first tier."""
    TestTheLog().test_another_owner_is_refused()


@pytest.mark.needs("replicas")
@pytest.mark.long
def test_the_log_holds_every_sequence_of_writes():
    class Contract(StorageContract):
        open = LogStorage

    Contract().test_every_short_sequence_of_writes()
    Contract().test_long_sequences_of_writes()


def written(path, commands):
    """The log's bytes after each command."""
    with closing(LogStorage(path)) as storage:
        for index, command in enumerate(commands, 1):
            storage.append(Entries(index, [1], [command]))
            storage.sync()
            yield (path / NAME).read_bytes().rstrip(b"\0")


def flips(path):
    with path.open("r+b", buffering=0) as file:
        for (at, byte), bit in product(enumerate(file.read().rstrip(b"\0")), range(8)):
            os.pwrite(file.fileno(), bytes([byte ^ 1 << bit]), at)
            yield
            os.pwrite(file.fileno(), bytes([byte]), at)


@pytest.mark.needs("replicas")
def test_every_flipped_bit_is_refused_even_in_the_last_record(tmp_path):
    *_, data = written(tmp_path, [b"a" * 300, b"b", b"c\0\0" * 20])
    (tmp_path / NAME).write_bytes(data + bytes(600))
    with closing(Folder(tmp_path)) as folder:
        for _ in flips(tmp_path / NAME):
            with pytest.raises(DamagedFile):
                Log(folder)
        assert Log(folder).storage.last_index() == 3
        with closing(snapshots.SnapshotWriter(folder, "s")) as writer:
            writer.add([b"one", b"two"])
            writer.finish()
    for _ in flips(tmp_path / "s"):
        with pytest.raises(DamagedFile):
            list(snapshots.parts_of(tmp_path / "s"))
    assert list(snapshots.parts_of(tmp_path / "s")) == [b"one", b"two"]


@pytest.mark.needs("replicas")
def test_a_lost_sector_is_torn_only_in_the_last_record(tmp_path):
    _, second, third = written(
        tmp_path, [b"a" * 1500, b"b" * 1500, records.record(b"c" * 40, 0, 0) * 30]
    )
    with closing(Folder(tmp_path)) as folder:
        for start in [*range(0, len(third), 512), len(second)]:
            end = start + 512 - start % 512
            (tmp_path / NAME).write_bytes(third[:start] + bytes(end - start) + third[end:])
            if start >= len(second):
                assert Log(folder).storage.last_index() == 2
            else:
                with pytest.raises(DamagedFile):
                    Log(folder)


@with_cluster
async def test_a_replica_refuses_damage_and_changes_no_file(cluster):
    replica = await cluster.start(1, members=None, snapshot_bytes=1)
    await replica.submit(1)
    await until(lambda: replica.status().snapshot_index)
    await cluster.kill(1)
    whole = files_in(cluster.folder(1))
    assert len(whole) == 2
    for name, data in whole.items():
        others = {other: whole[other] + bytes(9) for other in whole if other != name}
        for content in (
            None,
            b"",
            data[:50],
            bytes(len(data)),
            data[:45] + b"?" + data[46:],
            data + b"?" * 30,
        ):
            damaged = others if content is None else others | {name: content}
            fill(cluster.folder(1), damaged)
            with pytest.raises(DamagedFile, match=f"{name}.*No file was changed"):
                await cluster.start(1, members=None)
            assert files_in(cluster.folder(1)) == damaged
