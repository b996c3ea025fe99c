"""Checks `impl/paxos` against `spec/paxos.py`.

- `mapping.py`: what the spec sees of a node, and the list of all attributes that are read.
- `acceptors.py`: the steps of the spec for an event, and why it is safe to ignore when a message
  leaves. Multi-Paxos uses it, too.
- `checker.py`: a value that a node considers chosen must be chosen.
- `public_fields.py`: what a caller may read from each machine fits its messages and its disk.
- `learning.py`: each proposer and each learner eventually learns the value.
- `safety.py`: a monitor of agreement and validity, for the real runs of the code's proof.
- `translation.py`: ballots and values.
- `variants.py`: what a variant may use. `mapped_steps.py` evaluates its functions, and
  `interleaving.py` takes their steps. Multi-Paxos uses these two.
- `cluster.py` and `scenarios.py`: the runs.
"""

from ionian.conformance.paxos.cluster import PaxosCluster

__all__ = ["PaxosCluster"]
