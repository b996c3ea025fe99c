"""Checks `impl/multi_paxos` against `spec/paxos_family/multi_paxos.py`.

- `mapping.py`: what the spec sees of a node, and the list of all attributes that are read.
- `checker.py`: takes the steps of `conformance/paxos/acceptors.py` for each slot. It also checks
  the order of applied commands, reads, and what nodes report as chosen.
- `leases.py`: the steps for time, commits and reads by lease. `timers.py`: election timers.
- `queries.py`: what a caller may read from a node. `repetitions.py`: when a leader repeats.
- `variants.py`: what a variant may use.
- `cluster.py`, `scenarios.py`, `election_scenarios.py` and `lease_scenarios.py`: the runs.
- `failing_calls.py`: a run in which the clock fails.
- `log_driver.py`: tests the log against a plain list.
"""

from ionian.conformance.multi_paxos.cluster import MultiPaxosCluster
from ionian.conformance.multi_paxos.log_driver import MultiPaxosLogDriver

__all__ = ["MultiPaxosCluster", "MultiPaxosLogDriver"]
