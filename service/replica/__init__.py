"""The runtime: replicates a Python object on real disks and sockets. Users import from `ionian`.

The runtime contains no Raft logic. It turns timers, frames and finished writes into events for the
`RaftHost` that `ionian refine impl` tests. Each item below imports only from later items.

- `testing/`: runs this runtime under faults, on a simulated system or in real processes.
- `objects/`: the built-in dict, queue and lock.
- `member/`: `Replica`, and the loop that drives the host. `client/`: `Client`.
- `disk/`: the data folder. `network/`: the connections. `machine/`: the user's state machine.
- `roster.py`: the identities of a cluster's nodes. `tasks.py`: background work.
  `loop_thread.py`: the thread of a blocking replica or client. `checks.py`: argument checks.
  `close_hooks.py`: callbacks that run before a replica or client closes.
- `system/`: clocks, files, sockets and threads. `errors.py`: the exceptions.
  `formats.py`: the two versions of the storage format.

An *incarnation* of a node lasts from one start to the next. Its number is stored in the field
`life`, and parameters have the same name.

Folders, backups and frames outlive a release. Each begins with its version, and
`tests/service/replica/test_formats.py` holds samples that every release must read.
"""
