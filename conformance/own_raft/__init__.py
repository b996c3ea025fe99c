"""Checks a user's own Raft against `spec/raft_family/any_raft.py`, in this process.

docs/how-to/test-another-system.md shows how to use it.

- `node.py` is the interface that a user implements. `harness/` implements it for an asyncio Raft.
- `loading.py` finds the user's function, `host.py` wraps its node, and `values.py` validates what
  the node exposes. `limits.py` turns a limit of the harness into status 2.
- `cleanup.py` closes the nodes of each run, and `output.py` captures what they print.
- `checker.py` checks each event: its steps (`steps.py`), what a crash has lost (`unwritten.py`),
  and the state machine (`applied.py`).
- `cluster.py`, `runs.py` and `situations.py` generate the runs.
"""

from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.own_raft.node import ConnectedNode, Disk, MakeNode, Message, Node

__all__ = ["ConnectedNode", "Disk", "MakeNode", "Message", "Node", "OwnRaftCluster"]
