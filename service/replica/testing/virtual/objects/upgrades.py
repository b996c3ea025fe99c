"""Episodes in which nodes run different releases of a program, whose class `Account` changes."""

import asyncio
from collections.abc import Callable
from dataclasses import asdict, field, make_dataclass
from enum import IntEnum
from functools import cache
from itertools import count
from random import Random
from typing import Any, cast

from ionian.service.replica.errors import NotApplied, Outdated, ReplicaError, described
from ionian.service.replica.member.settings import Options
from ionian.service.replica.testing.virtual.nodes import Node, Nodes
from ionian.service.replica.testing.virtual.process import World
from ionian.service.replica.testing.virtual.store import VirtualStore

_STEPS = 8
_NEVER = -1
"""The default of the releases that cannot start. No account may ever get it."""


class _Release(IntEnum):
    FIRST = 1
    NEW_FIELDS = 2
    OTHER_DEFAULTS = 3
    THIRD_DEFAULTS = 4
    REQUIRED_FIELD = 5
    RENAMED_CLASS = 6


_WITH_FIELDS = (_Release.NEW_FIELDS, _Release.OTHER_DEFAULTS, _Release.THIRD_DEFAULTS)
_BROKEN = (_Release.REQUIRED_FIELD, _Release.RENAMED_CLASS)


@cache
def _classes(release: int) -> tuple[Any, Any]:
    """`Account` and `Audit`. Only the second one is unreadable in a broken release."""
    fields: list[Any] = [("number", int)]
    if release != _Release.FIRST:
        limit = _NEVER if release in _BROKEN else 100 * release
        plan = make_dataclass("Plan", [("level", int, limit)])
        fields += [("limit", int, limit), ("plan", plan, field(default_factory=plan))]
    name = "Review" if release == _Release.RENAMED_CLASS else "Audit"
    required = [("auditor", str)] if release == _Release.REQUIRED_FIELD else []
    return make_dataclass("Account", fields), make_dataclass(name, required)


class _Bank:
    def __init__(self, release: int, has_results: bool) -> None:
        self.replicated_types = _classes(release)
        self.items: list[Any] = []
        self._has_results = has_results

    def apply(self, item: object) -> object:
        if type(item) is int:
            item = self.replicated_types[0](item)
        self.items.append(item)
        return item if self._has_results else None

    def snapshot(self) -> list[Any]:
        return self.items

    comparable_state = snapshot  # so every difference is real

    def restore(self, items: list[Any]) -> None:
        self.items = items


def _stored(bank: Any) -> list[dict[str, Any]]:
    return list(map(asdict, bank.items))


class Rollout:
    """The episodes `defaults` and `canary`."""

    def __init__(self, world: World, kind: str, size: int, random: Random) -> None:
        self._world = world
        self._random = random
        self._play = self._defaults if kind == "defaults" else self._canary
        has_results = random.random() < 0.5
        make = cast("Callable[[int], VirtualStore]", lambda release: _Bank(release, has_results))
        options = Options(snapshot_bytes=random.choice((500, 50_000)), timeout=20)
        options["on_difference"] = "stop"  # so a false alarm is a finding
        self._nodes = Nodes(world, size, make, options)
        self._numbers = count()
        self._seen: dict[str, object] = {}
        """The first value that anybody has written or read, for each field of each account."""
        self._is_rolled_out = False
        """Until all members have had the new fields at once, their defaults are provisional."""

    async def play(self) -> None:
        """Play the episode. At its end, all nodes have all fields, and must agree on them."""
        nodes = self._nodes
        try:
            await asyncio.gather(*map(nodes.start, nodes.members))
            await self._open_account(nodes.members[0])
            await self._play()
            for node in nodes.members:
                nodes.kill(node)
            await asyncio.gather(*map(self._upgrade, nodes.members))
            await self._notice_rollout()
            await asyncio.gather(*map(self._read, nodes.running()))
        except ReplicaError as error:
            self._world.find(f"a caller got {described(error)}")
        await nodes.end()

    async def _start(self, node: Node, release: _Release) -> None:
        self._nodes.kill(node)
        self._world.tell(f"node {node.id} starts with the release {release.name}")
        node.version = release
        await self._nodes.start(node)

    async def _upgrade(self, node: Node) -> None:
        node.excuse = ()
        await self._start(node, self._random.choice(_WITH_FIELDS))

    async def _notice_rollout(self) -> None:
        members = self._nodes.members
        has_fields = all(node.replica and node.version in _WITH_FIELDS for node in members)
        if has_fields and not self._is_rolled_out:
            await asyncio.gather(*map(self._read, members))
            await asyncio.sleep(1)  # the log records the defaults
            self._is_rolled_out = True

    def _see(self, node: Node, account: dict[str, Any]) -> None:
        for name, value in account.items():
            what = f"{name} of account {account['number']}"
            if value == _NEVER:
                self._world.find(f"the {what} has the default of a release that cannot start")
            if self._is_rolled_out and self._seen.setdefault(what, value) != value:
                self._world.find(f"the {what} was {self._seen[what]}, but is {value} at {node.id}")

    async def _read(self, node: Node) -> None:
        for account in await _call(node, lambda replica: replica.read(_stored)):
            self._see(node, account)

    async def _open_account(self, node: Node) -> None:
        number = next(self._numbers)
        if number % 3 == 2:  # `apply` constructs this account
            await _call(node, lambda replica: replica.submit(number))
            return
        account = _classes(node.version)[0](number)
        self._see(node, asdict(account))
        await _call(node, lambda replica: replica.submit(account))

    async def _defaults(self) -> None:
        """Upgrades and rollbacks in any order, with commands and snapshots between them."""
        random, nodes = self._random, self._nodes
        for _ in range(_STEPS):
            node = random.choice(nodes.members)
            if len(nodes.members) >= 3 and random.random() < 0.5:
                await nodes.close(node)
                await self._use()
            if random.random() < 0.3:
                await self._roll_back(node)
            else:
                await self._upgrade(node)
            await self._use()

    async def _roll_back(self, node: Node) -> None:
        """The first release may refuse to start, if it would lose a value."""
        node.excuse = (Outdated,)
        await self._start(node, _Release.FIRST)
        try:
            await self._read(node)
        except NotApplied:
            await self._upgrade(node)
        node.excuse = ()
        await asyncio.sleep(0.1)  # the others learn of its classes

    async def _use(self) -> None:
        await self._notice_rollout()
        for node in self._nodes.running():
            if self._random.random() < 0.4:
                try:
                    await self._open_account(node)
                except NotApplied as error:
                    if "lacks Account." not in str(error):
                        raise
            await self._read(node)
            if self._random.random() < 0.25:
                await _call(node, lambda replica: replica.snapshot())

    async def _canary(self) -> None:
        """One node starts again and again with a broken release, while the others take commands."""
        random, nodes = self._random, self._nodes
        canary, *healthy = random.sample(nodes.members, len(nodes.members))
        if random.random() < 0.5:  # its own folder then holds nothing that it cannot read
            await nodes.close(canary)
        await self._audit(healthy[0])
        for node in nodes.running():
            if random.random() < 0.3:
                await _call(node, lambda replica: replica.snapshot())
        canary.excuse = (Outdated,)
        for _ in range(3):
            await self._start(canary, random.choice(_BROKEN))
            if random.random() < 0.3:
                nodes.kill(canary)
            for pause in (0, 0.05, 0.5):
                await asyncio.sleep(pause)
                await asyncio.gather(*map(self._audit, healthy))

    async def _audit(self, node: Node) -> None:
        await _call(node, lambda replica: replica.submit(_classes(node.version)[1](), timeout=10))


async def _call(node: Node, work: Callable[[Any], Any]) -> Any:
    if node.replica is None:
        raise NotApplied(f"node {node.id} is not running")
    return await node.call(work)
