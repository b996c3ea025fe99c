"""A run of real processes: clients work while nodes are killed, paused, cut off and replaced.

The seed chooses the faults and the operations. Their timing is the machine's, so no run repeats.
"""

import asyncio
import signal
from collections import Counter
from collections.abc import Callable, Iterator
from dataclasses import dataclass, field
from itertools import count
from pathlib import Path
from random import Random
from time import monotonic
from typing import Any

from ionian.impl.simulation.history import Operation
from ionian.impl.simulation.workload import READS, Requests, Workload
from ionian.service.replica.tasks import Tasks
from ionian.service.replica.testing.node_process import Call
from ionian.service.replica.testing.processes import (
    ELECTION_TIMEOUT,
    PATIENCE,
    Processes,
    RunFailed,
)

KINDS = ("crash", "outage", "pause", "partition", "members")
MAX_NODES = 15
"""The most nodes that a trace can name. No node is replaced beyond that."""
_THINK = 0.05
"""The mean time between a client's operations, in seconds."""


@dataclass(frozen=True)
class Plan:
    """The plan of a run. It ends after its duration, all kinds of fault and all kills."""

    seed: int = 0
    nodes: int = 3
    seconds: float = 10
    kills: int = 0
    faults: tuple[str, ...] = KINDS
    model: str = "register"
    clients: int = 5


@dataclass
class Outcome:
    """What has happened in a run."""

    history: list[Operation] = field(default_factory=list)
    faults: Counter[str] = field(default_factory=Counter)
    kills: int = 0
    counts: dict[int, dict[int, int]] = field(default_factory=dict)
    """For each node at the end: how often it has applied each command, by `invoked_event`."""
    error: str = ""
    story: list[str] = field(default_factory=list)
    """For a simulated run: the faults, and what the nodes have logged."""

    def miscounted(self) -> list[str]:
        """The commands that were lost, doubled, or applied after NotApplied."""
        allowed = {"ok": (1,), "fail": (0,), "unknown": (0, 1)}
        words = {"ok": "was acknowledged", "fail": "was refused", "unknown": "got no answer"}
        found = []
        for line, operation in enumerate(self.history, 1):
            for node, counts in self.counts.items():
                times = counts.get(operation.invoked_event, 0)
                if operation.operation not in READS and times not in allowed[operation.outcome]:
                    applied = f"node {node} applied it {'once' if times == 1 else f'{times} times'}"
                    found.append(f"operation {line} {words[operation.outcome]}, and {applied}")
                    break
        return found


async def run(plan: Plan, root: Path, progress: Callable[[Outcome], object]) -> Outcome:
    """Run a cluster in an empty folder. Its traces are then in `root / "traces"`."""
    ended = asyncio.Queue[BaseException | None]()
    tasks = Tasks(ended.put_nowait)
    nodes = Processes(root, plan.nodes, ended.put_nowait)
    scenario = _Scenario(plan, nodes, tasks)
    try:
        tasks.spawn(scenario.play(progress)).add_done_callback(lambda _: ended.put_nowait(None))
        error = await ended.get()
    finally:
        await tasks.close()
        await nodes.close()
    if isinstance(error, RunFailed):
        scenario.outcome.error = str(error)
    elif error is not None:
        raise error
    return scenario.outcome


class _Scenario:
    def __init__(self, plan: Plan, nodes: Processes, tasks: Tasks) -> None:
        self.outcome = Outcome()
        self._plan = plan
        self._nodes = nodes
        self._tasks = tasks
        self._random = Random(f"faults of {plan.seed}")
        self._chance = Random(f"clients of {plan.seed}")
        self._requests = Requests(Workload(object=plan.model), self._chance)
        self._events = count(1)
        self._written = asyncio.Event()
        self._has_load = True

    async def play(self, progress: Callable[[Outcome], object]) -> None:
        doing = "at the start"
        try:
            async with asyncio.timeout(None) as limit:

                def renew() -> None:
                    limit.reschedule(asyncio.get_running_loop().time() + 2 * PATIENCE)

                renew()
                await self._nodes.start(self._nodes.members)
                clients = [self._tasks.spawn(self._client(n)) for n in range(self._plan.clients)]
                await self._served()
                for kind in self._schedule():
                    renew()
                    if kind is not None:
                        doing = f"after the fault `{kind}`"
                        await self._strike(kind)
                    await self._served()
                    progress(self.outcome)
                self._has_load = False
                await asyncio.wait(clients)
                for node in self._nodes.members:
                    self.outcome.counts[node] = dict(await self._demand(node, "counts"))
        except TimeoutError:
            raise RunFailed(f"clients were not served for {2 * PATIENCE:.0f} s {doing}") from None

    def _schedule(self) -> Iterator[str | None]:
        """The kinds of faults, in shuffled rounds. None is a period without a fault."""
        plan = self._plan
        end = monotonic() + plan.seconds
        for turn in count():
            for kind in self._random.sample(plan.faults, len(plan.faults)) or [""]:
                if turn and monotonic() >= end and self.outcome.kills >= plan.kills:
                    return
                is_full = kind == "members" and len(self._nodes.addresses) >= MAX_NODES
                yield kind if kind and not is_full else None

    async def _served(self) -> None:
        for _ in range(self._random.randint(3, 20)):
            self._written.clear()
            await self._written.wait()

    async def _client(self, client: int) -> None:
        while self._has_load:
            await asyncio.sleep(self._chance.expovariate(1 / _THINK))
            if not self._nodes.up:
                continue
            name, key, arguments = self._requests.draw()
            operation = Operation(client, name, key, arguments, 0, next(self._events))
            self.outcome.history.append(operation)
            timeout = self._chance.choice((0.5, 10)) * ELECTION_TIMEOUT
            call = Call(operation.invoked_event, name, key, arguments, timeout)
            answer = await self._nodes.call(self._chance.choice(list(self._nodes.up)), call)
            operation.outcome = answer.outcome
            if answer.outcome == "ok":
                operation.result = answer.result
                operation.returned_event = next(self._events)
                if name not in READS:
                    self._written.set()

    async def _demand(self, node: int, name: str, *arguments: object) -> Any:
        answer = await self._nodes.call(
            node, Call(next(self._events), name, "", arguments, PATIENCE)
        )
        if answer.outcome != "ok":
            raise RunFailed(f"node {node} does not serve the call `{name}`: {answer.result}")
        return answer.result

    async def _strike(self, kind: str) -> None:
        nodes = self._nodes
        random = self._random
        victim = random.choice(nodes.members)
        leader = await self._demand(victim, "leader")
        if random.random() < 0.5 and leader in nodes.members:
            victim = leader
        await asyncio.sleep(random.uniform(0, _THINK))
        duration = random.uniform(0.5, 4) * ELECTION_TIMEOUT
        if kind == "pause":
            nodes.signal(victim, signal.SIGSTOP)
            await asyncio.sleep(duration)
            nodes.signal(victim, signal.SIGCONT)
        elif kind == "partition":
            nodes.partition(
                [victim, *random.sample(nodes.members, max(len(nodes.members) // 2 - 1, 0))]
            )
            await asyncio.sleep(duration)
            nodes.heal(lose=random.random() < 0.5)
        elif kind == "members":
            await self._replace(victim)
        else:
            victims = nodes.members if kind == "outage" else [victim]
            await self._kill(victims)
            if random.random() < 0.5 and 2 * len(nodes.up) > len(nodes.members):
                await self._served()  # the others must manage alone
            await nodes.start(victims)
        self.outcome.faults[kind] += 1

    async def _replace(self, old: int) -> None:
        nodes = self._nodes
        new = max(nodes.addresses) + 1
        others = [node for node in nodes.members if node != old]
        if self._random.random() < 0.5 and len(others) > 1:
            await self._kill([old])
        await nodes.start([new])
        await self._demand(
            self._random.choice(others or [old]), "replace", old, new, nodes.addresses[new]
        )
        nodes.members = [*others, new]
        if old in nodes.up:
            await self._kill([old])

    async def _kill(self, victims: list[int]) -> None:
        await self._nodes.kill(victims)
        self.outcome.kills += len(victims)
