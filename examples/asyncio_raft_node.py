"""The adapter of asyncio_raft.py: ionian refine impl examples/asyncio_raft_node.py:Node."""

from asyncio_raft import Server

from ionian import AsyncNode


class Node(AsyncNode):
    names = {"ok": "success", "commit": "leader_commit"}

    async def start(self):
        self.applied, path = [], self.disk.folder / "state.json"
        self.raft = Server(self.name, self.peers, self.call, path, self.applied.append)
        await self.raft.run()

    async def handle(self, sender, method, request):
        return await getattr(self.raft, method)(request)

    async def submit(self, command):
        await self.raft.execute(command)

    def state(self):
        raft = self.raft
        return raft.term, raft.vote, raft.role, raft.commit, raft.log[1:]
