"""A replica: it joins the disk, the network and the user's object to a `RaftHost`.

    submit -> commands.py -> driver.py -> host -> disk, peers ... -> applier -> the caller's result

- `replica.py`, `blocking.py`: what users call. `settings.py`, `status.py`: what goes in and out.
- `opening.py`: the start from a folder, a backup or a running cluster.
- `backups.py`: a backup of a running node. `salvaging.py`: one from the folder of a stopped node.
  `inspecting.py`: what a folder holds.
- `driver.py`: the host's events, and the order of writing, sending and applying.
- `calls.py`: lets a command in. `serving.py`: the port for clients.
- `commands.py`, `reads.py`: the calls that wait. `losses.py`: which commands must be sent again.
- `changes.py`: members and leadership. `requests.py`: the leader's guard for them.
- `hearing.py`: which peers count as alive. `obstacles.py`: why calls get no answer.
- `compaction.py`: `SnapshotMachine`, the host's state machine. It takes and restores snapshots,
  and ignores commands: the driver gives those to the applier, which has the user's object.
- `transfers.py`: sends and receives snapshots. `turns.py`: which node may take one.
- `comparison.py`: exchanges digests with the peers. `tally.py`: counts who agrees.
  `verdicts.py`: remembers that this node has differed. `audit.py`: compares whole states.
- `versions.py`: admits commands of a new version of `apply`.
  `readers.py`: refuses those that a member could not read, and chooses the format.
  `upgrade.py`: records this node's defaults, and confirms its classes.
- `outbox.py`: the messages that leave. `inbox.py`: arriving frames that are not Raft's.
- `recording.py`: traces.
"""
