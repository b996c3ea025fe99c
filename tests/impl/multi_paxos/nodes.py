"""Single nodes in the states from which tests start."""

import random
from typing import Any

from ionian.impl.multi_paxos import (
    Ballot,
    Config,
    MemoryStorage,
    Message,
    Node,
    Promise,
    Ready,
    Role,
    Run,
)

MEMBERS = (1, 2, 3)
FIRST, SECOND = Ballot(1, 1), Ballot(2, 2)


def node(
    id_: int = 3, storage: MemoryStorage | None = None, applied: int = 0, **settings: Any
) -> Node:
    return Node(Config(id_, MEMBERS, **settings), random.Random(0).randrange, storage, applied)


def done(n: Node) -> Ready:
    """Take a Ready and confirm it."""
    ready = n.ready()
    n.advance()
    return ready


def stored(max_bal: Ballot, *runs: Run, commit_index: int = 0) -> MemoryStorage:
    disk = MemoryStorage()
    disk.write(Ready(max_bal, list(runs), commit_index, [], [], None))
    return disk


def kinds(messages: list[Message]) -> list[str]:
    return [type(m).__name__ for m in messages]


def candidate(n: Node) -> Ballot:
    """Let the node start an election. Returns its ballot."""
    while n.role is not Role.CANDIDATE:
        n.tick()
    ready = done(n)
    assert ready.max_bal is not None
    return ready.max_bal


def leader(**settings: Any) -> Node:
    """Node 1, leading ballot 1 with node 2's promise."""
    n = node(1, **settings)
    n.step(Promise(candidate(n), 2, 1, 1, []))
    done(n)
    return n
