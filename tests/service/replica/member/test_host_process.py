"""What the program and the machine around a replica may do to it."""

import asyncio
import errno
import fcntl
import os
import re
import shutil
import signal
import socket
import subprocess
import sys
import threading
from concurrent.futures import ThreadPoolExecutor

import pytest
import trustme

from examples.counter import Counter
from ionian import (
    CommandFailed,
    Copy,
    DiskError,
    Diverged,
    LongWork,
    NotApplied,
    OutcomeUnknown,
    Replica,
    salvage,
)
from ionian.service.replica.network.connection import Connection
from ionian.service.replica.network.frames import Ping
from ionian.service.replica.system import files
from tests.service.replica.clusters import PATIENCE, Journal, files_in, items, until, with_cluster
from tests.service.replica.network.test_network import certified
from tests.service.replica.worlds import in_virtual_time

pytestmark = pytest.mark.needs("replicas")

# --- A command that stops every node


def poisoned(error):
    class Poisoned(Journal):
        def apply(self, command):
            if command == "poison":
                return LongWork(self.fail) if error is Fatal else self.fail()
            return super().apply(command)

        def fail(self):
            raise error

    return Poisoned


class Fatal(BaseException):
    pass


@pytest.mark.parametrize("error", [MemoryError, Fatal])
@with_cluster
async def test_there_is_a_way_past_a_command_that_stops_the_node(cluster, error, monkeypatch):
    monkeypatch.setattr(asyncio.get_running_loop(), "call_exception_handler", lambda _: None)
    options = {"members": None, "machine": poisoned(error)}
    replica = await cluster.start(1, **options)
    await replica.submit("before")
    with pytest.raises(
        OutcomeUnknown, match=f"{error.__name__}; apply raised this at index 3"
    ) as stopped:
        await replica.submit("poison")
    (name,) = re.findall(r'skip=\["(3-\w{8})"\]', str(stopped.value))
    assert name in replica.status().error
    await cluster.kill(1)
    with pytest.raises(error, match=name):
        salvage(poisoned(error)(), cluster.folder(1), cluster.root / "backup")
    salvage(poisoned(error)(), cluster.folder(1), cluster.root / "backup", skip=[name])
    replica = await cluster.start(1, skip=[name], **options)
    assert await replica.submit("after") == 2

    # The name fits no entry of another log.
    other = await cluster.start(2, skip=[name], from_backup=cluster.root / "backup", **options)
    assert [await other.submit(n) for n in range(3)] == [2, 3, 4]


@with_cluster
async def test_a_node_that_skips_what_a_majority_has_applied_stops(cluster):
    await cluster.start(1, 2)
    hungry = await cluster.start(3, machine=poisoned(MemoryError))
    await cluster[1].submit("poison")
    await cluster.failure(3, MemoryError)
    skip = re.findall(r'skip=\["(.*)"\]', hungry.status().error)
    assert "the option skip" in await cluster.failure(3, Diverged, skip=skip)


@pytest.mark.parametrize("skip", ["3-00000000", [3], ["3"], None])
def test_skip_takes_names_of_entries(tmp_path, skip):
    with pytest.raises(ValueError, match="skip must be like"):
        Replica(Journal(), folder=tmp_path, skip=skip)


@with_cluster
async def test_an_error_of_on_apply_names_its_index(cluster):
    replica = await cluster.start(1, members=None, on_apply=lambda _: {}["x"])
    with pytest.raises(OutcomeUnknown, match="KeyError: 'x'; on_apply raised this at index 2"):
        await replica.submit(1)
    await cluster.kill(1)


def nested(depth):
    return [nested(depth - 1)] if depth else 0


@with_cluster
async def test_the_deepest_command_fits_into_a_snapshot_and_a_failed_one_is_shown(cluster):
    class Deepening(Journal):
        def apply(self, command):
            self.items = [[self.items, command]] if command else []

    replica = await cluster.start(1, members=None, machine=Deepening, snapshot_bytes=1)
    with pytest.raises(ValueError, match="nested"):
        await replica.submit(nested(65))
    await replica.submit(nested(64))
    await replica.snapshot()
    await replica.backup(cluster.root / "backup")
    assert replica.status().snapshot_age is not None
    while not replica.status().error:
        await replica.submit("x" * 5000)
    assert "the last snapshot failed: ValueError" in replica.status().error
    await replica.submit(None)
    await replica.snapshot()
    assert replica.status().error is None


# --- Snapshots


@pytest.mark.slow
@with_cluster
async def test_nodes_take_their_snapshots_in_turns(cluster):
    busy, most, may_end = set(), [], threading.Semaphore(0)

    class Large(Journal):
        def snapshot(self):
            if self.items:
                busy.add(self)
                most.append(len(busy))
                may_end.acquire(timeout=PATIENCE)
                busy.remove(self)
            return self.items

    await cluster.start(1, 2, 3, machine=Large, snapshot_bytes=1000, election_timeout=3)
    await cluster[1].transfer_leadership(1)
    await cluster.agreed()
    await cluster[1].submit(bytes(1000))
    for turn in range(3):
        await until(lambda: len(most) > turn)  # noqa: B023  # awaited at once
        for replica in [r for r in cluster.values() if r._machine not in busy]:
            await replica.read(items)
        may_end.release()
    await until(lambda: all(replica.status().snapshot_index for replica in cluster.values()))
    assert most == [1, 1, 1]


@pytest.mark.parametrize("fault", ["killed", "hung"])
@in_virtual_time
async def test_the_turn_of_a_failed_node_lapses(virtual, fault):
    await virtual.found()
    await virtual[1].submit(1)
    await virtual[2].read(items)
    virtual.node(2).computer.disk.hung = []
    taking = virtual[2].snapshot(timeout=1)
    await asyncio.sleep(0.5)
    if fault == "killed":
        virtual.kill(2)
    await virtual[1].submit(2)
    assert 2 < await virtual.timed(virtual[3].snapshot()) < 7
    assert taking.exception()


@in_virtual_time
async def test_a_snapshot_that_never_ends_holds_the_others_up_only_once(virtual):
    await virtual.found()
    await virtual[2].submit(1)
    virtual.node(2).replica._driver._turn.give_back = lambda: None
    await virtual[2].snapshot()
    for seconds in (60, 0):
        await virtual[1].submit(2)
        assert await virtual.timed(virtual[3].snapshot()) == pytest.approx(seconds, abs=1)
        await asyncio.sleep(1)


@with_cluster
async def test_an_object_that_hands_over_a_copy_continues_at_once(cluster, monkeypatch):
    class Copying(Journal):
        def snapshot(self):
            return Copy(list(self.items))

    began, may_end, write = threading.Event(), threading.Event(), files.Files.write

    def slowly(self, descriptor, data, offset):
        if b"[copied]" in data and threading.current_thread().name != "ionian-log":
            began.set()
            may_end.wait(PATIENCE)
        write(self, descriptor, data, offset)

    monkeypatch.setattr(files.Files, "write", slowly)
    replica = await cluster.start(1, members=None, machine=Copying)
    await replica.submit("[copied]")
    taking = asyncio.create_task(replica.snapshot())
    await until(began.is_set)
    assert await replica.submit("meanwhile") == 2
    may_end.set()
    assert await taking == 2
    await replica.backup(cluster.root / "backup")
    await cluster.kill(1)
    await cluster.start(1, members=None, machine=Copying)
    await cluster.start(2, members=None, machine=Copying, from_backup=cluster.root / "backup")
    assert await cluster.agreed() == ["[copied]", "meanwhile"]


# --- Forks, threads and descriptors

FORKING = """
import os, signal, sys, time
from examples.counter import Counter
from ionian import BlockingReplica
replica = BlockingReplica(Counter(), id=1, members={1: sys.argv[1]}, folder=sys.argv[2])
replica.start()
replica.submit(5)
print(flush=True)
sys.stdin.readline()
if os.fork() == 0:
    print(os.getpid(), flush=True)
signal.alarm(120)
time.sleep(120)
"""


@with_cluster
async def test_a_forked_child_keeps_neither_the_lock_nor_a_socket(cluster):
    command = [sys.executable, "-c", FORKING, cluster.addresses[1], cluster.folder(1)]
    with subprocess.Popen(command, stdin=subprocess.PIPE, stdout=subprocess.PIPE) as node:
        node.stdout.readline()
        with socket.create_connection(cluster.addresses[1].split(":"), PATIENCE) as peer:
            assert peer.recv(100).startswith(b"IONIAN")
            os.write(node.stdin.fileno(), b"\n")
            child = int(node.stdout.readline())
            try:
                node.kill()
                node.wait()
                peer.settimeout(20)
                assert peer.recv(100) == b""
                await cluster.start(1, members={1: cluster.addresses[1]}, machine=Counter)
                assert await cluster[1].read(lambda counter: counter.value) == 5
            finally:
                os.kill(child, signal.SIGKILL)


AFTER_MAIN = """
import sys, threading
from examples.counter import Counter
from ionian import BlockingReplica
def work():
    threading.main_thread().join()
    with BlockingReplica(Counter(), members={1: sys.argv[1]}, folder=sys.argv[2] + "/1", \
timeout=120) as replica:
        replica.submit(5)
        replica.backup(sys.argv[2] + "/backup")
        print(replica.snapshot())
threading.Thread(target=work).start()
"""


@with_cluster
async def test_a_replica_works_after_the_main_thread_has_returned(cluster):
    address = cluster.addresses[1].replace("127.0.0.1", "localhost")
    assert (
        subprocess.check_output([sys.executable, "-c", AFTER_MAIN, address, cluster.root]) == b"2\n"
    )


@with_cluster
async def test_names_are_resolved_while_the_program_keeps_the_default_pool_busy(cluster):
    loop, may_end = asyncio.get_running_loop(), threading.Event()
    loop.set_default_executor(ThreadPoolExecutor(1))
    busy = loop.run_in_executor(None, may_end.wait, PATIENCE)
    await cluster.start(
        1, 2, members={n: cluster.addresses[n].replace("127.0.0.1", "localhost") for n in (1, 2)}
    )
    await cluster[1].submit(1)
    assert not busy.done()
    may_end.set()


@with_cluster
async def test_a_node_continues_while_no_thread_can_be_started(cluster, monkeypatch):
    def refuse(_):
        raise RuntimeError("can't start new thread")

    await cluster.start(1, 2, 3)
    monkeypatch.setattr(threading.Thread, "start", refuse)
    await cluster[1].submit(1)
    assert all(await asyncio.gather(*(replica.snapshot() for replica in cluster.values())))
    await cluster.kill(1, 2, 3)


@pytest.mark.slow
@with_cluster
async def test_a_disk_that_hangs_within_a_snapshot_is_reported(cluster, monkeypatch):
    replica, may_end = await cluster.start(1, members=None), threading.Event()
    await replica.submit(1)
    monkeypatch.setattr(files, "sync_file", lambda *_, **__: may_end.wait(PATIENCE))
    taking = asyncio.create_task(replica.snapshot())
    assert "does not finish a write" in await until(lambda: replica.status().error)
    may_end.set()
    await taking


class Shortage:
    """While it lasts, no file can be opened."""

    def __init__(self, patch):
        self.lasts, self.refused = False, 0
        for name in ("open", "names"):
            patch.setattr(files.Files, name, self._guarded(getattr(files.Files, name)))

    def _guarded(self, call):
        def guarded(*arguments):
            if self.lasts:
                self.refused += 1
                raise OSError(errno.EMFILE, os.strerror(errno.EMFILE))
            return call(*arguments)

        return guarded


@with_cluster
async def test_a_lack_of_descriptors_puts_snapshots_and_their_transfer_off(cluster, monkeypatch):
    shortage = Shortage(monkeypatch)
    await cluster.start(1, 2, 3, snapshot_bytes=500)
    await cluster.agreed()
    await cluster.kill(3)
    for n in (1, 2):
        await cluster[n].submit(n)
        await cluster[n].snapshot()
    await cluster.start(3, snapshot_bytes=500)
    shortage.lasts = True
    while shortage.refused < 10 or "Too many open files" not in str(cluster[1].status().error):
        await cluster[1].submit("during")
    index = cluster[1].status().applied_index
    # An attempt that began at an earlier index must fail, too. Otherwise no later one is due.
    await until(lambda: cluster[2].status().applied_index >= index)
    await asyncio.sleep(0.3)
    shortage.lasts = False
    await until(
        lambda: all(
            r.status().snapshot_index >= index and not r.status().error
            for r in (cluster[1], cluster[2])
        )
    )
    assert len(await cluster.agreed()) > 2
    await until(lambda: not cluster[3].status().error)


@with_cluster
async def test_the_log_is_cut_without_a_free_descriptor(cluster, monkeypatch):
    shortage = Shortage(monkeypatch)
    replica = await cluster.start(1, members=None)
    await replica.submit("before")
    compact = replica._driver.host.compact
    replica._driver.host.compact = lambda *arguments: (
        setattr(shortage, "lasts", True),
        compact(*arguments),
    )
    assert await replica.snapshot() == 2
    await replica.submit("after")
    assert shortage.refused
    await cluster.kill(1)
    shortage.lasts = False
    replica = await cluster.start(1, members=None)
    assert (await replica.read(items), replica.status().snapshot_index) == (["before", "after"], 2)


# --- The folder and the certificates


@with_cluster
async def test_a_node_keeps_to_its_folder_when_that_is_renamed(cluster):
    first = await cluster.start(1, members=None)
    await first.submit("first")
    cluster.folder(1).rename(cluster.folder("moved"))
    second = await cluster.start(2, members=None, folder=cluster.folder(1))
    await second.submit("start")  # after this one, the node may still store that its classes work
    await second.submit("second")
    before = files_in(cluster.folder(1))
    for _ in range(2):
        await first.submit("more")
        await first.snapshot()
    assert files_in(cluster.folder(1)) == before
    await cluster.kill(1)
    moved = await cluster.start(1, members=None, folder=cluster.folder("moved"))
    assert await moved.read(items) == ["first", "more", "more"]


@with_cluster
async def test_a_node_whose_folder_is_deleted_acknowledges_nothing(cluster):
    replica = await cluster.start(1, members=None)
    await replica.submit(0)  # after this one, the node may still store that its classes work
    await replica.submit(1)
    shutil.rmtree(cluster.folder(1))
    with pytest.raises(OutcomeUnknown):
        await replica.submit(2)
    assert "deleted or replaced" in await cluster.failure(1, DiskError)


@with_cluster
async def test_renewed_certificates_count_for_each_new_connection(cluster, caplog):
    old, new = trustme.CA(), trustme.CA()
    members = {n: cluster.addresses[n] for n in (1, 2)}
    await cluster.start(1, members=members, tls=certified(cluster.folder("tls-1"), old, old))
    await cluster.start(2, members=members, tls=certified(cluster.folder("tls-2"), new, new))
    assert 1 in cluster[2].status().unreachable
    (cluster.folder("tls-1") / "node.pem").write_text("half written")
    await until(lambda: "the earlier files stay in use" in caplog.text)
    shutil.copytree(cluster.folder("tls-2"), cluster.folder("tls-1"), dirs_exist_ok=True)
    assert await cluster[1].submit(1) == 1


@in_virtual_time
async def test_a_stale_read_never_goes_back_after_a_restart(virtual):
    await virtual.found()
    await virtual[2].submit(1)
    virtual.kill(1, 2, 3)
    await virtual.start(2)
    with pytest.raises(NotApplied, match="has not applied its log since its start"):
        await virtual[2].read(items, stale=True, timeout=3)
    waiting = virtual[2].read(items, stale=True)
    await virtual.start(3)
    assert await waiting == [1]
    virtual.kill(3)
    await asyncio.sleep(5)
    assert await virtual[2].read(items, stale=True) == [1]


# --- Other systems


@pytest.mark.parametrize(
    ("code", "is_fatal"), [(errno.ENOTSUP, False), (errno.EINVAL, False), (errno.EIO, True)]
)
@with_cluster
async def test_a_volume_without_a_full_sync_gets_a_plain_one(cluster, monkeypatch, code, is_fatal):
    synced = []

    def refuse(*_):
        raise OSError(code, os.strerror(code))

    monkeypatch.setattr(fcntl, "F_FULLFSYNC", 51, raising=False)
    monkeypatch.setattr(fcntl, "fcntl", refuse)
    monkeypatch.setattr(os, "fsync", synced.append)
    if is_fatal:
        with pytest.raises(DiskError):
            await cluster.start(1, members=None)
    else:
        with pytest.raises(CommandFailed):
            await (await cluster.start(1, members=None)).submit("fail")
        await cluster[1].backup(cluster.root / "backup")
    assert bool(synced) != is_fatal


def test_frames_do_not_pile_up_in_a_transport_that_is_full():
    class Full(asyncio.Transport):
        written = 0

        def is_closing(self):
            return False

        def write(self, data):
            self.written += 1

    link = Connection()
    link.connection_made(transport := Full())
    link.pause_writing()
    for _ in range(100):
        link.send(Ping())
    assert (transport.written, link.queued) == (1, 1000)
