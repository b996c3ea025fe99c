"""A node never replays a command under other code. It takes a snapshot instead."""

import asyncio
import json
import re
import runpy
from contextlib import suppress
from itertools import count

import pytest

from ionian import BlockingReplica, Diverged, NotApplied, ReplicaError, salvage
from ionian.cli.main import run
from ionian.objects import Dict, Objects
from ionian.service.replica.member.snapshots.transfers import Transfers
from ionian.service.replica.system.current import system
from tests.service.replica.clusters import PATIENCE, files_in, with_cluster
from tests.service.replica.member.test_audit import outvote_third, returning
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.worlds import in_virtual_time

ALL = (1, 2, 3)
WAYS_OUT = r"previous code.*accept_replay=\["


class Old:
    def __init__(self):
        self.rows = set()

    def apply(self, command):
        self.rows.add(command[1])

    def snapshot(self):
        return self.rows

    def restore(self, rows):
        self.rows = rows


class New(Old):
    """It silently drops the command "put", and still knows "set"."""

    def apply(self, command):
        if command[0] == "set":
            self.rows.add(command[1])


def rows(machine):
    return machine.rows


def accepted_in(text):
    return json.loads(re.findall(r"accept_replay=(\[.*?\])", str(text))[0])


class Load:
    """Two writers at random nodes, and a client."""

    def __init__(self, virtual, seed):
        self.virtual = virtual
        self.verb = "put"
        self.acknowledged = set()
        self.numbers = count()
        self.random = virtual.world.random
        self.random.seed(seed)
        self.tasks = asyncio.gather(*map(self.write, (None, None, virtual.client())))

    async def write(self, client):
        while True:
            if running := self.virtual.nodes.running():
                target = client or self.virtual[self.random.choice(running).id]
                number = next(self.numbers)
                with suppress(ReplicaError):
                    await target.submit((self.verb, number), timeout=2)
                    self.acknowledged.add(number)
            await asyncio.sleep(self.random.expovariate(40))

    async def end(self):
        self.tasks.cancel()
        await asyncio.gather(self.tasks, return_exceptions=True)

    async def check(self):
        assert self.acknowledged
        for node in self.virtual.nodes.members:
            assert self.acknowledged <= await self.virtual[node.id].read(rows, timeout=10)


@pytest.mark.parametrize(("how", "seed"), [("kill", 0), ("power", 1), ("close", 2)])
@in_virtual_time
async def test_a_rolling_upgrade_under_load_loses_nothing(virtual, how, seed):
    await virtual.found(machine=Old)
    load = Load(virtual, seed)
    await asyncio.sleep(0.3)
    load.verb = "set"
    await asyncio.sleep(0.2)
    for n in load.random.sample(ALL, 3):
        if how == "close":
            await virtual.nodes.close(virtual.node(n))
        virtual.kill(n, power=how == "power")
        await restart(virtual, New, n)
        await virtual[n].read(rows, timeout=8)
    await load.end()
    await load.check()
    assert (await virtual[1].compare_states()).answer == "equal"


@pytest.mark.parametrize(
    "seed", [0, *(pytest.param(seed, marks=pytest.mark.long) for seed in range(1, 12))]
)
@pytest.mark.parametrize(("size", "gap"), [(1, 0), (3, 0), (3, 0.05), (3, None)])
@in_virtual_time
async def test_nodes_that_all_close_under_load_start_with_other_code(virtual, size, gap, seed):
    await virtual.found(size, Old)
    load = Load(virtual, seed)
    await asyncio.sleep(0.5)
    closing = []
    for node in load.random.sample(virtual.nodes.members, size):
        closing.append(asyncio.ensure_future(virtual.nodes.close(node)))
        await (closing[-1] if gap is None else asyncio.sleep(gap))
    await asyncio.gather(*closing)
    await load.end()
    await restart(virtual, New, *range(1, size + 1))
    await load.check()


@pytest.mark.parametrize("size", [1, 3])
@in_virtual_time
async def test_nodes_that_are_killed_while_idle_start_with_other_code(virtual, size):
    await virtual.found(size, Old)
    await virtual[1].submit(("put", 1))
    await asyncio.sleep(2)
    await restart(virtual, New, *range(1, size + 1))
    assert await virtual[size].read(rows) == {1}


@in_virtual_time
async def test_idle_snapshots_take_a_small_share_of_the_time(virtual):
    await virtual.found(1, Old)
    virtual.node(1).computer.disk_seconds = 0.1
    snapshots = set()
    for number in range(30):
        await virtual[1].submit(("put", number))
        await asyncio.sleep(1.5)
        snapshots.add(virtual.status(1).snapshot_index)
    assert 2 <= len(snapshots - {0}) <= 5


@in_virtual_time
async def test_an_object_of_ionian_takes_no_idle_snapshot(virtual):
    await virtual.found(1, Objects)
    await virtual[1].run(lambda home: Dict(home, "names").set("a", 1))
    await asyncio.sleep(3)
    assert virtual.status(1).snapshot_index == 0


@in_virtual_time
async def test_a_majority_that_a_peer_contests_keeps_its_log(virtual):
    await outvote_third(virtual, returning("wrong"), snapshots=())
    await asyncio.sleep(3)
    replica = virtual.node(2).replica
    await virtual.nodes.close(virtual.node(2))
    assert replica.status().snapshot_index == virtual.status(1).snapshot_index == 0


@pytest.mark.parametrize("way_out", ["previous code", "accept_replay"])
@pytest.mark.parametrize("pre_vote", [True, False])
@in_virtual_time
async def test_without_a_snapshot_all_wait_and_name_both_ways_out(virtual, way_out, pre_vote):
    """Node 3 has missed the command, so it does not wait. It must not get it as an entry."""
    await virtual.found(machine=Old, raft_options={"pre_vote": pre_vote})
    virtual.kill(3)
    await virtual[1].submit(("put", 1))
    await restart(virtual, New, *ALL)
    calls = [virtual[n].read(rows, timeout=6) for n in ALL]
    calls.append(virtual[1].read(rows, timeout=6, stale=True))
    calls += [each.submit(("set", 2), timeout=6) for each in (virtual[1], virtual.client(1, 2))]
    for error in await asyncio.gather(*calls, return_exceptions=True):
        assert isinstance(error, NotApplied)
        assert re.search(f"code has changed.*{WAYS_OUT}", str(error))
    accepted = accepted_in(virtual.status(1).error)
    if way_out == "previous code":
        await restart(virtual, Old, *ALL)
        assert await virtual[3].read(rows) == {1}
    else:
        virtual.nodes._options["accept_replay"] = accepted
        await restart(virtual, New, *ALL)
        assert await virtual[2].read(rows) == set()


async def upgrade_node_3(virtual, size=3):
    await virtual.found(size, Old)
    await virtual[3].submit(("put", 1))
    await restart(virtual, New, 3)


@in_virtual_time
async def test_one_peer_with_a_good_state_is_enough(virtual):
    await upgrade_node_3(virtual)
    virtual.kill(2)
    assert await virtual[3].read(rows, timeout=5) == {1}


@in_virtual_time
async def test_another_peer_is_asked_if_the_leaders_snapshot_fails(virtual):
    await upgrade_node_3(virtual)
    failures = []
    virtual.node(1).store.snapshot = lambda: failures.append(None) or 1 / 0
    assert await virtual[3].read(rows, timeout=8) == {1}
    assert 1 <= len(failures) <= 4


def slow_down_transfers(monkeypatch, seconds):
    """Returns the list of the transfers that have begun."""
    begun = []
    store = Transfers._store

    async def slowly(self, *arguments):
        begun.append(self)
        await asyncio.sleep(seconds)
        await store(self, *arguments)

    monkeypatch.setattr(Transfers, "_store", slowly)
    return begun


@in_virtual_time
async def test_a_long_transfer_is_not_repeated_while_the_leader_compacts(virtual, monkeypatch):
    begun = slow_down_transfers(monkeypatch, 4)
    await upgrade_node_3(virtual)
    large = [("set", str(number) * (1 << 20)) for number in range(3)]
    for command in large:
        await asyncio.sleep(1)
        await virtual[1].submit(command)
    assert "waits for the snapshot" in virtual.status(3).error
    assert await virtual[3].read(lambda machine: len(machine.rows)) == 4
    assert len(begun) == 1


@pytest.mark.parametrize("victim", [1, 3])
@in_virtual_time
async def test_either_side_may_be_killed_during_the_transfer(virtual, monkeypatch, victim):
    begun = slow_down_transfers(monkeypatch, 1)
    await upgrade_node_3(virtual)
    while not begun:
        await asyncio.sleep(0.1)
    virtual.kill(victim, power=True)
    if victim == 3:
        await virtual.start(3)
    assert await virtual[3].read(rows) == {1}


@in_virtual_time
async def test_the_members_may_change_during_the_wait(virtual, monkeypatch):
    slow_down_transfers(monkeypatch, 4)
    await upgrade_node_3(virtual, size=4)
    await virtual[1].remove_member(4)
    await virtual[1].submit(("set", 2))
    assert virtual.status(3).voters == ALL
    assert "waits for the snapshot" in virtual.status(3).error
    with pytest.raises(NotApplied, match="would stop the cluster"):
        await virtual[1].remove_member(2, timeout=1)
    assert await virtual[3].read(rows) == {1, 2}
    await restart(virtual, New, 3)
    assert virtual.status(3).voters == ALL
    assert await virtual[3].read(rows) == {1, 2}


@in_virtual_time
async def test_a_waiting_node_that_never_gets_a_snapshot_can_be_removed(virtual, monkeypatch):
    monkeypatch.setattr(Transfers, "give", lambda *_: None)
    await upgrade_node_3(virtual)
    await virtual[1].remove_member(3)
    await asyncio.sleep(5)
    assert virtual.status(3).may_stop


@in_virtual_time
async def test_a_command_that_was_never_committed_ends_no_service(virtual):
    await virtual.found(machine=Old)
    virtual.cut(1)
    with pytest.raises(ReplicaError):
        await virtual[1].submit(("put", 1), timeout=0.3)
    await restart(virtual, New, 1)
    await virtual[2].read(rows)
    virtual.network.heal()
    assert await virtual[1].read(rows) == set()


def use(folder, machine, **options):
    with BlockingReplica(machine(), folder=folder, timeout=PATIENCE, **options) as replica:
        return replica.read(rows)


async def kill_after_a_command(cluster):
    node = await cluster.start(1, machine=Old, members=None, election_timeout=60)
    await node.submit(("put", 1))
    await cluster.kill(1)
    return cluster.folder(1)


@with_cluster
async def test_a_lone_node_refuses_until_the_previous_code_has_closed(cluster, capsys):
    folder = await kill_after_a_command(cluster)
    with pytest.raises(Diverged, match=WAYS_OUT) as error:
        use(folder, New, accept_replay=["1-00000000"])
    assert run(["inspect", str(folder)]) == 1
    assert accepted_in(capsys.readouterr().out) == accepted_in(error.value)
    assert use(folder, Old) == {1}
    assert run(["inspect", str(folder)]) == 0
    assert use(folder, New) == {1}


STARTED = 0


class WithUptime(Old):
    def apply(self, command):
        self.rows.add(command[1])
        return STARTED


@with_cluster
async def test_a_global_that_differs_at_each_start_is_no_change(cluster, monkeypatch):
    node = await cluster.start(1, machine=WithUptime, members=None, election_timeout=60)
    await node.submit(("put", 1))
    await cluster.kill(1)
    monkeypatch.setitem(globals(), "STARTED", 1)
    assert use(cluster.folder(1), WithUptime) == {1}


ONE_FILE = """
ID = %d
OPTIONS = dict(%s)
class Rows:
    def __init__(self): self.rows = set()
    def apply(self, number): self.rows.add(number + %d)
    def snapshot(self): return self.rows
    def restore(self, rows): self.rows = rows
"""


@in_virtual_time
async def test_one_pasted_list_fits_all_nodes_although_their_files_differ(virtual, tmp_path):
    def machine(added, pasted=""):
        node = int(system().computer.name[-1])
        file = tmp_path / f"node{node}.py"
        file.write_text(ONE_FILE % (node, pasted, added), encoding="utf-8")
        return runpy.run_path(str(file), run_name="node")["Rows"]()

    await virtual.found(machine=lambda: machine(0))
    await virtual[1].submit(1)
    await asyncio.sleep(0.1)
    await restart(virtual, lambda: machine(10), *ALL)
    await asyncio.sleep(1)
    accepted = virtual.nodes._options["accept_replay"] = accepted_in(virtual.status(2).error)
    assert len(accepted) == 3
    await restart(virtual, lambda: machine(20, f"accept_replay={accepted}"), *ALL)
    assert all("code has changed" in virtual.status(n).error for n in ALL)
    await restart(virtual, lambda: machine(10, f"accept_replay={accepted}"), *ALL)
    assert not any(virtual.status(n).error for n in ALL)
    assert await virtual[3].read(rows) == {11}


@pytest.mark.slow
@in_virtual_time
async def test_a_value_that_was_left_in_place_accepts_no_further_edit(virtual, tmp_path):
    async def run_with(row, comment=""):
        file = tmp_path / "node.py"
        source = (ONE_FILE % (1, "", 0)).replace("number + 0", row) + comment
        file.write_text(source, encoding="utf-8")
        kind = runpy.run_path(str(file), run_name="node")["Rows"]
        await (restart(virtual, kind, *ALL) if comment else virtual.found(machine=kind))

    await run_with("(number + 1) * 2")
    await virtual[1].submit(1)
    await asyncio.sleep(0.1)
    await run_with("(number + 1) * 2", "# a comment")
    virtual.nodes._options["accept_replay"] = accepted_in(virtual.status(1).error)
    await run_with("(number + 1) * 2", "# a comment")
    await virtual[1].submit(2)
    await asyncio.sleep(0.1)
    await run_with("number + 1 * 2", "# a comment")
    assert all("code has changed" in virtual.status(n).error for n in ALL)


@in_virtual_time
async def test_the_way_back_to_an_object_of_ionian_needs_no_older_release(virtual):
    class Own(Objects):
        pass

    await virtual.found(machine=Objects)
    await virtual[1].run(lambda home: Dict(home, "names").set("a", 1))
    await restart(virtual, Own, 1)
    assert "start all with the previous code, and close" in virtual.status(1).error


class WithFee(Old):
    def __init__(self, fee=1):
        super().__init__()
        self.fee = fee

    def apply(self, amount):
        self.rows.add(amount - self.fee)


@in_virtual_time
async def test_a_node_that_replays_with_another_argument_is_quarantined(virtual):
    await virtual.found(machine=WithFee)
    await virtual[3].submit(100)
    await restart(virtual, lambda: WithFee(30), 3)
    await asyncio.sleep(10)
    assert [virtual.status(n).quarantined for n in ALL] == [False, False, True]
    with pytest.raises(NotApplied):
        await virtual[3].read(rows, timeout=1)
    assert await virtual[1].read(rows) == {99}


@with_cluster
async def test_salvage_makes_no_backup_with_other_code_unasked(cluster):
    folder = await kill_after_a_command(cluster)
    backup = cluster.root / "backup"
    before = files_in(folder)
    with pytest.raises(Diverged, match=WAYS_OUT) as error:
        salvage(New(), folder, backup)
    assert not backup.exists()
    accepted = accepted_in(error.value)
    salvage(New(), folder, backup, accept_replay=accepted)
    assert use(cluster.root / "new", New, from_backup=backup) == set()
    salvage(Old(), folder, backup)
    assert use(cluster.root / "old", New, from_backup=backup) == {1}
    assert files_in(folder) == before
    assert use(folder, New, accept_replay=accepted) == set()


@with_cluster
async def test_a_skipped_command_is_no_replay(cluster):
    node = await cluster.start(1, machine=Old, members=None)
    await node.submit(("put", 1))
    await node.snapshot()
    node._machine.apply = lambda _: [None] * (1 << 60)  # MemoryError
    with pytest.raises(ReplicaError):
        await node.submit(("put", 2))
    await cluster.pop(1).close()
    skip = re.findall(r'skip=\["(.*?)"\]', node.status().error)
    with pytest.raises(Diverged):
        use(cluster.folder(1), New)
    assert use(cluster.folder(1), New, skip=skip) == {1}
