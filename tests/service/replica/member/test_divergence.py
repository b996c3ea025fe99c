"""A node whose `apply` does something else stops, and nothing of its state gets out."""

import asyncio
import re
from functools import partial

import pytest

from ionian import (
    CommandFailed,
    Diverged,
    NotApplied,
    OutcomeUnknown,
    ReplicaError,
    Stopped,
    salvage,
)
from ionian.impl.host.events import Tick
from ionian.service.replica.member.node.driver import Driver
from ionian.service.replica.member.offline.inspecting import inspect_folder
from ionian.service.replica.network.frames import Report
from tests.service.replica.clusters import ANY_REPLAY, Journal, items, until, with_cluster


class Raising(Journal):
    def apply(self, command):
        if command == "odd":
            raise ValueError("unknown command")
        return super().apply(command)


class Miscounting(Journal):
    """Only one result shows the bug. The later ones are right again."""

    def __init__(self, wrong=-1):
        super().__init__()
        self.wrong = wrong

    def apply(self, command):
        if command == "odd":
            self.items.append("wrong")
            return self.wrong
        return super().apply(command)


async def start_with(cluster, odd_machine, *, leader=1, **options):
    """Node 3 is the odd one."""
    await cluster.start(1, 2, **options)
    await cluster.start(3, machine=odd_machine, **options)
    await until(lambda: not any(replica.status().unreachable for replica in cluster.values()))
    while cluster[leader].status().role == "follower" and not cluster[leader].status().leader:
        cluster[leader]._driver._happen(Tick(leader))
    await cluster[leader].transfer_leadership(leader)
    for replica in cluster.values():
        await replica.submit("before")


async def stops(cluster, n, **options):
    return await cluster.failure(n, Diverged, **options)


class Muffler:
    """Holds back the reports from and to one node, as slow peers would."""

    def __init__(self, patch):
        self.node = None
        receive = Driver.receive

        def muffled(driver, peer, frame):
            if type(frame) is not Report or self.node not in (driver.id, peer):
                receive(driver, peer, frame)

        patch.setattr(Driver, "receive", muffled)


@pytest.mark.parametrize("leader", [1, 3])
@pytest.mark.parametrize("machine", [Raising, Miscounting])
@with_cluster
async def test_the_odd_node_stops_and_names_the_index(cluster, machine, leader):
    await start_with(cluster, machine, leader=leader)
    assert await cluster[1].submit("odd") == 4
    for number in range(20):
        await cluster[1].submit(number)
    odd = cluster[3]
    error = await stops(cluster, 3)
    assert (odd.status().role, odd.status().error) == ("stopped", error)
    assert f"node 3 differs from the majority at index {cluster.index_of(1, 'odd')} (" in error
    assert ("ValueError('unknown command')" in error) == (machine is Raising)
    assert await cluster.agreed() == [*3 * ["before"], "odd", *range(20)]


@with_cluster
async def test_an_odd_leader_gives_out_neither_its_exception_nor_what_follows(cluster):
    await start_with(cluster, Raising, leader=3)
    calls = [cluster[3].submit("odd"), cluster[3].submit("next")]
    outcomes = await asyncio.gather(*calls, return_exceptions=True)
    assert list(map(type, outcomes)) == [OutcomeUnknown, OutcomeUnknown]
    assert isinstance(outcomes[0].__cause__, Diverged)
    await stops(cluster, 3)
    assert (await cluster.agreed())[3:] == ["odd", "next"]


@with_cluster
async def test_an_exception_of_all_nodes_is_a_result(cluster):
    class Wordy(Journal):
        def apply(self, command):
            raise KeyError(f"{self!r} lacks it")

    await cluster.start(1, 2, 3, machine=Wordy)
    for replica in cluster.values():
        with pytest.raises(CommandFailed, match="lacks it"):
            await replica.submit(1)
    assert await cluster.agreed() == []


@pytest.mark.slow
@with_cluster
async def test_an_unconfirmed_state_gets_into_no_read_snapshot_or_backup(cluster, monkeypatch):
    muffler = Muffler(monkeypatch)
    await start_with(cluster, Miscounting, leader=3, snapshot_bytes=500, election_timeout=5)
    odd = cluster[3]
    file = cluster.root / "backup"
    muffler.node = 3
    await cluster[1].submit("odd")
    await until(lambda: "wrong" in odd._machine.items)
    index = odd.status().applied_index
    while cluster[1].status().snapshot_index < index + 30:
        await cluster[1].submit("more")
    with pytest.raises(NotApplied, match="waits for a majority to apply index"):
        await odd.read(items, timeout=0.5)
    for call in (odd.snapshot, partial(odd.backup, file), partial(odd.backup, file, stale=True)):
        with pytest.raises(NotApplied):
            await call(timeout=0.3)
    assert odd.status().snapshot_index < index
    assert not list(cluster.root.glob("backup*"))
    muffler.node = None
    await stops(cluster, 3)


@with_cluster
async def test_a_snapshot_replaces_what_an_odd_node_holds_back(cluster, monkeypatch):
    muffler = Muffler(monkeypatch)
    await cluster.start(1, members={1: cluster.addresses[1]})
    learner = await cluster.start(4, machine=Raising)
    await cluster[1].add_member(4, cluster.addresses[4], learner=True)
    muffler.node = 4
    submitting = asyncio.create_task(learner.submit("odd"))
    await until(lambda: learner._driver.commands.held)
    reading = asyncio.create_task(learner.read(items))
    await until(lambda: learner._driver.reads.held)
    cluster.drop(4, lambda _: True)
    await cluster[1].submit("missed")
    await cluster[1].snapshot()
    cluster.drop(4, lambda _: False)
    assert (await submitting, await reading) == (1, ["odd", "missed"])


@pytest.mark.slow
@with_cluster
async def test_the_odd_node_stops_again_until_its_code_is_fixed(cluster):
    cluster.options["accept_replay"] = ANY_REPLAY
    await start_with(cluster, Miscounting)
    await cluster[1].submit("odd")
    await stops(cluster, 3)
    again = f"node 3 differs from the majority at index {cluster.index_of(1, 'odd')} again"
    file = cluster.root / "backup"
    with pytest.raises(Diverged, match=rf"{again}.*keep this one.*delete \S+diverged,"):
        salvage(Miscounting(), cluster.folder(3), file)
    assert not file.exists()
    salvage(Journal(), cluster.folder(3), file, accept_replay=ANY_REPLAY)
    restored = await cluster.start(5, members=None, join=False, from_backup=file)
    assert (await restored.read(items))[3:] == ["odd"]
    await cluster.kill(5)

    # Not even a second odd node gives it a majority.
    await cluster.kill(1, 2)
    await cluster.start(2, machine=Miscounting)
    assert again in await stops(cluster, 3, machine=Miscounting)
    await cluster.kill(2)
    await cluster.start(1, 2, 3)
    await cluster[3].transfer_leadership(3)
    assert (await cluster.agreed())[3:] == ["odd"]


@pytest.mark.parametrize("one_by_one", [False, True])
@with_cluster
async def test_a_verdict_is_lifted_when_the_others_have_rolled_back(cluster, one_by_one):
    cluster.options["accept_replay"] = ANY_REPLAY
    await cluster.start(1, 2, machine=Miscounting)
    await cluster[1].submit("odd")
    await cluster.agreed()
    await stops(cluster, 3, machine=Journal)
    assert inspect_folder(cluster.folder(3)).diverged_at == cluster.index_of(1, "odd")
    await cluster.kill(1)
    if one_by_one:  # node 2 still speaks for the old majority
        await stops(cluster, 1, machine=Journal)
    await cluster.kill(2)
    await cluster.start(3, 1, 2)
    assert await cluster.agreed() == ["odd"]
    await cluster.kill(1, 2, 3)
    assert not list(cluster.root.glob("*/diverged"))


@with_cluster
async def test_a_node_takes_the_state_of_a_majority_that_cannot_roll_back(cluster):
    await cluster.start(1, 2, machine=Miscounting)
    await cluster[1].submit("odd")
    await cluster.agreed()
    await stops(cluster, 3, machine=Journal)
    assert "call snapshot() at the others" in await stops(cluster, 3, machine=Journal)
    await cluster[1].submit("any")
    for n in (1, 2):
        await cluster[n].snapshot()
    await cluster.start(3)
    assert await cluster.agreed() == ["wrong", "any"]
    assert inspect_folder(cluster.folder(3)).diverged_at is None


@with_cluster
async def test_a_replay_with_other_code_shows_even_after_all_have_restarted(cluster):
    await start_with(cluster, Journal)
    await cluster[3].submit("odd")
    await cluster[3].submit("later")
    for n in (1, 2):
        await cluster[n].snapshot()
    await cluster.kill(1, 2, 3)
    odd = await cluster.start(3, machine=Miscounting, accept_replay=ANY_REPLAY)
    first = asyncio.create_task(odd.submit("first of this life"))
    await cluster.start(1, 2)
    with pytest.raises((OutcomeUnknown, Stopped)):
        await first
    assert re.search(r"node 3 differs from .* at index \d+ or before", await stops(cluster, 3))


@with_cluster
async def test_two_nodes_with_other_code_do_not_outvote_what_was_acknowledged(cluster):
    cluster.options["accept_replay"] = ANY_REPLAY
    await start_with(cluster, Journal)
    await cluster[1].submit("odd")
    await cluster.agreed()
    await cluster.kill(2, 3)
    await asyncio.gather(*(stops(cluster, n, machine=Miscounting) for n in (2, 3)))
    await cluster.start(2)
    assert (await cluster.agreed())[3:] == ["odd"]


@pytest.mark.parametrize("size", [2, 3])
@with_cluster
async def test_all_stop_if_there_is_no_majority(cluster, size):
    cluster.options["accept_replay"] = ANY_REPLAY
    members = {n: cluster.addresses[n] for n in range(1, size + 1)}
    for n in members:
        await cluster.start(n, members=members, machine=partial(Miscounting, -n))
    await cluster.agreed()
    await until(lambda: not any(replica.status().unreachable for replica in cluster.values()))
    await asyncio.gather(cluster[1].submit("odd"), return_exceptions=True)
    index = cluster.index_of(1, "odd")
    for n in members:
        assert re.search(f"at index {index} .*cannot be in a majority", await stops(cluster, n))
        assert inspect_folder(cluster.folder(n)).diverged_at == index
    await cluster.start(*members, members=members)
    assert await cluster.agreed() == ["odd"]
    await until(lambda: not list(cluster.root.glob("*/diverged")))


@pytest.mark.slow
@with_cluster
async def test_two_that_differ_wait_for_the_third(cluster, caplog):
    await cluster.start(1)
    await cluster.start(3, machine=Miscounting)
    held = asyncio.create_task(cluster[1].submit("odd"))
    await until(lambda: all(replica.status().error for replica in cluster.values()))
    split = f"node 1 differs from node 3 at index {cluster.index_of(1, 'odd')}"
    assert split in cluster[1].status().error
    assert split in caplog.text
    for replica in cluster.values():
        for call in (replica.submit("held", timeout=0.3), replica.read(items, timeout=0.3)):
            with pytest.raises(ReplicaError, match="no majority decides"):
                await call
    assert not held.done()
    await cluster.start(2)
    await stops(cluster, 3)
    assert await held == 1


@with_cluster
async def test_the_first_result_of_a_new_member_waits_for_the_comparison(cluster, monkeypatch):
    muffler = Muffler(monkeypatch)
    muffler.node = 4
    first = await cluster.start(1, members={1: cluster.addresses[1]})
    await first.submit("odd")
    learner = await cluster.start(4, machine=Miscounting)
    await first.add_member(4, cluster.addresses[4], learner=True)
    call = asyncio.create_task(learner.submit("next"))
    await until(lambda: "next" in learner._machine.items)
    muffler.node = None
    with pytest.raises(OutcomeUnknown):
        await call
    await stops(cluster, 4)


@pytest.mark.parametrize("by_snapshot", [False, True])
@with_cluster
async def test_an_odd_new_member_stops_and_no_other(cluster, by_snapshot):
    first = await cluster.start(1, members={1: cluster.addresses[1]})
    await first.submit("before" if by_snapshot else "odd")
    if by_snapshot:
        await first.snapshot()
    await cluster.start(4, machine=Miscounting)
    await first.add_member(4, cluster.addresses[4], learner=True)
    await first.submit("odd")
    assert f"the majority at index {cluster.index_of(1, 'odd')} (" in await stops(cluster, 4)
    assert (await cluster.agreed())[1] == "odd"


@with_cluster
async def test_a_cluster_from_a_backup_compares(cluster):
    file = cluster.root / "backup"
    await cluster.start(1, members=None, folder=cluster.folder("old"))
    await cluster[1].submit("saved")
    await cluster[1].backup(file)
    await cluster.kill(1)
    await start_with(cluster, Miscounting, from_backup=file)
    await cluster[1].submit("odd")
    await stops(cluster, 3)


@with_cluster
async def test_a_survivor_without_a_majority_still_gives_a_stale_backup(cluster, monkeypatch):
    muffler = Muffler(monkeypatch)
    await start_with(cluster, Journal)
    muffler.node = 3
    await cluster[3].submit("unconfirmed")
    await cluster.kill(1, 2)
    await cluster[3].backup(cluster.root / "backup", stale=True)
    options = {"members": None, "join": False, "from_backup": cluster.root / "backup"}
    assert (await (await cluster.start(5, **options)).read(items))[3:] == ["unconfirmed"]
