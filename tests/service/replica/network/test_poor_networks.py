"""A slow link makes things slow, and no more. Peers are alive by their answers."""

import asyncio

import pytest

from ionian import NotApplied, OutcomeUnknown
from ionian.service.replica.network import connection
from ionian.service.replica.testing.virtual.network import VirtualSockets
from tests.service.replica.clusters import Journal, items
from tests.service.replica.worlds import in_virtual_time

RATE = 200_000
SIZE = 3 * RATE
"""A frame that takes three election timeouts."""


class Counting(Journal):
    """Its snapshots stay small."""

    def apply(self, command):
        return super().apply(len(command) if isinstance(command, bytes) else command)


@pytest.mark.parametrize(
    ("caller", "down", "transfers", "copies"),
    [(1, (), 1, 2), (2, (), 2, 3), (1, (3,), 1, 1), (2, (3,), 2, 2)],
)
@in_virtual_time
async def test_a_large_command_travels_once_and_causes_no_election(
    virtual, caller, down, transfers, copies
):
    await virtual.found(machine=Counting)
    virtual.kill(*down)
    term, virtual.network.rate, virtual.network.carried = virtual.status(1).term, RATE, 0
    assert await virtual.timed(virtual[caller].submit(bytes(SIZE))) < 1.1 * transfers * SIZE / RATE
    await asyncio.sleep(5)
    assert virtual.network.carried < 1.1 * copies * SIZE
    assert (virtual.status(1).term, virtual.status(1).role) == (term, "leader")
    assert set(virtual.status(1).unreachable) == set(down)


@in_virtual_time
async def test_a_new_leader_does_not_get_again_what_it_has(virtual):
    await virtual.found(machine=Counting)
    virtual.node(2).replica._driver.applier._lent = True  # as during a slow apply
    call = virtual[2].submit(bytes(SIZE))
    await asyncio.sleep(1)
    virtual.network.carried = 0
    await asyncio.sleep(10)
    virtual.kill(1)
    await asyncio.sleep(10)
    assert virtual.network.carried < SIZE / 10
    virtual.node(2).replica._driver.applier._lent = False
    assert await call == 1


@pytest.mark.parametrize("by_snapshot", [False, True])
@in_virtual_time
async def test_a_node_catches_up_over_a_slow_link(virtual, by_snapshot):
    await virtual.found(snapshot_bytes=10**9)
    virtual.kill(3)
    for _ in range(3):
        await virtual[1].submit(bytes(500_000))
    if by_snapshot:
        await virtual[1].snapshot()
    virtual.network.rate, virtual.network.carried = 50_000, 0
    await virtual.start(3)
    assert await virtual.timed(virtual[3].read(lambda _: None)) < 1.1 * 30
    assert virtual.network.carried < 1.1 * 1_500_000


@in_virtual_time
async def test_small_whole_frames_are_signs_of_life_too(virtual, monkeypatch):
    """TLS never shows a part of a small frame."""
    monkeypatch.setattr(connection.Connection, "was_amid_frame", lambda _: False)
    await virtual.found(machine=Counting)
    virtual.kill(3)
    term, virtual.network.rate, calls = virtual.status(1).term, 50_000, []
    for _ in range(100):
        calls.append(virtual[2].submit(bytes(2000)))
        await asyncio.sleep(0.002)
    while not calls[-1].done():
        assert (virtual.status(1).role, set(virtual.status(1).unreachable)) == ("leader", {3})
        await asyncio.sleep(0.1)
    assert virtual.status(1).term == term


@in_virtual_time
async def test_a_full_queue_wastes_little_of_a_slow_link(virtual, monkeypatch):
    monkeypatch.setattr(connection, "MAX_QUEUE", 300_000)
    await virtual.found(machine=Counting, snapshot_bytes=10**9)
    virtual.kill(3)
    virtual.network.rate, virtual.network.carried = RATE, 0
    term = virtual.status(1).term
    calls = []
    for _ in range(20):
        calls.append(virtual[1].submit(bytes(100_000)))
        await asyncio.sleep(0.01)
    await asyncio.gather(*calls)
    assert virtual.network.carried < 1.3 * 2_000_000
    assert virtual.status(1).term == term


@in_virtual_time
async def test_silent_connections_are_shown_and_replaced(virtual):
    await virtual.found()
    virtual.network.silence()
    await asyncio.sleep(2.5)
    assert virtual.status(1).unreachable == dict.fromkeys((2, 3), "it does not answer pings")
    assert min(virtual.status(1).answer_age.values()) >= 2.5
    assert await virtual.timed(virtual[2].submit(1)) < 4
    assert max(virtual.status(2).answer_age.values()) < 0.3


@in_virtual_time
async def test_a_connection_to_an_earlier_life_is_replaced_at_once(virtual):
    await virtual.found()
    virtual.kill(3, power=True)
    await virtual.start(3)
    assert await virtual.timed(virtual[3].submit(1)) < 0.5


@in_virtual_time
async def test_a_disk_that_hangs_is_shown_at_every_node(virtual):
    await virtual.found()
    virtual.node(2).computer.disk.hung = []
    await virtual[1].submit(1)
    await asyncio.sleep(3)
    assert "its disk does not finish a write" in virtual.status(2).error
    assert virtual.status(2).sync_age > 3 >= virtual.status(1).sync_age - 0.1
    for n in (1, 3):
        assert virtual.status(n).unreachable == {2: "its disk does not finish a write"}
    virtual.node(2).computer.disk.recover()
    await asyncio.sleep(0.5)
    assert (virtual.status(2).error, virtual.status(1).unreachable) == (None, {})


def strike(virtual, fault, n):
    if fault == "disk":
        virtual.node(n).computer.disk.hung = []
    elif fault == "pause":
        virtual.world.loop.shut(virtual.node(n).life.gate)
    else:
        virtual.kill(n, power=True)


@pytest.mark.parametrize("caller", [1, 3])
@pytest.mark.parametrize("fault", ["disk", "pause", "power"])
@in_virtual_time
async def test_a_removal_does_not_rest_on_a_node_that_has_just_failed(virtual, fault, caller):
    await virtual.found()
    strike(virtual, fault, 2)
    with pytest.raises((NotApplied, OutcomeUnknown), match=r"no majority of \(1, 2\)"):
        await virtual[caller].remove_member(3, timeout=5)
    assert await virtual.timed(virtual[3].submit(1)) < 0.1
    await virtual[caller].remove_member(2)


@pytest.mark.parametrize("fault", ["disk", "pause", "power"])
@in_virtual_time
async def test_a_transfer_to_a_node_that_has_failed_stops_no_write(virtual, fault):
    await virtual.found()
    strike(virtual, fault, 3)
    handing = virtual[2].transfer_leadership(3, timeout=5)
    while not handing.done():
        assert await virtual.timed(virtual[2].submit(1)) < 0.1
        await asyncio.sleep(0.2)
    with pytest.raises((NotApplied, OutcomeUnknown), match="cannot reach node 3"):
        await handing


@in_virtual_time
async def test_writes_continue_between_hand_overs_that_fail(virtual):
    await virtual.found()
    driver = virtual.node(3).replica._driver
    driver._deliver = lambda m: type(m).__name__ == "TimeoutNow" or type(driver)._deliver(driver, m)
    handing = virtual[2].transfer_leadership(3, timeout=20)
    waited = 0
    while not handing.done():
        waited += await virtual.timed(virtual[2].submit(1))
        await asyncio.sleep(0.2)
    assert isinstance(handing.exception(), OutcomeUnknown)
    assert waited < 20 / 3


async def move(virtual, n):
    await virtual.nodes.close(virtual.node(n))
    virtual.node(n).members[n] = f"node-{n}:7100"
    await virtual.start(n)


@pytest.mark.parametrize("call", ["move_member", "add_member"])
@in_virtual_time
async def test_a_new_address_reaches_all_nodes_and_outlives_their_old_settings(virtual, call):
    await virtual.found(5)
    virtual.kill(5)
    await move(virtual, 3)
    with pytest.raises(NotApplied, match="no peer has dialed it; if its address is new"):
        await virtual[3].submit("never", timeout=1)
    assert "it says that it is at node-3:7100" in virtual.status(1).unreachable[3]
    await getattr(virtual[2], call)(3, "node-3:7100")
    assert await virtual[3].submit(1) == 1
    virtual.kill(1, 2, 4)
    await virtual.start(1, 2, 4, 5)
    await virtual[5].submit(2)
    for n in range(1, 6):
        assert (virtual.status(n).members[3], virtual.status(n).unreachable) == ("node-3:7100", {})

    # Settings that are changed later count again.
    for n in range(1, 6):
        virtual.kill(n)
        virtual.node(n).members[3] = "node-3:7200"
    await virtual.start(1, 2, 3)
    assert await virtual[3].read(items) == [1, 2]


@in_virtual_time
async def test_a_majority_can_move(virtual):
    await virtual.found()
    await move(virtual, 2)
    await move(virtual, 3)
    with pytest.raises(ValueError, match="is the address of node 1"):
        await virtual[2].move_member(2, "node-1:7000")
    with pytest.raises(ValueError, match="never a member"):
        await virtual[2].move_member(9, "node-9:7000")
    for n in (2, 3):
        await virtual[3].move_member(n, f"node-{n}:7100")  # at first, nobody can dial the caller
    assert [await virtual[n].submit(n) for n in (1, 2, 3)] == [1, 2, 3]


@in_virtual_time
async def test_a_corrected_address_of_a_new_node_reaches_the_leader(virtual):
    await virtual.found()
    await virtual[2].add_member(4, "node-4:7999", learner=True)
    await virtual[2].add_member(4, "node-4:7000", learner=True)
    await asyncio.sleep(0.1)
    assert [virtual.status(n).members[4] for n in (1, 2, 3)] == ["node-4:7000"] * 3


@pytest.mark.parametrize("starts_at", range(4))
@pytest.mark.parametrize("second_caller", [1, 2])
@in_virtual_time
async def test_a_mistyped_member_is_removed_and_added_again(virtual, starts_at, second_caller):
    """A new node dials only the founders, so it never tells this leader its address itself."""
    await virtual.found(2)
    virtual.nodes.members.append(virtual.nodes.new())
    await virtual.start(3)
    await virtual[1].add_member(3, "node-3:7000")
    await virtual[1].transfer_leadership(3)
    prepare_a_node_that_knows_only_node_2(virtual)
    steps = [
        lambda: virtual[2].add_member(4, "node-4:7999", learner=True),
        lambda: virtual[2].remove_member(4),
        lambda: virtual[second_caller].add_member(4, "node-4:7000", learner=True),
    ]
    steps.insert(starts_at, lambda: virtual.start(4))
    for step in steps:
        await step()
        await asyncio.sleep(2)
    assert await virtual[4].submit("joined", timeout=10) == 1


@in_virtual_time
async def test_a_node_that_was_down_forgets_a_mistyped_address(virtual):
    await virtual.found()
    prepare_a_node_that_knows_only_node_2(virtual)
    await virtual[2].add_member(4, "node-4:7999", learner=True)
    await virtual[2].remove_member(4)
    virtual.kill(3)
    await virtual.start(4)
    await asyncio.sleep(2)
    virtual.kill(2, 4)
    await virtual.start(2)
    await virtual[2].add_member(4, "node-4:7000", learner=True)
    await virtual.start(3)
    await virtual[3].read(lambda _: None)
    assert virtual.status(3).members[4] == "node-4:7000"


def prepare_a_node_that_knows_only_node_2(virtual):
    new = virtual.nodes.new()
    new.members = {node: new.members[node] for node in (2, 4)}
    virtual.nodes.members.append(new)


def delay_names(monkeypatch, seconds, hosts):
    def slowly(sockets, host, port, look_up=VirtualSockets.look_up):
        loop = asyncio.get_running_loop()
        found = loop.create_future()
        places = look_up(sockets, host, port).result()
        loop.call_later(seconds * (host in hosts), found.set_result, places)
        return found

    monkeypatch.setattr(VirtualSockets, "look_up", slowly)


@in_virtual_time
async def test_a_slow_name_server_only_delays_a_connection(virtual, monkeypatch):
    await virtual.found()
    delay_names(monkeypatch, 10.1, ("node-1", "node-2", "node-3"))
    virtual.kill(3)
    await virtual.start(3)
    assert await virtual[3].submit("a", timeout=30) == 1
    assert await virtual.client().submit("b", timeout=30) == 2


@in_virtual_time
async def test_one_slow_name_does_not_keep_a_client_from_the_other_members(virtual, monkeypatch):
    await virtual.found()
    delay_names(monkeypatch, 60, ("node-2",))
    await asyncio.gather(*(virtual.client(1, 2).submit(n, timeout=5) for n in range(12)))
    assert len(await virtual[1].read(lambda journal: journal.items[:])) == 12
