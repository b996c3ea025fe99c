"""Measures the speed of Ionian and of its peers.

With `--write`, these programs replace their sections of docs/reference/performance.md, or of
this folder's README.md for the figures under stress:

- `__main__.py`, `explorers.py`: exploring with Ionian and Spin.
- `against_tlc.py`: whole checks with Ionian and TLC.
- `commands.py`: checks and proofs, from start to exit.
- `code_proofs.py`: `prove impl`, whole and after a change.
- `implementation.py`, with `cores.py`, `compiled.py` and `histories.py`: the cores in `impl/`, and
  linearizability.
- `recovery.py`: the cores after a burst, an absence or a failover, in simulated time.
- `runtime.py`, with `replicas.py`, `slow_links.py`, `waiters.py` and `pysyncobj_peer.py`: `Replica`
  in three processes, beside PySyncObj.
- `serve/`: `ionian serve` beside etcd.

Targets and comparisons with an earlier release are only printed:

- `edit_loop.py`, with `job_chain.py`: `check` and `prove` with an empty cache, and after an edit.
- `in_turns.py`: the cores and `refine impl`.
- `quick_test.py`: `refine impl --quick`, the full test, and the report of a rare bug.

Also in this folder:

- `latency.py`: the output in docs/how-to/simulate-a-cluster.md.
- `mutation/`: which mechanical changes of the cores the refinement tests find.
- `pairs.py`: how often their runs end each kind of pending work in each way.
- `inference/`: specs for `prove --suggest`.
- `paxos_states.py`: counts the states of Paxos without a search.
- `page.py`, `machines.py`: tables, targets and `--write`.
- `archives.py`: unpacks the code of 0.12.0, and stored samples.
"""
