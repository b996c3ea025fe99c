"""The runtime: replicates a Python object on real disks and sockets. Users import from `ionian`.

It holds no rule of Raft. It turns timers, frames and finished writes into events of the `RaftHost`
that `ionian refine impl` checks. Each line below imports only from later lines.

- `testing/`: this runtime on a simulated system, and real processes under faults.
- `objects/`: a dict, a queue and a lock.
- `replica/`: `Replica`, and the loop that drives the host. `client/`: `Client`.
- `disk/`: the folder. `network/`: the connections. `machine/`: the user's object.
- `roster.py`: who belongs to the cluster. `tasks.py`: background work.
  `loop_thread.py`: the thread of a blocking replica or client. `checks.py`: of arguments.
  `close_hooks.py`: their last calls before they close.
- `system/`: clocks, files, sockets and threads. `errors.py`. `formats.py`: the two formats.

Folders, backups and frames outlive a release. Each begins with its version, and
`tests/impl/runtime/test_formats.py` holds samples that every release must read.
"""
