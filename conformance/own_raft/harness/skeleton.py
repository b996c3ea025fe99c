"""Writes an adapter for the user to complete: `ionian refine impl adapter.py:Node --skeleton`."""

from keyword import iskeyword
from pathlib import Path

from ionian.errors import IonianError

_TEXT = '''\
"""Lets Ionian run my Raft. Adapt each line that uses `Raft` or `raft`."""

from ionian import AsyncNode
from my_raft import Raft  # name your own module and class here


class {name}(AsyncNode):
    # Fields of messages and entries whose names differ from Figure 2: {{"granted": "vote_granted"}}
    names = {{}}

    async def start(self):
        # This runs again after each crash. Only the dict self.disk and self.disk.folder survive.
        # `await self.call(peer, method, request)` returns what the peer's `handle` returns.
        self.applied = []
        self.raft = Raft(self.name, self.peers, self.call, self.disk, self.applied.append)
        await self.raft.start()

    async def handle(self, sender, method, request):
        return await getattr(self.raft, method)(sender, request)

    async def submit(self, command):
        await self.raft.submit(command)

    def state(self):
        # The log has the entries from index 1 on, each with a term and a command.
        raft = self.raft
        return raft.term, raft.voted_for, raft.role, raft.commit_index, raft.log
'''


def write_skeleton(reference: str) -> Path:
    """Write the new file that `path/to/file.py:Class` names. Raises IonianError."""
    place, _, name = reference.rpartition(":")
    if not place.endswith(".py") or not name.isidentifier() or iskeyword(name):
        raise IonianError(
            f"--skeleton needs a file and a class, as in adapter.py:Node; got {reference}"
        )
    try:
        with Path(place).open("x", encoding="utf-8") as file:
            file.write(_TEXT.format(name=name))
    except OSError as error:
        raise IonianError(f"cannot write {place}: {error.strerror}; name a new file") from None
    return Path(place)
