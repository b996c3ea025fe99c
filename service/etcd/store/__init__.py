"""The replicated object. It uses no clock or randomness, and lives in memory.

- `store.py`: the state machine. `commands.py`: what the log holds.
- `transaction.py`: Put, DeleteRange and Txn. `ranges.py`: Range.
- `keyspace.py`: the keys and their history. `leases.py`: the leases.
- `incremental.py`: keeps long work from holding up the event loop.

Commands and snapshots are stored on users' disks. Later releases must read them, and must apply
old commands as this one does.
"""
