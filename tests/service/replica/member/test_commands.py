"""Commands are applied once and in order, and each error says truly what has happened."""

import asyncio
import threading
from concurrent.futures import ThreadPoolExecutor
from random import Random

import pytest

from ionian import (
    BlockingReplica,
    CommandFailed,
    NotApplied,
    OutcomeUnknown,
    Overloaded,
    Replica,
    ResultLost,
    Stopped,
)
from ionian.impl.raft.messages import AppendEntries, Proposal, ReadRequest
from ionian.service.replica.machine import values
from ionian.service.replica.machine.entries import Batch
from ionian.service.replica.machine.sessions import Sessions
from tests.service.replica.clusters import PATIENCE, Journal, items, until, with_cluster


@with_cluster
async def test_every_node_serves_and_all_survives_a_restart(cluster):
    await cluster.start(1, 2, 3)
    for n in (1, 2, 3):
        assert await cluster[n].submit((n, {n})) == n
        assert len(await cluster[n % 3 + 1].read(items)) == n
    await cluster.kill(1, 2, 3)
    await cluster.start(2, 3)
    assert await cluster[2].submit("again") == 4
    assert await cluster.agreed() == [(1, {1}), (2, {2}), (3, {3}), "again"]


@pytest.mark.slow
@with_cluster
async def test_once_and_in_order_across_lost_and_doubled_proposals_and_new_leaders(cluster):
    random = Random(1)

    def meddle(message):
        if type(message) is Proposal:
            message.commands *= 2
            return random.random() < 0.05

    await cluster.start(1, 2, 3, 4, snapshot_bytes=2000)
    await cluster[1].add_member(4, cluster.addresses[4], learner=True)
    calls = []
    for _ in range(3):
        leader = await cluster.leader()
        cluster.drop(leader, meddle)
        for _ in range(40):
            calls.append(asyncio.create_task(cluster[4].submit(len(calls))))
            await asyncio.sleep(0.001)
        await cluster.kill(leader)
        await cluster.start(leader)
    assert await asyncio.gather(*calls) == list(range(1, 121))
    assert await cluster.agreed() == list(range(120))


def test_sessions_refuse_repeats_gaps_and_earlier_lives_in_bounded_memory():
    sessions = Sessions(Journal(), 9, 9, None)
    batches = [
        (1, 1, 0),
        (1, 0, 0),
        (1, 0, 0),
        (1, 2, 2),
        (1, 1, 0),
        (2, 0, 0),
        (1, 1, 0),
        (2, 1, 0),
    ]
    for incarnation, number, oldest in batches:
        list(
            sessions.apply(
                Batch(1, incarnation, number, oldest, [values.encode((incarnation, number))])
            )
        )
        sessions.restore(list(sessions.snapshot()))
    assert sessions.machine.items == [(1, 0), (1, 2), (2, 0), (2, 1)]
    for number in range(1000):
        list(sessions.apply(Batch(1, 3 + number // 100, number, number, [b"\0"])))
    sessions.machine.items.clear()
    assert len(b"".join(sessions.snapshot())) < 30


async def leader_and_deaf_learner(cluster, **options):
    """Node 4 hears the leader, but gets no entries."""
    await cluster.start(1, members={1: cluster.addresses[1]}, **options)
    await cluster.start(4)
    await cluster[1].add_member(4, cluster.addresses[4], learner=True)
    await cluster[4].read(items)

    def strip(message):
        if type(message) is AppendEntries:
            message.entries.terms = message.entries.commands = []

    cluster.drop(4, strip)


@with_cluster
async def test_a_lost_proposal_and_a_lost_read_are_repeated(cluster):
    await leader_and_deaf_learner(cluster)
    cluster.drop(4, lambda _: False)
    to_lose = {Proposal: True, ReadRequest: True}
    cluster.drop(1, lambda message: to_lose.pop(type(message), False))
    first = asyncio.create_task(cluster[4].submit("first"))
    await until(lambda: Proposal not in to_lose)
    assert (await cluster[4].submit("second"), await first) == (2, 1)
    assert await cluster[4].read(items) == ["first", "second"]
    assert not to_lose


@with_cluster
async def test_a_leader_that_is_cut_off_neither_reads_nor_acknowledges(cluster):
    await cluster.start(1, 2, 3)
    await cluster[1].submit("before")
    old = await cluster.leader()
    for n in cluster:
        cluster.drop(n, lambda message: old in (message.sender, message.receiver))
    calls = [
        asyncio.create_task(call)
        for call in (cluster[old].submit("waits"), cluster[old].read(items))
    ]
    assert await cluster[old % 3 + 1].submit("overtakes") == 2
    assert not any(call.done() for call in calls)
    for n in cluster:
        cluster.drop(n, lambda _: False)
    assert await calls[0] == 3
    assert "overtakes" in await calls[1]


@with_cluster
async def test_results_reach_a_node_that_catches_up_by_a_snapshot(cluster):
    await leader_and_deaf_learner(cluster, snapshot_bytes=1)
    calls = asyncio.gather(
        *map(cluster[4].submit, ["all", "fail", "x" * 5000, "all"]), return_exceptions=True
    )
    while "all" not in await cluster[1].read(items):
        pass
    while not calls.done():
        await cluster[1].submit("y" * 5000)
    small, failed, number, large = await calls
    assert (small, type(failed), number, type(large)) == (["all"], CommandFailed, 2, ResultLost)
    assert (await cluster[1].read(items)).count("all") == 2


@with_cluster
async def test_a_proposed_command_has_an_unknown_outcome_and_a_node_that_is_behind_does_not_read(
    cluster,
):
    await leader_and_deaf_learner(cluster)
    with pytest.raises(OutcomeUnknown, match="may or may not"):
        await cluster[4].submit("late", timeout=0.2)
    while not await cluster[1].read(items):
        pass
    with pytest.raises(NotApplied):
        await cluster[4].read(items, timeout=0.1)
    assert await cluster[4].read(items, stale=True) == []
    cluster.drop(4, lambda _: False)
    assert await cluster[4].submit("next") == 2


@with_cluster
async def test_without_a_leader_calls_wait_and_those_that_end_are_never_applied(cluster):
    replica = await cluster.start(1, max_pending=2)
    with pytest.raises(NotApplied, match="has no leader, and cannot reach node 2"):
        await replica.submit("timed out", timeout=0.05)
    cancelled, patient = [asyncio.create_task(replica.submit(c)) for c in ("cancelled", "patient")]
    await until(lambda: replica.status().pending == 2)
    with pytest.raises(Overloaded):
        await replica.submit("too many")
    cancelled.cancel()
    await cluster.start(2)
    assert await patient == 1
    assert await cluster.agreed() == ["patient"]


@with_cluster
async def test_closing_ends_the_calls_that_wait(cluster):
    replica = await cluster.start(1)
    calls = asyncio.gather(replica.submit(1), replica.read(items), return_exceptions=True)
    await until(lambda: replica.status().pending == 2)
    await replica.close()
    assert list(map(type, await calls)) == [Stopped, Stopped]
    assert replica.status().role == "stopped"


@with_cluster
async def test_errors_of_apply_queries_and_values_reach_only_their_caller(cluster):
    replica = await cluster.start(1, members=None)
    with pytest.raises(CommandFailed, match="KeyError") as failure:
        await replica.submit("fail")
    assert isinstance(failure.value.__cause__, KeyError)
    with pytest.raises(IndexError):
        await replica.read(lambda journal: journal.items[0])
    with pytest.raises(TypeError, match="type object"):
        await replica.submit([object()])
    with pytest.raises(ValueError, match="limit"):
        await replica.submit(bytes(4 << 20))
    with pytest.raises(ValueError, match="more than the limit"):  # found before it is encoded
        await replica.submit([bytes(1 << 20)] * 5)
    assert await asyncio.gather(replica.submit("all"), replica.submit(None)) == [["all"], 2]
    await cluster.kill(1)
    await cluster.start(1, members=None)
    assert await cluster.agreed() == ["all", None]


@with_cluster
async def test_a_lack_of_memory_stops_the_node(cluster):
    class Hungry(Journal):
        def apply(self, command):
            raise MemoryError

    replica = await cluster.start(1, members=None, machine=Hungry)
    with pytest.raises(OutcomeUnknown):
        await replica.submit(1)
    with pytest.raises(MemoryError):
        await cluster.pop(1).wait_stopped()


@with_cluster
async def test_a_flood_is_batched_and_the_log_is_compacted(cluster):
    await cluster.start(1, 2, 3, snapshot_bytes=50_000)
    results = await asyncio.gather(*(cluster[n % 2 + 1].submit(n) for n in range(10_000)))
    assert sorted(results) == list(range(1, 10_001))
    assert cluster[1].status().last_index < 500
    await until(lambda: all(replica.status().snapshot_index for replica in cluster.values()))


@with_cluster
async def test_raft_continues_during_a_snapshot_and_after_one_that_fails(cluster, caplog):
    began, may_end = threading.Event(), threading.Event()

    class Slow(Journal):
        def snapshot(self):
            if self.items != [1]:
                return self.items
            began.set()
            may_end.wait(PATIENCE)
            return object()

    replica = await cluster.start(1, members=None, machine=Slow, snapshot_bytes=1)
    await replica.submit(1)
    await until(began.is_set)
    second = asyncio.create_task(replica.submit(2))
    await until(lambda: replica.status().commit_index >= 3)
    assert replica.status().applied_index == 2
    may_end.set()
    assert await second == 2
    await until(lambda: replica.status().snapshot_index)
    assert "snapshot() failed" in caplog.text


@pytest.mark.needs("replicas")
def test_threads_share_a_blocking_replica(tmp_path):
    with (
        BlockingReplica(Journal(), folder=tmp_path, timeout=PATIENCE) as replica,
        ThreadPoolExecutor(8) as pool,
    ):
        assert sorted(pool.map(replica.submit, range(80))) == list(range(1, 81))
        assert replica.read(lambda _: replica.status().role) == "leader"
        with pytest.raises(RuntimeError, match="wait for itself"):
            replica.read(lambda _: replica.submit(1))
    replica.wait_stopped()
    assert replica.status().role == "stopped"
    with pytest.raises(Stopped):
        replica.submit(1)
    assert {name for name in vars(Replica) if name[0] != "_"} <= set(vars(BlockingReplica))


@pytest.mark.parametrize(
    ("arguments", "message"),
    [
        ({"machine": Journal}, r"write Journal\(\)"),
        ({"machine": []}, "list.apply is missing"),
        ({"id": "1"}, "id must be a positive integer"),
        ({"id": 2, "members": {1: "127.0.0.1:1"}}, "not among the members"),
        ({"members": ["127.0.0.1:1"]}, "members must be like"),
        ({"members": {1: "127.0.0.1"}}, "HOST:PORT"),
        ({"members": {1: "127.0.0.1:1", 2: "127.0.0.1:1"}}, "same address"),
        ({"members": {1: "node.invalid:1"}}, "not on loopback; pass tls="),
        ({"insecure": "no"}, "must be a bool"),
        ({"timeout": float("nan")}, "positive number of seconds"),
        ({"election_timout": 1}, "use election_timeout"),
        ({"join": True}, "needs a running node"),
    ],
)
def test_wrong_arguments_are_refused_before_anything_is_opened(tmp_path, arguments, message):
    with pytest.raises((TypeError, ValueError), match=message):
        Replica(**{"machine": Journal(), "folder": tmp_path / "data"} | arguments)
    assert not (tmp_path / "data").exists()
