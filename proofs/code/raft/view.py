"""How the real node and its parts relate to the abstract ones of `abstract.py`.

After a refactor, edit only this file: see "Rename or restructure a field" in `../README.md`. The
proof does not trust it, so no edit here can give a false PROVED.
"""

from typing import Any

from ionian.impl.raft import Entries
from ionian.impl.raft.progress import Progress
from ionian.proofs.code.marks import builds, caches

MOVED: dict[str, str] = {}
"""New paths and names, as in `"Raft.reads": "queue.reads"` or `"Progress": "Follower"`."""
SHARED = ["Raft.log._run"]
"""Earlier messages and Readys may hold the lists in these fields."""


@builds("Raft.followers")
def followers(node: Any) -> list[Progress]:
    """The same objects as in `progress`."""
    return list(node.progress.values())


@caches("Raft.log._run")
def cached_run(node: Any) -> Entries:
    """The whole tail, in the tail's own lists."""
    return Entries(node.log.offset, node.log._terms, node.log._commands)
