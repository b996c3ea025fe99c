"""examples/asyncio_raft.py with correct variations, with bugs, and with errors in its adapter."""

import asyncio
import random
import sys
from contextlib import suppress
from pathlib import Path

from ionian.conformance.own_raft.loading import load

Node = load(f"{Path(__file__).parents[3]}/examples/asyncio_raft_node.py:Node")
Server = load("asyncio_raft:Server")


def adapted(server):
    class Adapter(Node):
        async def start(self):
            self.applied, path = [], self.disk.folder / "state.json"
            self.raft = server(self.name, self.peers, self.call, path, self.applied.append)
            await self.raft.run()

    return Adapter


class SlowDisk(Server):
    async def save(self):
        await asyncio.sleep(random.uniform(0.001, 0.01))
        await super().save()


class AwaitsFirst(Server):
    async def append_entries(self, request):
        await asyncio.sleep(random.uniform(0.001, 0.01))
        return await super().append_entries(request)

    async def request_vote(self, request):
        await asyncio.sleep(random.uniform(0.001, 0.01))
        return await super().request_vote(request)


class WipesItsFileAtExit(Server):
    async def run(self):
        try:
            await super().run()
        finally:
            print("goodbye")  # noqa: T201  # no test may see it
            sys.stderr.writelines(["goodbye"])
            self.path.write_text("[0, null, [[0, null]]]")


class SavesInTheBackground(SlowDisk):
    async def save(self):
        self.tasks.create_task(super().save())


class VotesTwiceAndLate(Server):
    async def request_vote(self, request):
        await asyncio.sleep(0.001)
        async with self.lock:
            self.vote = request.candidate if request.term == self.term else self.vote
        return await super().request_vote(request)


class CountsOldVotes(Server):
    async def ask(self, peer, request):
        with suppress(OSError):
            reply = await self.call(peer, "request_vote", request)
            if reply.ok and self.role.name == "CANDIDATE":
                await self.count_vote(peer)


class SkipsAnEntry(Server):
    def commit_up_to(self, index):
        self.commit += index - self.commit > 1
        super().commit_up_to(index)


class AppliesTwice(Server):
    def commit_up_to(self, index):
        self.commit -= 0 < self.commit < index
        super().commit_up_to(index)


class AppliesAtOnce(Server):
    async def execute(self, command):
        await super().execute(command)
        self.apply(command)


class AppliesAllButTheLast(Server):
    def commit_up_to(self, index):
        for entry in self.log[self.commit : index]:
            self.commit += 1
            self.apply(entry.command)


class FailsInATask(Server):
    async def replicate(self, peer, term):
        return self.held["nobody"]


class Spins(Server):
    async def run(self):
        while True:
            await asyncio.sleep(0)


class Listens(Server):
    async def run(self):
        await asyncio.start_server(print, "127.0.0.1", 0)


class Compacts(Node):
    def state(self):
        *rest, commit, log = super().state()
        return *rest, commit, log[1:] if commit > 1 else log


def changed(**attributes):
    return type("Node", (Node,), attributes)


def at_a_call(effect):
    def handle(self, *call):
        effect(self)
        return Node.handle(self, *call)

    return changed(handle=handle)


def rewriting(form, server=Server):
    class Adapter(adapted(server)):
        def submit(self, command):
            return super().submit(form(command))

    return Adapter
