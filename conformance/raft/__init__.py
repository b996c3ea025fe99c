"""Checks `impl/raft` against `spec/raft_family/deployed_raft.py`.

That spec is Raft with more actions and none removed. They cover what implementations do beyond
Figure 2: snapshots, a next index that is a guess, giving up leadership, a write that a crash
interrupts, membership changes, reads and leases. `ionian prove deployed-raft` proves it.
docs/reference/specs.md#beyond-figure-2 lists the action for each feature.

- `refinement/` has the mapping and the checker, and explains why they miss no bug.
- `cluster.py` is the cluster with its liveness adapter, and `clocks.py` its drifting clocks.
- `scenarios.py` configures the runs, with `actions/`, `scripted_runs/` and `model_based_runs/`.
- `log_driver/` tests the log of one node against a plain list, `plain_log.py`.
- `storage.py` tests a user's storage, with `storage_tests/`.
"""

from ionian.conformance.raft.cluster import RaftCluster
from ionian.conformance.raft.log_driver import RaftLogDriver

__all__ = ["RaftCluster", "RaftLogDriver"]
