"""Checks a user's own Raft against `spec/raft_family/any_raft.py`, in this process.

docs/how-to/check-your-own-raft.md shows how to use it.

`node.py` says what a user writes, and `harness/` builds such a node around an asyncio Raft.
`loading.py` finds the user's function. `host.py` turns the node into what the runs of all
implementations need, and `values.py` checks all that it shows. `cleanup.py` ends the nodes of each
run, and `output.py` keeps what they print. `limits.py` turns a limit of the harness into status 2.

`checker.py` checks each event: its steps (`steps.py`), what a crash has taken (`unwritten.py`),
and the state machine (`applied.py`). `cluster.py`, `runs.py` and `situations.py` make the runs, and
`liveness_adapter.py` shows them to the judge of progress.
"""

from ionian.conformance.own_raft.cluster import OwnRaftCluster
from ionian.conformance.own_raft.node import ConnectedNode, Disk, MakeNode, Message, Node

__all__ = ["ConnectedNode", "Disk", "MakeNode", "Message", "Node", "OwnRaftCluster"]
