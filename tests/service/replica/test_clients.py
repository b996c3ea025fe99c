"""Each command of a client outside the cluster is applied exactly once."""

import asyncio
from concurrent.futures import ThreadPoolExecutor
from contextlib import closing

import pytest
import trustme

from ionian import (
    BlockingClient,
    Client,
    CommandFailed,
    LongWork,
    NotApplied,
    OutcomeUnknown,
    Replica,
    ResultLost,
    Stopped,
    discover,
)
from ionian.impl.raft.messages import TimeoutNow
from ionian.service.replica.machine import clients, values
from ionian.service.replica.machine.entries import Batch
from ionian.service.replica.machine.sessions import Sessions
from ionian.service.replica.member.operations import client_port
from ionian.service.replica.network import frames
from ionian.service.replica.network.endpoints import Endpoints
from tests.service.replica.clusters import PATIENCE, Journal, items, with_cluster
from tests.service.replica.machine.test_declared_types import JOB, Job
from tests.service.replica.network.test_network import certified
from tests.service.replica.worlds import in_virtual_time


class Asked(Journal):
    replicated_types = (Job,)

    def query(self, position):
        return self.items[position:]


def lose_answers(patch, how_many=1):
    """The member applies the next commands, but its connection ends before their answers."""
    left, send = [how_many], client_port._ClientConnection._send

    def losing(guest, answer):
        if left[0]:
            left[0] -= 1
            guest._connection.close()
        send(guest, answer)

    patch.setattr(client_port._ClientConnection, "_send", losing)


@in_virtual_time
async def test_commands_reads_and_errors(virtual):
    await virtual.found(machine=Asked)
    client = virtual.client(types=[Job])
    waiting = client.wait_for(1)
    assert (await client.submit("a"), await client.submit(JOB)) == (1, 2)
    assert (await client.read(0), await waiting) == (["a", JOB], [JOB])
    with pytest.raises(CommandFailed, match="no such thing"):
        await client.submit("fail")
    with pytest.raises(ValueError, match="TypeError: slice indices"):
        await client.read("x")
    with pytest.raises(ValueError, match="apply_version is 1"):
        await client.submit("new", version=2)
    with pytest.raises(ResultLost, match="name its class in types="):
        await virtual.client().submit("all")
    with pytest.raises(NotApplied, match="the query has not become true"):
        await client.wait_for(9, timeout=1)
    with pytest.raises(NotApplied, match="its cluster is '', not 'other'"):
        await virtual.client(cluster="other").submit("never", timeout=2)
    await asyncio.sleep(1)
    assert [virtual.status(n).pending for n in (1, 2, 3)] == [0, 0, 0]
    assert await virtual[1].read(items) == ["a", JOB, "all"]


@pytest.mark.inside
@in_virtual_time
async def test_many_large_answers_arrive_at_the_pace_of_the_link(virtual, monkeypatch):
    monkeypatch.setattr(client_port, "MAX_BACKLOG", 300_000)
    await virtual.found(1, machine=Asked)
    client = virtual.client()
    await client.submit(bytes(100_000))
    virtual.network.rate = 2e6
    assert await virtual.timed(asyncio.gather(*(client.read(0) for _ in range(40)))) < 2.5


@pytest.mark.inside
@pytest.mark.parametrize("call", ["read", "wait_for"])
@in_virtual_time
async def test_answers_that_a_member_holds_back_count_as_unread(virtual, monkeypatch, call):
    class Large(Journal):
        def query(self, _):
            answers.append(bytes(100_000))
            return LongWork(lambda: answers[-1]) if call == "read" else answers[-1]

    answers = []
    monkeypatch.setattr(client_port, "MAX_BACKLOG", 250_000)
    await virtual.found(1, machine=Large)
    monkeypatch.setattr(virtual.node(1).replica._driver.comparison, "confirms", lambda _: False)
    ask = getattr(virtual.client(), call)
    calls = []
    for _ in range(10):
        calls.append(ask(0, timeout=3))
        await asyncio.sleep(0.1)
    assert virtual.status(1).pending == 3
    await asyncio.gather(*calls, return_exceptions=True)


@in_virtual_time
async def test_what_a_member_cannot_read_never_reaches_the_log(virtual):
    await virtual.found()
    with pytest.raises(ValueError, match="undeclared type"):
        await virtual.client(types=[Job]).submit(JOB)
    with pytest.raises(ValueError, match=r"Journal.query is missing"):
        await virtual.client().read(0)
    assert await virtual[2].submit(1) == 1


@pytest.mark.parametrize("fault", ["power", "pause", "cut", "disk"])
@pytest.mark.parametrize("victim", [1, 2])
@in_virtual_time
async def test_each_command_is_applied_once_across_a_failover(virtual, fault, victim):
    await virtual.found(machine=Asked, snapshot_bytes=2000)
    others = [n for n in (1, 2, 3) if n != victim]
    virtual.network.cut = {frozenset(("client-0", f"node-{n}")) for n in others}
    client = virtual.client()
    await client.submit("first")
    virtual.network.heal()
    calls = [client.submit(n) for n in range(300)]
    await asyncio.sleep(0.0035)
    if fault == "power":
        virtual.kill(victim, power=True)
    elif fault == "pause":
        virtual.world.loop.shut(virtual.node(victim).life.gate)
    elif fault == "cut":
        virtual.cut(victim)
    else:
        virtual.node(victim).computer.disk.hung = []
    assert await virtual.timed(asyncio.gather(*calls)) < 10
    virtual.network.heal()
    virtual.world.loop.open(virtual.node(victim).life.gate)
    await asyncio.sleep(3)
    applied = await client.read(1)
    assert sorted(applied) == list(range(300))
    assert [call.result() for call in calls] == [applied.index(n) + 2 for n in range(300)]


@pytest.mark.inside
@in_virtual_time
async def test_a_client_stays_where_all_members_are_slow(virtual):
    await virtual.found(machine=Asked)
    client = virtual.client()
    await client.submit("first")
    connection = client.target._link._connection
    virtual.network.rate = 1e5
    await client.submit(bytes(500_000))
    await client.read(1)
    assert client.target._link._connection is connection


@pytest.mark.inside
@in_virtual_time
async def test_a_repeated_command_gets_its_first_outcome(virtual, monkeypatch):
    await virtual.found(machine=Asked)
    client = virtual.client()
    await client.submit(bytes(5000))
    lose_answers(monkeypatch, 3)
    assert await client.submit("once") == 2
    for command, error in (("fail", CommandFailed), ("all", ResultLost)):
        lose_answers(monkeypatch)
        with pytest.raises(error):
            await client.submit(command)
    assert await client.read(1) == ["once", "all"]


@pytest.mark.inside
@in_virtual_time
async def test_sessions_outlive_a_restart_from_snapshots(virtual, monkeypatch):
    await virtual.found(1, machine=Asked)
    client = virtual.client()
    await client.submit("first")
    monkeypatch.setattr(client_port._ClientConnection, "_send", lambda *_: None)
    call = client.submit("once")
    await asyncio.sleep(0.1)
    await virtual[1].snapshot()
    virtual.kill(1)
    monkeypatch.undo()
    await virtual.start(1)
    assert (await call, await client.read(0)) == (2, ["first", "once"])


@pytest.mark.inside
@in_virtual_time
async def test_a_forgotten_session_doubles_no_command(virtual, monkeypatch):
    monkeypatch.setattr(clients, "MAX_RECORDS", 2)
    await virtual.found(machine=Asked)
    first, second = virtual.client(), virtual.client()
    assert [await client.submit(n) for n, client in enumerate((first, second, first))] == [1, 2, 3]
    lose_answers(monkeypatch)
    call = first.submit("in doubt")
    await virtual[1].wait_for(lambda journal: "in doubt" in journal.items)
    virtual.world.loop.shut(first._process.gate)
    await asyncio.sleep(0.1)
    await second.submit("evicts it")
    virtual.world.loop.open(first._process.gate)
    with pytest.raises(OutcomeUnknown, match="forgotten"):
        await call
    assert await first.read(3) == ["in doubt", "evicts it"]


@pytest.mark.inside
def test_the_memory_for_sessions_is_bounded(monkeypatch):
    monkeypatch.setattr(clients, "MAX_RECORDS", 100)
    sessions, sizes = Sessions(Journal(), 9, 9, None), []
    sessions.version_in_use = 1
    for number in range(1000):
        tickets = [
            clients.Ticket(0, 7, 0, 0, b"\xc0"),
            *(clients.Ticket(number + 1, 7, n, 0, b"\0") for n in range(3)),
        ]
        list(sessions.apply(Batch(1, 1, number, number, list(map(clients.encode, tickets)))))
        sessions.machine.items.clear()
        sessions.restore(snapshot := list(sessions.snapshot()))
        sizes.append(len(b"".join(snapshot)))
    assert sizes[-1] == sizes[500] < 500


@in_virtual_time
async def test_errors_say_whether_a_command_may_be_applied(virtual):
    await virtual.found(machine=Asked)
    client = virtual.client(1)
    await client.submit(1)
    virtual.kill(2, 3, power=True)
    with pytest.raises(OutcomeUnknown):
        await client.submit("perhaps", timeout=5)
    with pytest.raises(NotApplied, match="node-1:8000: node 1 has no leader"):
        await client.submit("never", timeout=5)
    waiting = client.submit("never")
    await asyncio.sleep(1)
    await client.close()
    for call in (waiting, client.read(0)):
        with pytest.raises(Stopped):
            await call
    await virtual.start(2, 3)
    assert "never" not in await virtual[1].read(items)


@with_cluster
async def test_a_client_needs_a_certificate_that_makes_no_member(cluster):
    of_members, of_clients = trustme.CA(), trustme.CA()
    member = certified(cluster.folder("member"), of_members, of_members)
    guest = certified(cluster.folder("client"), of_clients, of_clients)
    port = cluster.addresses[5]
    options = {
        "members": {1: cluster.addresses[1]},
        "machine": Asked,
        "tls": member,
        "clients": port,
    }
    below = of_members.create_child_ca()
    for wrong in (member, certified(cluster.folder("below"), below, below)):
        with pytest.raises(ValueError, match="a client could act as a member"):
            await cluster.start(1, client_tls=wrong, **options)
    await cluster.start(1, client_tls=guest, **options)
    async with Client([port], tls=guest, timeout=PATIENCE) as client:
        assert await client.submit("a") == 1
    for wrong in (None, certified(cluster.folder("untrusted"), trustme.CA(), of_clients)):
        async with Client([port], tls=wrong) as client:
            with pytest.raises(NotApplied):
                await client.submit("b", timeout=0.3)
    with pytest.raises(NotApplied):
        await discover(
            cluster.addresses[1], tls=certified(cluster.folder("posing"), of_clients, of_members)
        )
    assert await cluster.agreed() == ["a"]


@pytest.mark.inside
@with_cluster
async def test_the_port_for_clients_takes_nothing_but_calls(cluster):
    port = cluster.addresses[5]
    replica = await cluster.start(1, members=None, machine=Asked, clients=port)
    await replica.submit("first")

    async def answer_to(frame):
        with closing(await Endpoints(None, False).dial(port, PATIENCE)) as link:
            link.send(frames.Hello(""))
            await link.receive(frames.Hello, PATIENCE)
            link.send(frame)
            return (await link.receive(frames.Answer, PATIENCE)).outcome

    for frame in (
        replica._driver.admission.handshake(1),
        frames.Change(9, (2,), ()),
        frames.from_message(TimeoutNow(1, 2, 1)),
    ):
        with pytest.raises(ConnectionError):
            await answer_to(frame)
    for command in (b"", b"\xc1", b"\xd4\x09\0", b"\x91" * 100 + b"\0"):
        assert await answer_to(frames.Submit(1, 9, 1, 1, 0, 0, command, 1)) == "invalid"
    assert await answer_to(frames.Submit(1, 9, 1, 1, clients.WINDOW, 0, b"\0", 1)) == "invalid"
    assert await answer_to(frames.Submit(1, 9, 1, 1, 0, 0, values.encode("x"), 1)) == "expired"
    assert (await replica.read(items), replica.status().term) == (["first"], 1)


@pytest.mark.inside
@in_virtual_time
async def test_clients_and_their_calls_are_limited_and_dead_ones_are_dropped(virtual, monkeypatch):
    monkeypatch.setattr(client_port, "MAX_CLIENTS", 1)
    monkeypatch.setattr(client_port, "MAX_CALLS", 2)
    await virtual.found(1, machine=Asked)
    first, second = virtual.client(), virtual.client()
    waits = [first.wait_for(0) for _ in range(2)]
    await asyncio.sleep(1)
    with pytest.raises(NotApplied, match="2 calls of this client are pending"):
        await first.read(0, timeout=1.01)
    with pytest.raises(NotApplied, match="it has 1 clients"):
        await second.read(0, timeout=1)
    virtual.world.loop.shut(first._process.gate)
    assert 25 < await virtual.timed(second.read(0)) < 45
    assert virtual.status(1).pending == 0
    for wait in waits:
        wait.cancel()


@with_cluster
async def test_threads_share_a_blocking_client(cluster):
    await cluster.start(1, members=None, machine=Asked, clients=cluster.addresses[5])

    def work():
        with (
            BlockingClient([cluster.addresses[5]], timeout=PATIENCE) as client,
            ThreadPoolExecutor(4) as pool,
        ):
            assert sorted(pool.map(client.submit, range(20))) == list(range(1, 21))
            assert client.read(19) == client.wait_for(19)
        with pytest.raises(Stopped):
            client.submit(1)

    await asyncio.to_thread(work)


@pytest.mark.parametrize(
    ("make", "message"),
    [
        (lambda _: Client("127.0.0.1:1"), "addresses must be like"),
        (lambda _: Client([]), "addresses must be like"),
        (lambda _: Client(["node.invalid:1"]), "not on loopback; pass tls="),
        (
            lambda folder: Replica(Journal(), folder=folder, clients="node.invalid:1"),
            "pass client_tls=",
        ),
        (lambda folder: Replica(Journal(), folder=folder, clients=8000), "HOST:PORT"),
    ],
)
def test_wrong_arguments_are_refused(tmp_path, make, message):
    with pytest.raises((TypeError, ValueError), match=message):
        make(tmp_path)
