"""What Ionian asks of a user's own Raft.

It needs a function that creates a node, and the node needs three methods and five attributes.

`docs/how-to/test-another-system.md` shows them at work, and describes the messages.
"""

import shelve
import shutil
import tempfile
from collections.abc import Iterable, Iterator, Mapping, Sequence
from contextlib import contextmanager
from pathlib import Path
from typing import Any, Protocol, runtime_checkable

type Message = Mapping[str, Any]
"""A message as in a trace: `kind`, `from`, `to`, `term` and the fields of Figure 2.
In `own`, it may carry the message of the implementation.
"""


class Disk(shelve.Shelf[Any]):
    """What a node has written. It survives crashes.

    Use it like a dict. It keeps a copy of each value that you assign, so a later change of the
    value is not written until you assign it again.
    """

    def __init__(self) -> None:
        self._values: dict[bytes, bytes] = {}
        self._place: tempfile.TemporaryDirectory[str] | None = None
        super().__init__(self._values)

    def __getitem__(self, key: str) -> Any:
        if key not in self:
            raise KeyError(key)  # a shelf would show the key as bytes
        return super().__getitem__(key)

    @property
    def folder(self) -> Path:
        """A folder that survives crashes, too, for nodes that write files."""
        if self._place is None:
            self._place = tempfile.TemporaryDirectory(
                prefix="ionian-disk-", ignore_cleanup_errors=True
            )
            Path(self._place.name, "files").mkdir()
        return Path(self._place.name, "files")

    @contextmanager
    def taken_away(self) -> Iterator[Disk]:
        """Gives the disk for the next start. No write in this context reaches that one."""
        successor = Disk()
        successor._values.update(self._values)
        successor._place, self._place = self._place, None
        if successor._place is None:
            yield successor
            return
        # The node may hold paths and open files, so its successor gets copies at the same paths.
        folder, kept = successor.folder, successor.folder.with_name("kept")
        shutil.copytree(folder, kept, symlinks=True)
        yield successor
        shutil.rmtree(folder, ignore_errors=True)
        shutil.copytree(kept, folder, symlinks=True, dirs_exist_ok=True)
        shutil.rmtree(kept)


class Node(Protocol):
    """A node.

    Each method is one atomic step: when it returns, the node has written to its disk what a crash
    must not take. A node may also have `applied`, the list of the commands in its state machine,
    and a method `close()`. Ionian calls that after a crash and at the end of a run.

    Attributes:
        term: currentTerm.
        voted_for: votedFor: the name of a node, or None.
        role: "follower", "candidate" or "leader".
        commit_index: commitIndex.
        log: The entries from index 1 on, each a pair of its term and its command. A command is
            text, or None for a no-op.
    """

    term: int
    voted_for: str | None
    role: str
    commit_index: int
    log: Sequence[Sequence[Any]]

    def tick(self) -> Iterable[Message] | None:
        """A unit of time passes.

        Returns the messages to send; None means no messages, here and below.
        """

    def propose(self, command: str) -> Iterable[Message] | None:
        """A client's command arrives. A node that does not lead may ignore it."""

    def receive(self, message: Message) -> Iterable[Message] | None:
        """A message arrives, as its sender returned it."""


@runtime_checkable
class ConnectedNode(Protocol):
    """Two more methods, for a node that relies on connections, such as TCP.

    If a node has them, messages between two nodes arrive in order, and once. They are lost only
    when the connection breaks, and both nodes are told.
    """

    def connected(self, peer: str) -> Iterable[Message] | None:
        """The connection to another node is up."""

    def disconnected(self, peer: str) -> Iterable[Message] | None:
        """The connection to another node is broken. Messages in flight are lost."""


class MakeNode(Protocol):
    """Makes a node, the first time and after each crash.

    A class whose constructor has these parameters will do.
    """

    def __call__(self, name: str, nodes: Sequence[str], disk: Disk) -> Node:
        """Make the node `name` of the cluster `nodes`.

        It starts from its disk, which is empty the first time.
        """


METHODS = ("tick", "propose", "receive")
ATTRIBUTES = ("term", "voted_for", "role", "commit_index", "log")
