"""The unchanged runtime in virtual time. Only `system/` is replaced, and a seed repeats a run.

- `loop.py`, `network.py`, `disk.py`: the simulated system. `process.py`: one process on it.
- `nodes.py`: starts and kills replicas. `store.py`: their object. `load.py`: their clients.
- `faults.py`: what goes wrong.
- `run.py`: when it does, and the operator's calls. `permanent_faults.py`: faults that never end.
- `liveness_adapter.py`: the replicas before the judge of `impl/liveness_oracle`. `availability.py`: what it is
  asked.
- `objects/`: a last episode, with locks, queues, restores and classes that change.

Not simulated: TLS, threads that overlap with the event loop, and the time that computing takes.
"""
