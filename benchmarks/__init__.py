"""Measures the speed of Ionian and of its peers.

With `--write`, each program replaces its section of docs/performance.md.

A section has only the figures that a user needs. The programs also print details, comparisons and
targets.

Modules:

- `__main__.py`, `explorers.py`: exploring with Ionian, Spin and TLC.
- `against_release.py`: searches with reductions, also beside an earlier release.
- `diagrams.py`: searches over decision diagrams, beside the search over single states.
- `in_turns.py`: the cores and `refine impl` beside an earlier release.
- `code_proofs.py`: `prove impl`, whole and after a change.
- `progress.py`: `prove raft --progress` beside `prove raft`.
- `implementation.py`: the cores in `impl/`, and linearizability.
- `cores.py`, `compiled.py`, `histories.py`, `pysyncobj_peer.py`: the measurements for
  `implementation.py`.
- `runtime.py`, `replicas.py`: `Replica` in three processes. `waiters.py`: what its waiters cost.
- `serve/`: `ionian serve` beside etcd.
- `throughput.py`: simulation, refinement and traces.
- `traces.py`: `trace validate` at a large index, and beside an earlier release.
- `proofs.py`, `guidance.py`, `latency.py`: proofs, guided runs, and the output in
  docs/simulate-a-cluster.md.
- `mutation/`: which mechanical changes of `impl/raft` the refinement tests find.
- `inference/`: `prove --suggest` on textbook protocols, and on Paxos.
- `audit.py`: the cost of the audit.
- `paxos_states.py`: counts the states of Paxos without a search.
- `page.py`: tables, targets and `--write`.
"""
