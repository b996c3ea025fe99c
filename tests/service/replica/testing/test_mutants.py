"""Bugs that other Rafts have had, injected into the runtime's source.

The scenarios of the other tests find each.
"""

import inspect
import textwrap

import pytest

from ionian import DamagedFile
from ionian.service.replica.disk.files import File
from ionian.service.replica.disk.log import Log
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.snapshots.compaction import SnapshotMachine
from ionian.service.replica.member.snapshots.transfers import Transfers
from ionian.service.replica.system.files import Files
from tests.service.replica.clusters import run
from tests.service.replica.disk.test_power_loss import (
    disk_gets_full,
    follower_loses_power,
    lone_node_loses_power,
)
from tests.service.replica.network.test_network import transfer_with


def transfer(fault):
    return lambda cluster, patch: transfer_with(cluster, patch, fault)


BUGS = {
    # etcd 10219. No commit index is stored; the index of the snapshot takes its part at a start.
    "the committed index is saved before the received snapshot": (
        Transfers._store,
        "await in_thread(writer.finish)",
        "log = self.log; log.sync = lambda: (Log.sync(log), log.snapshot_index and "
        "(vars(log).pop('sync'), writer.finish()))\n"
        "    writer._file.close = lambda: None",
        follower_loses_power,
        "is missing",
    ),
    # etcd 12691
    "the log names a snapshot before its file exists": (
        SnapshotMachine._take,
        "await in_thread(writing.finish)",
        "self._taken = _Taken(index, name, writing.lineage, 0); self._hooks.wake()\n"
        "            while self._log.snapshot_index < index: await asyncio.sleep(0)\n"
        "            writing.finish()",
        lone_node_loses_power,
        "is missing",
    ),
    # openraft 1113
    "the sender does not begin again after a refusal": (
        Transfers._stream,
        "for number in count():",
        "for number in vars(self).setdefault('position', count()):",
        transfer("refusal"),
        "no transfer succeeds",
    ),
    # dgraph 2707
    "nobody reports the receiver's crash": (
        Transfers._attempt,
        "self.report(ReportSnapshot(self.id, peer, delivered=False))",
        "pass",
        transfer("crash"),
        "waits for ever",
    ),
    "no fsync of the log": (
        Log._append,
        "file.sync()",
        "pass",
        lone_node_loses_power,
        "lost|damaged",
    ),
    "no fsync before a rename": (
        File.publish,
        "self.sync()",
        "pass",
        lone_node_loses_power,
        "damaged",
    ),
    "no fsync of the folder": (
        File.publish,
        "self._folder.sync()",
        "pass",
        lone_node_loses_power,
        "lost|missing",
    ),
    "no fsync of the folder's parent": (
        Files.make_folder,
        "sync_file(parent)",
        "pass",
        lone_node_loses_power,
        "lost",
    ),
    "an answer before the write": (
        Driver._write,
        "self.writer.flush(",
        "self._send(host.writing.messages_after_write); self.writer.flush(",
        follower_loses_power,
        "lost",
    ),
    "the old snapshot goes before the log is cut": (
        SnapshotMachine._take,
        "self._taken = _Taken(",
        "snapshots.remove_before(self._log.folder, index); self._taken = _Taken(",
        lone_node_loses_power,
        "is missing",
    ),
    "a short write passes": (
        Files.write,
        "written != len(part)",
        "False",
        disk_gets_full,
        "lost an error",
    ),
}


def inject(patch, function, right, wrong):
    source, mutated = textwrap.dedent(inspect.getsource(function)), {}
    assert source.count(right) == 1
    exec(source.replace(right, wrong), function.__globals__, mutated)
    patch.setattr(function, "__code__", mutated[function.__name__].__code__)


@pytest.mark.needs("replicas")
@pytest.mark.mutants
@pytest.mark.parametrize("bug", BUGS)
def test_an_injected_bug_is_found(tmp_path, monkeypatch, bug):
    function, right, wrong, scenario, finding = BUGS[bug]
    inject(monkeypatch, function, right, wrong)
    with pytest.raises((AssertionError, DamagedFile), match=finding):
        run(scenario, tmp_path, patch=monkeypatch)
