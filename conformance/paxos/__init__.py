"""Checks `impl/paxos` against `spec/paxos.py`.

- `mapping.py`: what the spec sees of a node, and the list of all that is read of it.
- `acceptors.py`: which steps of the spec an event is, why the checker does not care when a message leaves, and why no mistake can hide
  behind that. Multi-Paxos uses it, too.
- `checker.py`: what a node takes as chosen must be chosen.

`mapping.py` says what the spec sees of a node, and `checker.py` checks each event. `cluster.py` and `scenarios.py` make the runs.
Multi-Paxos shares `acceptors.py` (the steps for an event) and `translation.py` (ballots and values).
"""

from conformance.paxos.cluster import Cluster

__all__ = ["Cluster"]
