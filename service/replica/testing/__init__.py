"""Tests that users can run. A replica needs none of this.

- `virtual/`: the runtime on a simulated system, for `ionian run raft --virtual`.
- `determinism.py`: `assert_replicates` runs a user's object in that simulation. `comparing.py` says
  what is compared, and `other_process.py` repeats a run with another hash seed.
- `real_run.py`: the clients and the faults of `ionian run raft --real`.
  `processes.py` starts and connects its nodes, and `node_process.py` is the program of each.
- `ports.py`: free addresses on loopback.
"""
