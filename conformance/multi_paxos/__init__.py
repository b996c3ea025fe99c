"""Checks `impl/multi_paxos` against `spec/paxos_family/multi_paxos.py`.

- `mapping.py`: what the spec sees of a node, and the list of all that is read of it.
- `checker.py`: what is demanded besides the spec: the order in which commands are applied, reads,
  and what nodes report as chosen.
- `leases.py`: the steps for time, commits and reads by lease.

The steps of the spec for an event are those of Paxos, for each slot:
`conformance/paxos/acceptors.py`. `cluster.py`, `scenarios.py` and `lease_scenarios.py` make the
runs, with the moves of `moves.py`.
"""

from ionian.conformance.multi_paxos.cluster import MultiPaxosCluster

__all__ = ["MultiPaxosCluster"]
