"""Random kills, closes, upgrades and restores under load, with default options.

No acknowledged command may be lost, no fencing token repeated, and no node stopped or quarantined.
No node applies a command under two releases. A careless release would lose commands by that, so it
must not serve until the nodes have snapshots.
"""

import asyncio
from contextlib import suppress
from dataclasses import make_dataclass
from itertools import count
from random import Random

import pytest

from ionian import Copy, Diverged, NotApplied, OutcomeUnknown, ReplicaError
from ionian.objects import Objects
from ionian.service.replica.machine import counters
from ionian.service.replica.member.snapshots.other_code import Wait
from ionian.service.replica.system.current import system
from tests.seeds import shifted
from tests.service.replica.member.test_restores import restore, save, token
from tests.service.replica.worlds import play

EVENTS = (
    "kill",
    "kill_all",
    "add_field",
    "add_command",
    "upgrade_while_a_node_is_down",
    "careless_release",
    "restore",
)
applied_by = {}
"""The versions that have applied each command at each node."""


def release(fields, version, is_careless=False):
    """Each version has a command of its own, and gives all others the results that they had."""
    row = make_dataclass("Row", [("number", int), *((f"f{n}", int, n) for n in range(fields))])

    class Ledger(Objects):
        replicated_types = (row,)
        apply_version = version

        def __init__(self):
            super().__init__()
            self.rows = []

        def apply(self, command):
            if type(command) is tuple:
                return super().apply(command)
            number, needed = command
            applied_by.setdefault((system().computer.name, number), set()).add(version)
            if is_careless:
                return None
            if needed > version:
                raise ValueError("unknown command")
            self.rows.append(row(number))
            return [self.rows[-1], len(self.rows), needed]

        def snapshot(self):
            return Copy([super().snapshot().state, list(self.rows)])

        comparable_state = snapshot

        def restore(self, state):
            objects, self.rows = state
            super().restore(objects)

    if is_careless:  # this file stays the same, so the name must tell the releases apart
        Ledger.__qualname__ = "CarelessLedger"
    return Ledger


def numbers_in(ledger):
    return [row.number for row in ledger.rows]


class Lifetime:
    def __init__(self, virtual, seed):
        self.virtual = virtual
        self.random = Random(seed)
        self.ids = list(range(1, (3, 1, 3, 5)[seed % 4] + 1))
        self.fields = 0
        self.version = 1
        self.version_of_all = 1
        self.numbers = count()
        self.acknowledged = set()
        self.tokens = []

    async def play(self):
        virtual = self.virtual
        applied_by.clear()
        size = self.random.choice((2000, 1 << 20))
        await virtual.found(len(self.ids), release(0, 1), snapshot_bytes=size, timeout=20)
        for event in self.random.sample(2 * EVENTS, 2 * len(EVENTS)):
            virtual.world.tell(f"--- {event}")
            self.load = asyncio.gather(self.write(), self.write())
            await asyncio.sleep(self.random.uniform(0.1, 0.5))
            await getattr(self, event)()
            await self.end_load()
            await self.check()

    async def write(self):
        while True:
            if running := self.virtual.nodes.running():
                with suppress(NotApplied, OutcomeUnknown):
                    await self.submit(self.random.choice(running).id)
            await asyncio.sleep(self.random.expovariate(15))

    async def submit(self, n):
        number = next(self.numbers)
        version = self.version_of_all
        await self.virtual[n].submit([number, version], version=version)
        self.acknowledged.add(number)

    async def end_load(self):
        self.load.cancel()
        await asyncio.gather(self.load, return_exceptions=True)
        await asyncio.sleep(0.01)

    async def check(self):
        virtual = self.virtual
        assert not virtual.world.findings
        self.tokens.append(await token(virtual, self.random.choice(self.ids)))
        assert self.tokens == sorted(set(self.tokens)), "a token is repeated"
        for n in self.ids:
            numbers = await virtual[n].read(numbers_in)
            assert len(numbers) == len(set(numbers))
            assert self.acknowledged <= set(numbers), "a command is lost"
        assert all(len(versions) == 1 for versions in applied_by.values()), "other code replays"
        assert not (await virtual[1].compare_states()).differs
        assert "quarantined" not in "".join(virtual.world.story)

    async def close(self, n):
        await asyncio.sleep(self.random.choice((0, 0, 0.05)))
        await self.virtual.nodes.close(self.virtual.node(n))

    async def restart(self, ids, machine=None, closes=False):
        if closes:
            await asyncio.gather(*map(self.close, ids))
        for n in ids:
            self.virtual.kill(n, power=self.random.random() < 0.5)
        await asyncio.sleep(self.random.uniform(0, 0.5))
        machine = machine or release(self.fields, self.version)
        self.virtual.nodes._make = lambda _: machine()
        await self.virtual.start(*ids)

    async def roll_out(self, is_other_code):
        if len(self.ids) == 1 or self.random.random() < 0.3:
            await self.restart(self.ids, closes=is_other_code)
            return
        for n in self.random.sample(self.ids, len(self.ids)):
            await self.restart([n], closes=self.random.random() < 0.3)
            await self.virtual[n].read(lambda _: None)

    # --- The events

    async def kill(self):
        await self.restart([self.random.choice(self.ids)])

    async def kill_all(self):
        await self.restart(self.ids)

    async def add_field(self):
        self.fields += 1
        await self.roll_out(is_other_code=False)

    async def add_command(self):
        self.version += 1
        await self.roll_out(is_other_code=True)
        for n in self.ids:
            await self.virtual[n].read(lambda _: None)
        self.version_of_all = self.version

    async def upgrade_while_a_node_is_down(self):
        """The leader has a good state, so that is enough."""
        if len(self.ids) == 1:
            return
        leader = await self.virtual[1].wait_for_leader()
        down, upgraded, *others = [n for n in self.ids if n != leader]
        self.virtual.kill(down, *others[:1])
        await asyncio.sleep(0.3)
        self.version += 1
        for n in (upgraded, down, *others, leader):
            await self.restart([n])
            await self.virtual[n].read(lambda _: None)

    async def careless_release(self):
        """It starts on all nodes while each still has a command in its log."""
        virtual = self.virtual
        await self.end_load()
        while True:
            before = virtual.status(1).last_index
            await self.submit(1)
            await asyncio.sleep(0.3)
            if all(virtual.status(n).snapshot_index <= before for n in self.ids):
                break
        virtual.kill(*self.ids)
        for node in virtual.nodes.members:
            node.excuse = (Diverged,)
        await self.restart(self.ids, release(self.fields, self.version, is_careless=True))
        reads = [virtual[node.id].read(numbers_in, timeout=5) for node in virtual.nodes.running()]
        for answer in await asyncio.gather(*reads, return_exceptions=True):
            assert isinstance(answer, ReplicaError), "the careless release serves"
        virtual.kill(*self.ids)
        for node in virtual.nodes.members:
            node.excuse = ()
        await self.restart(self.ids)
        for n in self.ids:
            await virtual[n].read(lambda _: None)
        careless = release(self.fields, self.version, is_careless=True)
        await self.restart(self.ids, careless, closes=True)
        await self.check()
        await self.restart(self.ids, closes=True)

    async def restore(self):
        """The old cluster issues a token after the backup, and so does a first restore."""
        await self.end_load()
        backup = await save(self.virtual)
        for _ in range(2):
            self.tokens.append(await token(self.virtual))
            await restore(self.virtual, backup, *self.ids)


@pytest.mark.parametrize(
    "seed",
    [pytest.param(n, marks=pytest.mark.slow if n < 2 else pytest.mark.long) for n in range(40)],
)
def test_nothing_is_lost_and_no_healthy_node_is_taken_out(seed):
    play(kind=Lifetime, seed=shifted(seed))


BUGS = {
    "the careless release serves": (Wait, "of", lambda *_: None),
    "a token is repeated": (counters, "_raised", lambda _, counter: counter + 1000),
}


@pytest.mark.long
@pytest.mark.mutants
@pytest.mark.parametrize("finding", BUGS)
def test_an_injected_bug_is_found(monkeypatch, finding):
    monkeypatch.setattr(*BUGS[finding])
    with pytest.raises(AssertionError, match=finding):
        play(kind=Lifetime, seed=1)
