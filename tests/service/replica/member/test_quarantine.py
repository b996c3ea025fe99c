"""A node that was stopped for its state stays out until it has a majority's state."""

import asyncio

import pytest

from ionian import Diverged, NotApplied, Replica, salvage
from ionian.service.replica.member.offline.inspecting import inspect_folder
from tests.service.replica.clusters import ANY_REPLAY, Journal, items, with_cluster
from tests.service.replica.member.test_changing_classes import restart
from tests.service.replica.worlds import in_virtual_time


class Right(Journal):
    """Its results show nothing."""

    def apply(self, command):
        self.items = [] if command == "clear" else [*self.items, command]


class Wrong(Right):
    def apply(self, command):
        super().apply(200 if command == 2 else command)


async def stop_node_3(virtual, has_snapshot=True, **options):
    """The next start has the policy "report", so the node keeps running if it differs again."""
    await virtual.found(machine=Right, on_difference="stop", **options)
    await restart(virtual, Wrong, 3)
    virtual.node(3).excuse = (Diverged,)
    await virtual[1].submit(2)
    if has_snapshot:
        await virtual[3].snapshot()
    await virtual[1].compare_states()
    await asyncio.sleep(0.5)
    assert virtual.node(3).replica is None
    virtual.nodes._options["on_difference"] = "report"


def is_quarantined(virtual):
    return "stopped for its state" in (virtual.status(3).error or "")


async def replace(virtual, old, at):
    virtual.nodes.members.append(virtual.nodes.new())
    await virtual.start(4)
    await virtual[at].replace_member(old, 4, "node-4:7000")


@pytest.mark.parametrize("policy", ["report", "ignore"])
@in_virtual_time
async def test_it_serves_nothing_after_any_number_of_restarts(virtual, policy):
    await stop_node_3(virtual, snapshot_bytes=5000)
    virtual.kill(2)
    seen = []
    virtual.nodes._options |= {"on_difference": policy, "on_apply": seen.append}
    for _ in range(2):
        virtual.kill(3, power=True)
        await restart(virtual, Right, 3)
        await virtual[1].submit(5000 * "x")
    node = virtual[3]
    calls = [
        node.read(items, timeout=3),
        node.read(items, timeout=3, stale=True),
        node.wait_for(items, timeout=3),
        node.submit("refused", timeout=3),
        node.snapshot(timeout=3),
        node.backup("/backup", timeout=3),
        node.backup("/backup", timeout=3, stale=True),
        virtual.client(3).submit("refused", timeout=3),
    ]
    for error in await asyncio.gather(*calls, return_exceptions=True):
        assert isinstance(error, NotApplied)
        assert "stopped for its state" in str(error)
    assert is_quarantined(virtual)
    assert seen == []
    assert "refused" not in await virtual[1].read(items)


@in_virtual_time
async def test_it_leads_only_to_pass_its_log_on(virtual):
    await stop_node_3(virtual)
    virtual.kill(2)
    await restart(virtual, Right, 3)
    await virtual[1].submit(1)
    with pytest.raises(NotApplied, match="node 3 is quarantined"):
        await virtual[1].transfer_leadership(3, timeout=2)
    virtual.kill(1)
    await restart(virtual, Right, 2)  # its log is shorter, so only node 3 can win
    assert await virtual[2].read(items, timeout=6) == [2, 1]
    assert virtual.status(3).leader == 2
    await replace(virtual, 1, at=2)
    assert await virtual[4].read(items) == [2, 1]


@in_virtual_time
async def test_a_read_beside_it_waits_for_each_healthy_voter_that_answers(virtual):
    await stop_node_3(virtual)
    await restart(virtual, Right, 3)
    virtual.node(2).computer.disk_seconds = 1000
    await virtual[1].submit(1)
    with pytest.raises(NotApplied, match="waits for a majority to apply"):
        await virtual[1].read(items, timeout=1)
    virtual.kill(2)
    assert await virtual[1].read(items, timeout=1) == [2, 1]


@pytest.mark.parametrize("restarts", [False, True])
@in_virtual_time
async def test_its_log_stays_short(virtual, restarts):
    await stop_node_3(virtual, snapshot_bytes=5000)
    virtual.kill(2)  # so the leader confirms no snapshot, and has none to send
    await restart(virtual, Right, 3)
    for _ in range(12):
        await virtual[1].submit("clear" + 2000 * " ")
        await virtual[1].submit("clear")
        if restarts:
            await restart(virtual, Right, 3)
        await asyncio.sleep(0.4)
    status = virtual.status(3)
    assert is_quarantined(virtual)
    assert status.snapshot_index > status.last_index / 2


@in_virtual_time
async def test_a_restart_repairs_it_after_a_snapshot_was_due(virtual):
    await stop_node_3(virtual, has_snapshot=False, snapshot_bytes=5000)
    await restart(virtual, Wrong, 3)
    await asyncio.sleep(0.5)
    virtual.kill(2)
    await virtual[1].submit(6000 * "x")
    await asyncio.sleep(1)
    await restart(virtual, Right, 2, 3)
    assert (await virtual[3].read(items, timeout=5))[0] == 2


@in_virtual_time
async def test_it_forgets_a_silent_leader(virtual):
    await stop_node_3(virtual)
    await restart(virtual, Right, 3)
    await asyncio.sleep(1)
    virtual.kill(1)
    assert await virtual[2].read(items) == [2]
    assert virtual.status(3).leader == 2


@pytest.mark.parametrize("down", [(), (2,)])
@pytest.mark.parametrize("repair", ["code", "command"])
@in_virtual_time
async def test_it_serves_again_once_it_has_a_majoritys_state(virtual, repair, down):
    await stop_node_3(virtual, has_snapshot=repair == "command")
    virtual.kill(*down)
    seen = []
    virtual.nodes._options["on_apply"] = lambda machine: seen.append(items(machine))
    await restart(virtual, Right, 3)
    if repair == "command":
        assert (await virtual[3].compare_states()).differs
        await virtual[1].submit("clear")
    if down:  # it is no witness for itself
        await virtual[3].compare_states()
        await asyncio.sleep(1)
        assert is_quarantined(virtual)
        virtual.nodes._options["on_apply"] = None
        await virtual.start(*down)
    wanted = await virtual[1].read(items)
    assert [await virtual[3].read(items)] == [wanted] == seen
    assert virtual.status(3).snapshot_index >= virtual.status(3).compared_index
    await virtual[1].transfer_leadership(3)
    await restart(virtual, Right, 3)
    assert virtual.status(3).error is None


@in_virtual_time
async def test_the_only_other_voter_is_enough_for_snapshots_and_to_clear_it(virtual):
    await virtual.found(size=1, machine=Right, on_difference="stop")
    virtual.nodes.members.append(virtual.nodes.new())
    virtual.node(2).excuse = (Diverged,)
    await restart(virtual, Wrong, 2)
    await virtual[1].add_member(2, "node-2:7000", learner=True)
    await virtual[1].submit(2)
    await virtual[1].compare_states()
    await asyncio.sleep(0.5)
    virtual.nodes._options["on_difference"] = "report"
    await restart(virtual, Wrong, 2)
    await virtual[1].promote_member(2)
    await virtual[1].snapshot(timeout=2)
    assert "stopped for its state" in virtual.status(2).error
    await virtual[1].submit("clear")
    await virtual[1].compare_states()
    assert await virtual[2].read(items, timeout=2) == []


@in_virtual_time
async def test_a_difference_that_may_be_harmless_does_not_clear_it(virtual):
    await stop_node_3(virtual)
    await restart(virtual, Right, 3)
    virtual.node(3).store.items.append({"local": 1})
    assert (await virtual[3].compare_states()).caveat
    await asyncio.sleep(1)
    assert is_quarantined(virtual)


@in_virtual_time
async def test_with_other_results_it_stops_only_when_a_majority_runs_without_it(virtual):
    await stop_node_3(virtual)
    virtual.kill(2)
    await restart(virtual, Journal, 3)
    await virtual[1].submit(1)
    await restart(virtual, Right, 2)
    await asyncio.sleep(1)
    assert virtual.node(3).replica is None
    virtual.kill(2)
    await restart(virtual, Journal, 3)
    await asyncio.sleep(13)
    assert await virtual[1].read(items, timeout=2) == [2, 1]


@in_virtual_time
async def test_a_voter_that_is_down_can_be_removed_beside_it_but_no_healthy_one(virtual):
    await stop_node_3(virtual)
    await restart(virtual, Wrong, 3)
    await asyncio.sleep(1)
    with pytest.raises(NotApplied, match="first remove the nodes that are down, then any"):
        await virtual[1].remove_member(2, timeout=3)
    virtual.kill(2)
    await asyncio.sleep(3)
    with pytest.raises(NotApplied, match=r"no majority of \(1, 2\)"):
        await virtual[1].remove_member(3, timeout=3)
    await virtual[1].remove_member(2, timeout=3)
    await virtual[1].remove_member(3, timeout=3)
    await virtual[1].submit(1)
    assert await virtual[1].read(items) == [2, 1]


@pytest.mark.parametrize("learner", ["complete", "lagging"])
@in_virtual_time
async def test_a_stuck_leader_advises_a_learner_only_if_it_has_all_commands(virtual, learner):
    await stop_node_3(virtual, snapshot_bytes=2000)
    virtual.nodes.members.append(virtual.nodes.new())
    await restart(virtual, Wrong, 3)
    virtual.nodes._make = lambda _: Right()
    await virtual.start(4)
    await virtual[1].add_member(4, "node-4:7000", learner=True)
    virtual.kill(2, *[4] if learner == "lagging" else [])
    for _ in range(60):
        await virtual[1].submit(200 * "x")
    await asyncio.sleep(0.5)
    virtual.kill(1)
    await virtual.start(2, *[4] if learner == "lagging" else [])
    await asyncio.sleep(8)
    for error in (virtual.status(n).error for n in (2, 3, 4)):
        assert ("salvage the folder of node 4" in error) == (learner == "complete")
        assert ("delete its file" in error) == (learner == "lagging")


@in_virtual_time
async def test_it_outvotes_nobody(virtual):
    await stop_node_3(virtual, accept_replay=ANY_REPLAY)
    await restart(virtual, Wrong, 2, 3)
    await asyncio.sleep(15)
    assert (await virtual[1].compare_states()).groups == ((2, 3), (1,))
    assert (virtual.status(1).role, virtual.status(1).error) == ("leader", None)
    assert is_quarantined(virtual)


@in_virtual_time
async def test_it_stops_again_and_can_be_replaced(virtual):
    await stop_node_3(virtual)
    virtual.nodes._options["on_difference"] = "stop"
    await restart(virtual, Right, 3)
    replica = virtual.node(3).replica
    await asyncio.sleep(3)
    assert "differs from the majority" in Replica.status(replica).error
    await replace(virtual, 3, at=1)
    assert await virtual[4].read(items) == [2]


@in_virtual_time
async def test_the_quarantine_is_durable_before_the_other_work_ends(virtual):
    await virtual.found(machine=Right, on_difference="stop")
    virtual.node(3).excuse = (Diverged,)
    await virtual[1].submit(2)
    await virtual[3].read(lambda machine: machine.items.__setitem__(0, 200))
    tasks = virtual.node(3).replica._driver.tasks
    really, ending = tasks.close, asyncio.Event()

    async def close():
        await ending.wait()
        await really()

    tasks.close = close
    await virtual[1].compare_states()
    await asyncio.sleep(0.5)
    virtual.kill(3, power=True)
    ending.set()
    await restart(virtual, Right, 3)
    assert is_quarantined(virtual)


@with_cluster
async def test_its_folder_gives_no_backup(cluster):
    await cluster.start(1, 2, machine=Right)
    await cluster.start(3, machine=Wrong, on_difference="stop")
    await cluster[1].submit(2)
    while cluster[3].status().role != "stopped":
        await cluster[1].compare_states()
    await cluster.failure(3, Diverged)
    assert inspect_folder(cluster.folder(3)).diverged_at
    machine, backup = Wrong(), cluster.root / "backup"
    with pytest.raises(Diverged, match=r"keep this one.*delete .*quarantined") as refused:
        salvage(machine, cluster.folder(3), backup)
    assert "keep this one. Start the node together with a majority" in str(refused.value)
    assert (machine.items, backup.exists()) == ([200], False)
    (cluster.folder(3) / "quarantined").unlink()
    salvage(Wrong(), cluster.folder(3), backup)
