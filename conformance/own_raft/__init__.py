"""Checks a Raft that is not Ionian's own against `spec/any_raft.py`, in this process.
docs/check-a-refactor.md is its page.

`node.py` says what a user writes. `host.py` turns that into what the runs of all implementations
need, so they apply here, too. `loading.py` finds the user's function, and `checker.py` checks each
event. `cluster.py`, `runs.py` and `situations.py` make the runs.
"""

from conformance.own_raft.cluster import Cluster, OwnRaftCluster
from conformance.own_raft.node import ConnectedNode, Disk, MakeNode, Message, Node

__all__ = ["Cluster", "ConnectedNode", "Disk", "MakeNode", "Message", "Node", "OwnRaftCluster"]
