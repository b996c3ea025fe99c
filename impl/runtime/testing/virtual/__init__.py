"""The unchanged runtime in virtual time. Only `system/` is replaced, and a seed repeats a run.

- `loop.py`, `network.py`, `disk.py`: the simulated system. `life.py`: one process on it.
- `nodes.py`: starts and kills replicas. `store.py`: their object. `load.py`: their clients.
- `faults.py`: what goes wrong.
- `lasting.py`: faults that never end, before the judge of `impl/progress`.
- `run.py`: when it does, the operator's calls, and the progress that is demanded.
- `objects/`: a last episode, with locks, queues, restores and classes that change.

Not simulated: TLS, threads that overlap with the event loop, and the time that computing takes.
"""
