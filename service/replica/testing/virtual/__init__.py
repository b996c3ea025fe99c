"""The unchanged runtime in virtual time. Only `system/` is replaced, and a seed reproduces a run.

- `loop.py`, `network.py`, `disk.py`: the simulated system. `process.py`: one process on it.
- `nodes.py`: starts and kills replicas. `store.py`: their object. `load.py`: their clients.
- `run.py`: schedules faults and operator calls, in episodes.
- `faults.py`: temporary faults. `permanent_faults.py`: faults that are not repaired.
- `liveness_adapter.py`: connects the replicas to the oracle in `impl/liveness_oracle`.
- `availability.py`: the liveness checks during disk, process and bandwidth faults.
- `objects/`: a final episode, with locks, queues, restores and changing classes.

Not simulated: TLS, threads that overlap with the event loop, and processing time.
"""
