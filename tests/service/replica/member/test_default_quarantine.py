"""By default, a node that knows that the majority has another state stops serving its own."""

import asyncio

import pytest

from ionian import NotApplied, OutcomeUnknown
from ionian.service.replica.system.current import system
from tests.service.replica.clusters import items
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.member.test_kinds_of_difference import HARMLESS, showing
from tests.service.replica.member.test_quarantine import Right, Wrong
from tests.service.replica.worlds import in_virtual_time

RELEASE = 'restart it with on_difference="report"'


def quarantined(virtual):
    return [node.id for node in virtual.nodes.running() if virtual.status(node.id).quarantined]


async def compare(virtual, at):
    await virtual[at].compare_states()
    await asyncio.sleep(1)


async def differ(virtual, *wrong, leader=3, **options):
    """Node 3 is the minority."""
    await virtual.found(machine=Right, **options)
    await restart(virtual, Wrong, *wrong)
    await virtual[leader].transfer_leadership(leader)
    await virtual[1].submit(2)
    await compare(virtual, 1)
    assert quarantined(virtual) == [3]


async def replace(virtual, old, at):
    new = virtual.nodes.new()
    virtual.nodes.members.append(new)
    virtual.nodes._make = lambda _: Right()
    await virtual.start(new.id)
    await virtual[at].replace_member(old, new.id, new.members[new.id])
    virtual.kill(old)


@pytest.mark.parametrize("restarts", [False, True])
@in_virtual_time
async def test_it_answers_only_stale_reads_and_keeps_voting(virtual, restarts):
    seen = []
    await differ(virtual, 3, on_apply=lambda _: seen.append(system().computer.name))
    assert virtual.status(3).leader != 3
    if restarts:
        virtual.kill(3, power=True)
        await virtual.start(3)
    seen.clear()
    node = virtual[3]
    calls = [
        node.read(items, timeout=3),
        node.wait_for(items, timeout=3),
        node.submit("refused", timeout=3),
        node.snapshot(timeout=3),
        node.backup("/backup", timeout=3),
        node.backup("/backup", timeout=3, stale=True),
    ]
    for error in await asyncio.gather(*calls, return_exceptions=True):
        assert isinstance(error, NotApplied)
        assert RELEASE in str(error)
    with pytest.raises(NotApplied):
        await virtual.client(3).submit("refused", timeout=3)
    assert RELEASE in virtual.status(3).error
    assert virtual.status(1).unreachable == {3: "it is quarantined"}
    virtual.kill(2)
    await virtual[1].submit(1)
    await asyncio.sleep(0.5)
    assert await node.read(items, stale=True) == [200, 1]
    assert "node-3" not in seen


@in_virtual_time
async def test_pending_calls_get_nothing_from_the_wrong_state(virtual):
    await virtual.found(machine=Right)
    await restart(virtual, Wrong, 3)
    await virtual[3].submit(2)
    waiting = virtual[3].wait_for(lambda machine: "wake" in machine.items and items(machine))
    driver = virtual[3].target._driver
    confirms = driver.comparison.confirms_snapshot
    driver.comparison.confirms_snapshot = lambda _: False  # as if the peers were slow
    driver.comparison.doubted_index = lambda: driver.applier.applied_index
    backup = virtual[3].backup("/backup", stale=True)
    command = virtual[3].submit(1, timeout=3)
    await compare(virtual, 1)
    driver.comparison.confirms_snapshot = confirms
    await virtual[1].submit("wake")
    with pytest.raises(OutcomeUnknown, match=RELEASE):
        await command
    assert not waiting.done()
    assert not backup.done()
    for command in ("clear", "wake"):
        await virtual[1].submit(command)
    assert await waiting == ["wake"]
    await backup
    assert b"wake" in virtual.node(3).computer.disk.names["backup"].data


@in_virtual_time
async def test_it_seeds_no_member_even_if_the_transfer_has_begun(virtual):
    await virtual.found(machine=Right)
    await restart(virtual, Wrong, 3)
    await virtual[3].transfer_leadership(3)
    await asyncio.sleep(2)
    await virtual[3].submit(2)
    await virtual[3].snapshot()
    transfers = virtual[3].target._driver._transfers
    stream = transfers._stream

    async def slowly(*arguments):
        await asyncio.sleep(4)
        await stream(*arguments)

    transfers._stream = slowly
    virtual.nodes.members.append(virtual.nodes.new())
    virtual.nodes._make = lambda _: Right()
    await virtual.start(4)
    await virtual[1].add_member(4, "node-4:7000", learner=True)
    await asyncio.sleep(0.5)
    assert 4 in transfers._sending
    await virtual[1].compare_states(timeout=0.5)
    await asyncio.sleep(1.5)
    assert transfers._sending[4].cancelled()
    assert await virtual[4].read(items) == [2]


@pytest.mark.parametrize("repair", ["command", "code"])
@in_virtual_time
async def test_it_serves_again_once_the_states_agree_and_can_differ_again(virtual, repair):
    await differ(virtual, 3)
    if repair == "command":
        await virtual[1].submit("clear")
    else:
        await restart(virtual, Right, 3)
    assert await virtual[3].read(items, timeout=15) == await virtual[1].read(items)
    assert virtual.status(3).error is None
    assert not [name for name in virtual.node(3).computer.disk.names if "quarantined" in name]
    virtual.node(3).store.items.append(7)
    await compare(virtual, 1)
    assert quarantined(virtual) == [3]


@in_virtual_time
async def test_a_right_minority_is_released_and_gives_its_state_to_all(virtual):
    await differ(virtual, 1, 2)
    virtual.nodes._options["on_difference"] = "report"
    await restart(virtual, Right, 3)
    del virtual.nodes._options["on_difference"]
    await virtual[3].transfer_leadership(3)
    await virtual[3].snapshot()
    for old in (1, 2):
        await replace(virtual, old, at=3)
        await asyncio.sleep(12)
    for n in (3, 4, 5):
        assert await virtual[n].read(items, timeout=15) == [2]
        assert virtual.status(n).error is None


@in_virtual_time
async def test_only_a_start_that_asks_for_it_releases_the_node(virtual):
    await differ(virtual, 3)
    for policy in ("stop", "quarantine", "report"):
        virtual.kill(1, 2)  # so no comparison decides
        virtual.nodes._options["on_difference"] = policy
        await restart(virtual, Wrong, 3)
        assert virtual.status(3).quarantined == (policy != "report")
    await restart(virtual, Right, 1, 2)
    await compare(virtual, 1)
    assert await virtual[3].read(items) == [200]
    assert "states differ" in virtual.status(3).error


@pytest.mark.parametrize(
    "states",
    [(1, 2), (1, 2, 3), *((usual, usual, other) for usual, other in [*HARMLESS.values()][::4])],
)
@in_virtual_time
async def test_a_tie_or_a_difference_that_may_be_harmless_is_only_reported(virtual, states):
    await virtual.found(len(states), machine=showing(*states))
    await virtual[1].submit(None)
    await compare(virtual, 1)
    assert virtual.status(1).difference.differs
    assert quarantined(virtual) == []
