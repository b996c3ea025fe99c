"""Only an equal state ends a quarantine. The status of a node that stays out says what helps."""

import asyncio
from functools import partial

import pytest

from ionian import NotApplied, Replica
from ionian.service.replica.member.snapshots.compaction import SnapshotMachine
from tests.service.replica.clusters import ANY_REPLAY, items
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.member.test_quarantine import (
    Right,
    is_quarantined,
    replace,
    stop_node_3,
)
from tests.service.replica.worlds import in_virtual_time

INTERVAL = 5000


class Unordered(Right):
    """Its items are a set, which each process lists in its own order."""

    def __init__(self, descending=False):
        super().__init__()
        self.descending = descending

    def snapshot(self):
        return sorted(self.items, reverse=self.descending)


class Comparable(Unordered):
    def comparable_state(self):
        return set(self.items)


class Showing(Right):
    def apply(self, command):
        return list(self.items) if command == "show" else super().apply(command)


async def assert_stays_out(virtual):
    await asyncio.sleep(0.5)
    with pytest.raises(NotApplied, match="stopped for its state"):
        await virtual[3].read(items, timeout=1)


@pytest.mark.parametrize(
    ("right", "wrong"),
    [({"ann": 45, "bob": 55}, {"ann": 55, "bob": 45}), ([1, 2], [2, 1]), ("amy", "may")],
)
@in_virtual_time
async def test_the_right_values_in_other_places_do_not_clear_it(virtual, right, wrong):
    await stop_node_3(virtual)
    await restart(virtual, Right, 3)
    await virtual[1].submit(right)
    await virtual[3].compare_states()
    virtual.node(3).store.items = [2, wrong]
    assert "rearranged" in (await virtual[3].compare_states()).caveat
    await assert_stays_out(virtual)


@pytest.mark.parametrize("remedy", ["comparable_state()", "replace this member"])
@in_virtual_time
async def test_each_remedy_helps_if_the_snapshot_lists_a_set(virtual, remedy):
    await stop_node_3(virtual, has_snapshot=False, accept_replay=ANY_REPLAY)
    await virtual[1].submit(1)
    for n in (1, 2, 3):
        await restart(virtual, partial(Unordered, descending=n == 3), n)
    await virtual[1].read(items)
    assert "rearranged" in (await virtual[3].compare_states()).caveat
    await assert_stays_out(virtual)
    assert remedy in virtual.status(3).error
    if remedy == "replace this member":
        await replace(virtual, 3, at=1)
    else:
        for n in (1, 2, 3):
            await restart(virtual, partial(Comparable, descending=n == 3), n)
    last = virtual.status(1).voters[-1]
    assert set(await virtual[last].read(items)) == {1, 2}
    assert virtual.status(last).error is None


@pytest.mark.slow
@pytest.mark.parametrize("restarts", [False, True])
@pytest.mark.parametrize("node_2", ["removed", "down"])
@in_virtual_time
async def test_after_a_wrong_result_its_log_stays_short_until_it_is_replaced(
    virtual, node_2, restarts
):
    await stop_node_3(virtual, snapshot_bytes=INTERVAL, accept_replay=ANY_REPLAY)
    virtual.kill(2)
    await restart(virtual, Showing, 1, 3)
    await asyncio.sleep(3)
    if node_2 == "removed":
        await virtual[1].remove_member(2)
    await virtual[1].submit("show")
    await virtual[1].submit("clear")
    for _ in range(2):
        assert (await virtual[3].compare_states()).groups == ((1, 3),)
        before = virtual.status(3).last_index
        for _ in range(5):
            await virtual[1].submit(INTERVAL * "x")
            await virtual[1].submit("clear")
            await asyncio.sleep(0.3)
        assert virtual.status(3).snapshot_index > before
        if restarts:  # its snapshot now has the wrong digest
            await restart(virtual, Showing, 3)
        await assert_stays_out(virtual)
        assert "which no command repairs, so replace this member" in virtual.status(3).error
        assert "start" not in virtual.status(3).error
    await replace(virtual, 3, at=1)
    await virtual[4].submit(1)
    assert await virtual[4].read(items) == [1]
    assert virtual.status(1).error is virtual.status(4).error is None


@in_virtual_time
async def test_a_fetched_snapshot_also_repairs_a_wrong_result(virtual):
    await stop_node_3(virtual, accept_replay=ANY_REPLAY)
    virtual.kill(2)
    await restart(virtual, Showing, 1, 3)
    await asyncio.sleep(3)
    await virtual[1].remove_member(2)
    await virtual[1].submit("show")
    await assert_stays_out(virtual)
    assert (await virtual[3].fetch_snapshot()).answer == "equal"
    assert await virtual[3].submit("show", timeout=5) == [2]


@in_virtual_time
async def test_a_later_difference_counts_while_it_waits_for_its_snapshot(virtual):
    await stop_node_3(virtual)
    await restart(virtual, Right, 3)
    turn = virtual.node(3).replica._driver._turn
    turn.take = lambda *_: False
    await virtual[1].submit("clear")
    assert (await virtual[3].compare_states()).answer == "equal"
    await asyncio.sleep(0.5)
    assert is_quarantined(virtual)
    virtual.node(3).store.items = [200]
    assert (await virtual[3].compare_states()).differs
    del turn.take
    await assert_stays_out(virtual)


@pytest.mark.slow
@in_virtual_time
async def test_it_leaves_while_commands_keep_its_log_long(virtual):
    await stop_node_3(virtual, snapshot_bytes=INTERVAL)
    await restart(virtual, Right, 3)
    await virtual[1].submit("clear")
    comparing = asyncio.ensure_future(virtual[3].compare_states())
    for _ in range(100):
        await asyncio.gather(virtual[1].submit(3 * INTERVAL * "x"), virtual[1].submit("clear"))
    assert not is_quarantined(virtual)
    assert (await comparing).answer == "equal"


@in_virtual_time
async def test_if_a_result_stops_it_the_error_says_to_replace_it(virtual, monkeypatch):
    monkeypatch.setattr(SnapshotMachine, "beat", lambda *_: None)  # that snapshot would repair it
    await stop_node_3(virtual, accept_replay=ANY_REPLAY)
    await restart(virtual, Showing, 1, 2)
    for _ in range(2):
        await restart(virtual, Showing, 3)
        replica = virtual.node(3).replica
        await virtual[1].submit("show")
        await asyncio.sleep(5)
        assert virtual.node(3).replica is None
        assert "no command repairs, so replace this member" in Replica.status(replica).error
    await replace(virtual, 3, at=1)
    assert await virtual[4].read(items) == await virtual[1].read(items)
