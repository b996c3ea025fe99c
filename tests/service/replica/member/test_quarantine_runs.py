"""Real replicas face the counterexamples of `spec/raft_family/quarantine.py`.

The test causes a run's faults and commands, and gives the nodes the chance to take each other step.
Then it checks the spec's properties on the replicas.
"""

import asyncio
import math
from contextlib import suppress
from functools import partial

import pytest

from ionian import Diverged, NotApplied, OutcomeUnknown
from ionian.service.replica.disk import markers
from ionian.service.replica.tasks import in_thread
from tests.service.replica.worlds import in_virtual_time
from tests.spec.raft_family.quarantine_runs import RUNS, STOPPED, Run

pytestmark = pytest.mark.slow

ALL = (1, 2, 3)
INTERVAL = 20_000
STUCK = "lack commands that it has only in its doubtful snapshot"


class Counter:
    """Each command but "overwrite" returns the state."""

    def __init__(self, wrong_from):
        self.looks_alike = False
        self.count, self.wrong_from = 0, wrong_from

    @property
    def is_wrong(self):
        return self.count >= self.wrong_from

    def apply(self, command):
        result = [self.count, self.is_wrong]
        self.count += 1
        if command == "overwrite":
            self.wrong_from = math.inf
            return None
        return result

    def snapshot(self):
        if self.looks_alike:  # the values of a right state, swapped
            return self.count, True, False
        return self.count, self.is_wrong, True

    def restore(self, state):
        self.count, is_wrong, _ = state
        if is_wrong:
            self.wrong_from = 0


class Replay:
    """Each action of the spec that needs a cause has a method."""

    def __init__(self, virtual):
        self.virtual = virtual
        self.wrong_from = dict.fromkeys(ALL, math.inf)
        self.quarantined = set()
        self.acknowledged = 0
        self.last_leader = 1
        self.has_wrong_results = set()

    async def run(self, run):
        numbers = iter(ALL)
        await self.virtual.found(
            size=run.nodes,
            machine=lambda: self.machine(next(numbers)),
            on_difference="stop",
            snapshot_bytes=INTERVAL,
        )
        for step in run.steps:
            action, *nodes = step.split()
            if hasattr(self, action):
                await getattr(self, action)(*map(int, nodes))
            await asyncio.sleep(0.3)
        self.virtual.network.heal()
        await asyncio.sleep(12)

    def machine(self, n):
        return Counter(self.wrong_from[n])

    def running(self):
        return [node.id for node in self.virtual.nodes.members if node.replica is not None]

    def healthy(self):
        return [n for n in self.running() if n not in self.quarantined]

    def is_right(self, n):
        return self.wrong_from[n] == math.inf

    def error(self, n):
        return self.virtual.status(n).error or ""

    async def go_wrong(self, n):
        node = self.virtual.node(n)
        node.excuse = (Diverged,)  # the stop of any other node fails the test
        self.wrong_from[n] = node.store.wrong_from = node.store.count

    async def look_alike(self, n):
        self.virtual.node(n).store.looks_alike = True
        assert "rearranged" in (await self.virtual[n].compare_states()).caveat

    async def go_down(self, n):
        self.virtual.kill(n)
        self.virtual.network.heal()

    async def come_back(self, n):
        self.virtual.nodes._make = lambda _: self.machine(n)
        self.virtual.nodes._options["on_difference"] = "report"  # else it would stop again
        await self.virtual.start(n)

    async def repair(self, n):
        self.wrong_from[n] = math.inf
        await self.come_back(n)

    async def elect(self, n):
        await asyncio.sleep(5)
        if n in self.healthy() and self.virtual.status(n).leader in self.healthy():
            await self.virtual[n].transfer_leadership(n)
            self.last_leader = n

    async def commit(self, n, group, command="x"):
        for other in self.virtual.nodes.members:
            if str(other.id) not in str(group):
                self.virtual.cut(other.id)
        await self.submit(n, command)

    async def overwrite(self, n, group):
        await self.commit(n, group, "overwrite")
        self.wrong_from |= dict.fromkeys(map(int, str(group)), math.inf)
        assert (await self.virtual[n].compare_states()).answer == "equal"

    async def submit(self, n, command):
        self.has_wrong_results |= {m for m in self.running() if not self.is_right(m)}
        with suppress(OutcomeUnknown):  # two nodes disagree, and no majority decides
            await self.virtual[n].submit(command, timeout=3)
            self.acknowledged += 1

    async def compact(self, n):
        if n not in self.quarantined:
            with suppress(NotApplied, OutcomeUnknown):
                await self.virtual[n].snapshot(timeout=3)
        elif self.last_leader in self.healthy():
            before = self.virtual.status(n).snapshot_index
            for _ in range(3):
                await self.submit(self.last_leader, INTERVAL * "x")
                await asyncio.sleep(0.5)
            assert self.virtual.status(n).snapshot_index > before

    async def stop_for_state(self, n):
        await self.virtual[self.healthy()[-1]].compare_states()
        await asyncio.sleep(0.5)
        if not self.is_right(n):
            assert n not in self.running()
            self.quarantined.add(n)

    async def inherit(self, n):
        """No majority is left that could stop the node, so its folder gets the file directly."""
        self.virtual.cut(n)
        await self.come_back(n)
        self.virtual.node(n).excuse = (Diverged,)
        driver = self.virtual.node(n).replica._driver

        async def stop(_):
            driver.quarantine.impose(1)
            driver.stop(Diverged())
            await driver.ended.wait()

        await self.virtual[n].run(stop)
        await self.go_down(n)
        self.quarantined.add(n)

    async def check_safety(self):
        for n in self.running():
            assert self.virtual.node(n).store.is_wrong != self.is_right(n)
            if n in self.quarantined and (n in self.has_wrong_results or not self.is_right(n)):
                assert "stopped for its state" in self.error(n)
        for n in self.has_wrong_results.intersection(self.healthy()):
            assert self.virtual.status(n).snapshot_index == 0
            with pytest.raises(NotApplied):
                await self.virtual[n].read(lambda _: None, timeout=3)

    async def check_service(self):
        for n in self.healthy():
            assert await self.virtual[n].read(lambda c: c.count, timeout=3) == self.acknowledged
            assert "stopped for its state" not in self.error(self.virtual.status(n).leader)


@pytest.mark.parametrize("rule", [rule for rule in RUNS if "salvage" not in rule])
@in_virtual_time
async def test_the_replicas_keep_the_properties(virtual, rule):
    run = RUNS[rule]
    replay = Replay(virtual)
    await replay.run(run)
    await replay.check_safety()
    if run.violates in ("a_majority_gets_a_leader", "no_acknowledged_command_is_lost"):
        await replay.check_service()
    elif run.violates == "a_quarantined_log_is_compacted":
        await replay.compact(1)
        await replay.check_safety()


@in_virtual_time
async def test_a_repaired_node_serves_again(virtual):
    replay = Replay(virtual)
    await replay.run(Run("nothing", f"{STOPPED}, repair 1"))
    await replay.check_safety()
    replay.quarantined.clear()
    await replay.check_service()


@pytest.mark.parametrize("remedy", ["start a voter", "accept"])
@in_virtual_time
async def test_a_stuck_leader_names_remedies_that_lose_no_command(virtual, remedy):
    replay = Replay(virtual)
    await replay.run(RUNS["a-quarantined-node-sends-no-snapshot"])
    for n in (1, 3):
        assert STUCK in replay.error(n)
        assert "replace" not in replay.error(n)
    with pytest.raises(NotApplied, match=STUCK):
        await virtual[3].submit("x", timeout=3)
    last_index = virtual.status(1).last_index
    await asyncio.sleep(12)
    assert virtual.status(1).last_index == last_index
    if remedy == "accept":
        folder = virtual.node(1).replica._driver.log.folder
        await virtual[1].run(lambda _: in_thread(partial(markers.remove, folder, "quarantined")))
        virtual.kill(1)
        replay.quarantined.clear()
    await replay.come_back(1 if remedy == "accept" else 2)
    await asyncio.sleep(8)
    await replay.check_service()
    assert replay.error(3) == ""
