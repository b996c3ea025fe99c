"""Checks `impl/paxos` against `spec/paxos.py`.

- `mapping.py`: what the spec sees of a node, and the list of all that is read of it.
- `acceptors.py`: which steps of the spec an event is, why the checker does not care when a message
  leaves, and why no mistake can hide behind that. Multi-Paxos uses it, too.
- `checker.py`: what a node takes as chosen must be chosen.
- `translation.py`: ballots and values.
- `cluster.py` and `scenarios.py`: the runs.
"""

from ionian.conformance.paxos.cluster import PaxosCluster

__all__ = ["PaxosCluster"]
