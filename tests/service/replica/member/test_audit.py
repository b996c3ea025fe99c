"""Where digests cannot decide, states do: a node with the majority's state continues."""

import asyncio
import enum

import pytest

from ionian import Diverged
from ionian.service.replica.machine.fingerprints import fingerprint
from ionian.service.replica.machine.log_format import LogFormat
from tests.service.replica.clusters import ANY_REPLAY, Journal, items
from tests.service.replica.member.test_changing_classes import CHANGES, Old, journal_of, restart
from tests.service.replica.worlds import in_virtual_time

ALL = (1, 2, 3)


def returning(result, stores=lambda command: command):
    class Returning(Journal):
        def apply(self, command):
            super().apply(stores(command))
            return result

    return Returning


async def all_have(virtual, wanted):
    for node in virtual.nodes.members:
        assert await virtual[node.id].read(items) == wanted
    await asyncio.sleep(1)
    assert virtual.nodes.running() == virtual.nodes.members


async def stops(virtual, n):
    virtual.node(n).excuse = (Diverged,)
    with pytest.raises(Diverged):
        await asyncio.wait_for(virtual[n].wait_stopped(), 8)


async def outvote_third(virtual, bad, snapshots):
    await virtual.found()
    await restart(virtual, bad, 1, 2)
    await virtual[1].transfer_leadership(1)  # an election would leave node 3 an entry behind
    await asyncio.gather(stops(virtual, 3), virtual[1].submit("a"))
    for n in snapshots:
        await virtual[n].snapshot()


@pytest.mark.parametrize("snapshots", [(1,), (1, 2)])
@in_virtual_time
async def test_a_verdict_is_lifted_although_snapshots_have_the_wrong_result(virtual, snapshots):
    await outvote_third(virtual, returning("wrong"), snapshots)
    await restart(virtual, Journal, *ALL)
    await all_have(virtual, ["a"])
    assert "diverged" not in virtual.node(3).computer.disk.names
    await restart(virtual, Journal, *ALL)
    virtual.kill(1)
    assert await virtual[3].submit("b") == 2


@in_virtual_time
async def test_another_state_still_stops_the_node(virtual):
    await outvote_third(virtual, returning("wrong", str.upper), (1, 2))
    await restart(virtual, Journal, *ALL)
    await stops(virtual, 3)
    assert await virtual[1].read(items) == ["A"]


@in_virtual_time
async def test_an_equal_state_excuses_no_result_that_the_others_compute_too(virtual):
    await virtual.found(accept_replay=ANY_REPLAY)
    await virtual[1].submit("a")
    for n in (1, 2):
        await virtual[n].snapshot()
    await virtual[1].submit("b")
    await restart(virtual, Journal, 1, 2)
    await restart(virtual, returning("wrong"), 3)
    await stops(virtual, 3)


@pytest.mark.parametrize("size", [2, 3, 5])
@pytest.mark.parametrize("snapshot_bytes", [1, 10**6])
@in_virtual_time
async def test_all_restart_with_other_results_from_different_snapshots(
    virtual, size, snapshot_bytes
):
    ids = list(range(1, size + 1))
    await virtual.found(size)
    for n in ids:
        await virtual[n].submit(n)
        await virtual[n].snapshot()
    virtual.nodes._options["snapshot_bytes"] = snapshot_bytes
    virtual.kill(*ids)
    virtual.nodes._options["accept_replay"] = ANY_REPLAY
    for _ in range(2):
        await restart(virtual, returning("new"), *ids)
        await all_have(virtual, ids)
    assert len({virtual[n].target._driver.applier.sessions.digests.last for n in ids}) == 1


UNDECLARED = {
    "another default": (Old(text="a"), CHANGES["another default"](text="a", size=1)),
    "a first default": (Old(text="a"), CHANGES["a first default"]()),
    "another number": (enum.IntFlag("Rights", "A C").C, enum.IntFlag("Rights", "A B C").C),
}


@pytest.mark.parametrize("change", UNDECLARED)
@pytest.mark.parametrize(("size", "before"), [(2, 0), (3, 0), (3, 2), (4, 1)])
@in_virtual_time
async def test_an_undeclared_class_of_results_may_change(virtual, change, size, before):
    old, new = map(returning, UNDECLARED[change])
    await virtual.found(size, machine=old)
    for _ in range(before):
        await virtual[1].submit(0)
    for n in range(1, size + 1):
        await restart(virtual, new, n)
        for writer in (1, 2):
            await virtual[writer].submit(0)
    await all_have(virtual, [0] * (before + 2 * size))


@in_virtual_time
async def test_the_first_result_of_an_undeclared_class_is_compared(virtual):
    await virtual.found(machine=returning(Old(text="a")))
    await restart(virtual, returning(Old(text="a", size=2)), 3)
    await asyncio.gather(stops(virtual, 3), virtual[1].submit(0))


def test_a_fingerprint_sees_all_but_the_order_of_sets_and_dicts():
    def count(*states):
        return len({fingerprint(state, LogFormat(journal_of(Old)())) for state in states})

    assert count({1: Old(text={0, 8}), 2: 0}, {2: 0, 1: Old(text={8, 0})}) == 1
    different = [[1, 2], [2, 1], (1, 2), {1, 2}, {1: 2}, {2: 1}, [[1], 2], [True, 2], "", b""]
    different += [Old(text="a"), Old(text="b"), {"text": "a", "size": 1}]
    assert count(*different) == len(different)


@in_virtual_time
async def test_another_peer_is_asked_if_the_first_has_gone(virtual):
    await outvote_third(virtual, returning("wrong"), (1, 2))
    await restart(virtual, Journal, *ALL)
    audit = virtual[3].target._driver.comparison.audit
    while audit.peer is None:  # no event tells of it
        await asyncio.sleep(0.001)
    virtual.kill(audit.peer)
    assert await virtual[3].read(items) == ["a"]
