"""Takes, sends and restores snapshots.

- `compaction.py`: `SnapshotMachine`, the host's state machine. It takes and restores snapshots.
  It ignores commands: the driver passes those to the applier, which owns the user's object.
- `transfers.py`: sends and receives snapshot files.
- `staggering.py`: lets only one node take a snapshot at a time.
- `other_code.py`: decides that a node with other code must not replay its log.
- `fetching.py`: replaces the state of such a node, or of a quarantined one, by that of a peer.
"""
