"""Runs real replicas and a client in virtual time, with a power loss before one disk call.

Three replicas found a cluster and take snapshots. A fourth one then replaces the first leader, and
gets a snapshot from it. Meanwhile a client submits commands in pairs. It retries one of each pair
until it has a result. If the other has none soon, it gives up, and tries one more command.

A run repeats exactly, so the calls of the run without a crash are all the places for a crash. A
power loss before a sync keeps a random part of the unsynced data, and any other keeps none.
"""

import asyncio
import inspect
from collections import Counter
from contextlib import suppress
from dataclasses import dataclass
from itertools import count
from random import Random

import pytest

from ionian import Client, NotApplied, OutcomeUnknown, ReplicaError
from ionian.service.replica.testing.virtual.disk import Disk, VirtualFiles
from ionian.service.replica.testing.virtual.nodes import CLIENT_PORT, Nodes
from ionian.service.replica.testing.virtual.process import Computer, VirtualProcess, World
from tests.service.replica.clusters import Journal, items
from tests.service.replica.crashes.session_trace import SessionTrace

OUTAGE = 0.2
"""Virtual seconds until a node restarts."""
SHORT_TIMEOUT = 0.3
DEADLINE = 60


@dataclass(frozen=True)
class Crash:
    call: int | None = None
    """The number of the call, among those that change any node's disk. None for no crash."""
    hits_all: bool = False
    seed: int = 0
    """It decides the timing, and what a power loss before a sync keeps."""


class _Unlucky(Random):
    """The choices with which a power loss keeps nothing."""

    def choice(self, options):
        return options[-1]

    def randint(self, least, _):
        return least


class ClusterRun:
    def __init__(self, crash):
        self.crash = crash
        self.calls = Counter()
        """The number of disk calls by node."""
        self.outcomes = {}
        """A result or the class of an error, by command."""
        self.world = World(crash.seed)
        self.nodes = Nodes(self.world, 3, lambda _: Journal(), {"timeout": DEADLINE})
        self._newcomer = self.nodes.new()
        self._everyone = [*self.nodes.members, self._newcomer]
        self._outside = VirtualProcess(self.world, Computer("client"))
        self._commands = count(1)
        self._starts = []
        self._states = []

    def check(self):
        """Run the script. Raises AssertionError with the end of the nodes' logs."""
        with pytest.MonkeyPatch.context() as patch:
            self._install_crash(patch)
            self.trace = SessionTrace(patch, self.world.find)
            self.world.loop.run(self._main())
        try:
            assert not self.world.findings, self.world.findings[0]
            assert self.calls.total() > (self.crash.call or 0), "the run has ended before the crash"
            self._check_outcomes()
            assert self.trace.validate() == self._states[0], "the spec has applied other commands"
        except AssertionError as error:
            error.add_note("\n".join([repr(self.crash), *self.world.story[-40:]]))
            raise
        return self

    def _check_outcomes(self):
        applied = self._states[0]
        assert self._states == [applied] * 3, f"the replicas differ: {self._states}"
        assert len(set(applied)) == len(applied), f"a command is repeated: {applied}"
        for command, outcome in self.outcomes.items():
            if outcome is NotApplied:
                assert command not in applied, f"command {command} is applied after NotApplied"
            elif outcome is not OutcomeUnknown:
                assert applied[outcome - 1 : outcome] == [command], f"command {command} is lost"

    # --- The crash

    def _install_crash(self, patch):
        change, lose_power = VirtualFiles._change, Disk.lose_power

        def count_and_change(files):
            files._check()  # a dead process makes no calls
            node = next(node for node in self._everyone if node.computer.disk is files._disk)
            if self.calls.total() == self.crash.call:
                # Before a sync, losing all would only repeat the crash before the write.
                if not inspect.currentframe().f_back.f_code.co_name.startswith("sync"):
                    patch.setattr(Disk, "lose_power", lambda disk, _: lose_power(disk, _Unlucky()))
                self._cut_power(self._everyone if self.crash.hits_all else [node])
            self.calls[node.id] += 1
            return change(files)

        patch.setattr(VirtualFiles, "_change", count_and_change)

    def _cut_power(self, victims):
        for node in victims:
            if node.life is not None:
                self.nodes.kill(node, power=True)
                self._start(node, OUTAGE)

    def _start(self, node, delay=0):
        async def start():
            await asyncio.sleep(delay)
            await self.nodes.start(node)

        self._starts.append(self._outside.spawn(start()))

    # --- The script

    async def _main(self):
        script = self._outside.spawn(self._script())
        deadline = self.world.loop.now + DEADLINE
        while not (script.done() or self.world.findings):
            await asyncio.wait([script], timeout=1)
            if self.world.loop.now > deadline:
                self.world.find("the cluster makes no progress")
        for task in (script, *self._starts):
            task.cancel()
        await asyncio.wait([script, *self._starts])
        await self.nodes.end(self._newcomer)
        if not script.cancelled():
            script.result()

    async def _script(self):
        first = self.nodes.members[0]
        for node in self.nodes.members:
            self._start(node)
        addresses = [f"node-{node.id}:{CLIENT_PORT}" for node in self._everyone]
        async with Client(addresses, insecure=True, timeout=DEADLINE) as client:
            await self._ask(first, lambda replica: replica.wait_for_leader())
            leader = self.nodes.leader() or first
            await self._submit(client, DEADLINE)
            snapshots = [self._ask(node, lambda r: r.snapshot()) for node in self.nodes.members]
            await asyncio.gather(self._submit_pair(client), *snapshots)
            self._start(self._newcomer)
            staying = [node for node in self._everyone if node is not leader]
            address = self._newcomer.members[4]
            change = self._ask(staying[0], lambda r: r.replace_member(leader.id, 4, address))
            await asyncio.gather(self._submit_pair(client), change)
            await self._submit_pair(client)
        while True:  # a crash may also come during these reads
            starts = len(self._starts)
            self._states = [await self._ask(node, lambda r: r.read(items)) for node in staying]
            if starts == len(self._starts):
                return

    async def _ask(self, node, call):
        """Repeat an operator's call across restarts."""
        while True:
            if node.replica is not None:
                with suppress(ReplicaError):
                    return await node.call(call)
            await asyncio.sleep(0.05)

    async def _submit_pair(self, client):
        await asyncio.gather(self._submit(client, DEADLINE), self._submit_in_a_hurry(client))

    async def _submit_in_a_hurry(self, client):
        if await self._submit(client, SHORT_TIMEOUT) in (NotApplied, OutcomeUnknown):
            await self._submit(client, SHORT_TIMEOUT)

    async def _submit(self, client, timeout):
        command = next(self._commands)
        try:
            self.outcomes[command] = await client.submit(command, timeout=timeout)
        except NotApplied:
            self.outcomes[command] = NotApplied
        except OutcomeUnknown:
            self.outcomes[command] = OutcomeUnknown
        return self.outcomes[command]
