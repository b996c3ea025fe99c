"""The actions of random runs that only Raft has.

- `situations.py`: scripted sequences with reads, leadership transfers and snapshots.
- `diverging_logs.py`: successive leaders overwrite each other's entries.
- `interrupted_changes.py`: a node crashes during a membership change.
- `one_way_losses.py`: a follower compacts while it is ahead of what its leader knows.
- `overlaps.py`: a transfer, a membership change, a snapshot or a read begins during another.
- `pending_work.py`: a truncation, a snapshot or a removal ends what is pending at a node.
- `operator_calls.py`: nodes are told to campaign, and restart with their state machines.
- `storage_writes.py`: the writes that a user's storage most often gets wrong.
"""
