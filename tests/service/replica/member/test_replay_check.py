"""A replay that gives other results than the node had stops it, unless that is the intent."""

import asyncio
import re
import subprocess
import sys
from dataclasses import make_dataclass

import pytest

from ionian import BlockingReplica, CommandFailed, Diverged, salvage
from ionian.service.replica.disk import results
from ionian.service.replica.member.divergence import recorder
from ionian.service.replica.member.offline.inspecting import inspect_folder
from ionian.service.replica.testing.virtual.disk import VirtualFiles
from tests.service.replica.clusters import PATIENCE, Journal, files_in, items
from tests.service.replica.member.test_audit import outvote_third, returning
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.worlds import in_virtual_time

ALL = (1, 2, 3)


class Renamed(Journal):
    """A release that no longer knows the command "old"."""

    def apply(self, command):
        if command == "old":
            raise ValueError("unknown command")
        return super().apply(command)


def accepted_in(text):
    return re.findall(r'accept_replay=\["(.*?)"\]', str(text))


def stopped(virtual):
    return [node.id for node in virtual.nodes.members if node.replica is None]


async def restart_changed(virtual, machine, *ids):
    for n in ids:
        virtual.node(n).excuse = (Diverged,)
    await restart(virtual, machine, *ids)
    await asyncio.sleep(5)
    for n in ids:
        virtual.node(n).excuse = ()


def use(folder, machine, *commands, **options):
    with BlockingReplica(machine(), folder=folder, timeout=PATIENCE, **options) as replica:
        for command in commands:
            replica.submit(command)
        return replica.read(items)


@pytest.mark.needs("replicas")
def test_the_error_names_the_index_and_both_ways_out(tmp_path):
    use(tmp_path, Journal, "first", "old", "last")
    with pytest.raises(Diverged, match=r"replays index 3 .*ValueError.*previous code") as error:
        use(tmp_path, Renamed, snapshot_bytes=1)
    assert inspect_folder(tmp_path).stored.snapshot_index == 0
    with BlockingReplica(Journal(), folder=tmp_path) as replica:
        assert replica.read(items) == ["first", "old", "last"]
        replica.snapshot()
    assert use(tmp_path, Renamed) == ["first", "old", "last"]
    assert len(accepted_in(error.value)) == 1


@pytest.mark.needs("replicas")
def test_the_option_accepts_one_replay_and_no_later_one(tmp_path):
    use(tmp_path, Journal, "old", "last")
    with pytest.raises(Diverged) as error:
        use(tmp_path, Renamed, accept_replay=["2-00000000"])
    left_on = {"accept_replay": accepted_in(error.value)}
    assert use(tmp_path, Renamed, **left_on) == use(tmp_path, Renamed) == ["last"]
    with pytest.raises(Diverged, match="replays index 2") as error:
        use(tmp_path, Journal, **left_on)
    assert use(tmp_path, Journal, accept_replay=accepted_in(error.value)) == ["old", "last"]
    with pytest.raises(ValueError, match="accept_replay must be like"):
        use(tmp_path, Journal, accept_replay=True)


@pytest.mark.needs("replicas")
def test_salvage_makes_no_backup_of_another_state_unasked(tmp_path):
    folder, backup = tmp_path / "node", tmp_path / "backup"
    use(folder, Journal, "old", "last")
    before = files_in(folder)
    with pytest.raises(Diverged, match="replays index 2") as error:
        salvage(Renamed(), folder, backup)
    assert not backup.exists()
    salvage(Renamed(), folder, backup, accept_replay=accepted_in(error.value))
    assert use(tmp_path / "new", Renamed, from_backup=backup) == ["last"]
    assert files_in(folder) == before


@pytest.mark.needs("replicas")
def test_a_damaged_or_foreign_file_raises_no_alarm(tmp_path):
    use(tmp_path / "other", returning("other"), "a", "b")
    use(tmp_path / "node", Journal, "a", "b")
    file = tmp_path / "node" / results.NAME
    whole, log = file.read_bytes(), (tmp_path / "node" / "raft-log").read_bytes()
    flipped = [whole[:at] + bytes([whole[at] ^ 1]) + whole[at + 1 :] for at in (5, 45, -3, -40)]
    for content in (b"", whole[:-5], *flipped, (tmp_path / "other" / results.NAME).read_bytes()):
        (tmp_path / "node" / "raft-log").write_bytes(log)
        file.write_bytes(content)
        assert use(tmp_path / "node", Journal) == ["a", "b"]


KILLED = """
import os, sys
from ionian import BlockingReplica
from tests.service.replica.clusters import Journal
replica = BlockingReplica(Journal(), folder=sys.argv[1], timeout=120)
replica.start()
for command in [*range(20), "old"]:
    replica.submit(command)
os._exit(0)
"""


@pytest.mark.slow
@pytest.mark.needs("replicas")
def test_the_last_result_before_the_end_of_a_real_process_is_checked(tmp_path):
    subprocess.run([sys.executable, "-c", KILLED, tmp_path], check=True, timeout=PATIENCE)
    with pytest.raises(Diverged, match="replays index 22"):
        use(tmp_path, Renamed)


@pytest.mark.parametrize("size", [1, 3, 5])
@in_virtual_time
async def test_after_a_kill_of_all_nodes_no_majority_serves_another_state(virtual, size):
    ids = range(1, size + 1)
    await virtual.found(size)
    await virtual[1].submit("old")
    await virtual[1].submit("last")
    seen = []
    virtual.nodes._options["snapshot_bytes"] = 1
    virtual.kill(*ids)
    for n in ids:
        virtual.node(n).excuse = (Diverged,)
    await restart(virtual, Renamed, *ids)
    for node in virtual.nodes.running():
        seen += [virtual[node.id].read(items, timeout=5, stale=stale) for stale in (False, True)]
    assert not [
        answer
        for answer in await asyncio.gather(*seen, return_exceptions=True)
        if answer == ["last"]
    ]
    assert 2 * len(stopped(virtual)) > size
    await restart(virtual, Journal, *ids)
    for n in ids:
        assert await virtual[n].read(items) == ["old", "last"]


@pytest.mark.inside
@in_virtual_time
async def test_no_snapshot_keeps_the_first_part_of_a_replay_that_fails_later(virtual):
    await virtual.found()
    await virtual[1].submit("first")
    first = virtual.status(1).last_index
    await virtual[1].submit("old")
    await asyncio.sleep(0.5)
    virtual.nodes._options["snapshot_bytes"] = 1
    virtual.cut(3)
    await restart(virtual, Renamed, 3)
    driver = virtual[3].target._driver

    def deliver(message):
        """It learns of only a part of what is committed."""
        if hasattr(message, "leader_commit"):
            message.leader_commit = min(message.leader_commit, first)
        type(driver)._deliver(driver, message)

    driver._deliver = deliver
    virtual.network.heal()
    await asyncio.sleep(8)
    assert (virtual.status(3).applied_index, virtual.status(3).snapshot_index) == (first, 0)


@in_virtual_time
async def test_a_rolling_upgrade_stops_at_each_node_and_excuses_no_other(virtual):
    await virtual.found()
    await virtual[1].submit("old")
    await asyncio.sleep(0.5)
    for n in (3, 2, 1):
        await restart_changed(virtual, Renamed, n)
        assert stopped(virtual) == [n]
        await restart(virtual, Journal, n)
        assert await virtual[n].read(items) == ["old"]


@in_virtual_time
async def test_a_node_that_has_missed_the_command_can_return_to_the_previous_code(virtual):
    await virtual.found()
    virtual.kill(3)
    await virtual[1].submit("old")
    for n in (1, 2):
        virtual.node(n).excuse = (Diverged,)
    await restart(virtual, returning("other"), *ALL)
    for n in (1, 2):  # they replay so slowly that node 3 is first
        virtual[n].target._driver.applier.run = lambda: None
    await asyncio.sleep(5)
    assert virtual.status(3).applied_index >= virtual.status(1).last_index
    await restart(virtual, Journal, *ALL)
    assert await virtual[3].read(items) == ["old"]


@in_virtual_time
async def test_a_failure_that_nobody_has_confirmed_need_not_be_repeated(virtual):
    await virtual.found(on_difference="ignore")  # a quarantine would excuse the replay too
    await restart(virtual, Renamed, 3)
    await virtual[3].submit("first")
    virtual[3].target._driver.comparison.receive = lambda *_: None
    await virtual[1].submit("old")
    await asyncio.sleep(1)
    await restart(virtual, Journal, 3)
    assert await virtual[3].read(items) == ["first", "old"]


@in_virtual_time
async def test_a_confirmed_failure_must_be_repeated(virtual):
    await virtual.found(machine=Renamed)
    with pytest.raises(CommandFailed):
        await virtual[1].submit("old")
    await asyncio.sleep(0.5)
    await restart_changed(virtual, Journal, *ALL)
    assert len(stopped(virtual)) >= 2


@pytest.mark.parametrize("rollback", [Journal, returning("a third result")])
@in_virtual_time
async def test_a_majority_may_roll_back_to_the_result_of_the_node_that_it_outvoted(
    virtual, rollback
):
    await outvote_third(virtual, returning("wrong"), snapshots=())
    await asyncio.sleep(0.5)
    await restart(virtual, returning("wrong"), 1, 2)  # they remember it across a restart
    await virtual[1].read(items)
    await restart_changed(virtual, rollback, 1, 2)
    assert (stopped(virtual) == [3]) == (rollback is Journal)
    if rollback is Journal:
        await restart(virtual, Journal, *ALL)
        assert await virtual[3].submit("b") == 2


def receipts(default, value):
    kind = make_dataclass("Receipt", [("value", int), ("copies", int, default)])
    return returning(kind(value, copies=1))


@pytest.mark.parametrize(("default", "value", "stops"), [(2, 0, False), (1, 5, True)])
@in_virtual_time
async def test_only_another_guess_excuses_the_first_result_of_a_class(
    virtual, default, value, stops
):
    await virtual.found(1, machine=receipts(1, 0))
    await virtual[1].submit("a")
    await restart_changed(virtual, receipts(default, value), 1)
    assert bool(stopped(virtual)) == stops


@in_virtual_time
async def test_a_stream_gets_no_sync_and_no_trip_to_the_thread_for_its_checksums(
    virtual, monkeypatch
):
    monkeypatch.setattr(recorder, "_MAX_CREDIT", 5)
    await virtual.found(1)
    writer = virtual[1].target._driver.writer
    syncs, trips = [], []
    sync, do = VirtualFiles.sync, writer.do
    monkeypatch.setattr(VirtualFiles, "sync", lambda *call: syncs.append(sync(*call)))
    writer.do = lambda *job: trips.append(do(*job))
    for command in [*range(199), "old"]:
        await virtual[1].submit(command)
    assert len(syncs) == 200
    assert 4 <= len(trips) <= 6
    await asyncio.sleep(0.11)
    await restart_changed(virtual, Renamed, 1)
    assert stopped(virtual) == [1]


@in_virtual_time
async def test_the_file_shrinks_with_the_log_and_keeps_the_rest(virtual, monkeypatch):
    monkeypatch.setattr(recorder, "_LEAST_TO_COMPACT", 500)
    await virtual.found(1)
    for command in range(30):
        await virtual[1].submit(command)
    names = virtual.node(1).computer.disk.names
    assert len(names[results.NAME].data) > 500
    await virtual[1].snapshot()
    await asyncio.sleep(0.2)
    await virtual[1].submit("old")
    assert len(names[results.NAME].data) < 200
    await restart_changed(virtual, Renamed, 1)
    assert stopped(virtual) == [1]
