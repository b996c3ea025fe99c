"""A replica: it joins the disk, the network and the user's object to a `RaftHost`.

    submit -> commands.py -> driver.py -> host -> disk, peers ... -> applier -> the caller's result

- `replica.py`, `blocking.py`: what users call. `settings.py`, `status.py`: what goes in and out.
- `node/startup.py`: the start from a folder, a backup or a running cluster.
- `operations/backups.py`: a backup of a running node. `offline/salvaging.py`: one from the folder of a stopped node.
  `offline/inspecting.py`: what a folder holds.
- `node/driver.py`: the host's events, and the order of writing, sending and applying.
- `operations/submit.py`: lets a command in. `operations/client_port.py`: the port for clients.
- `client_requests/commands.py`, `client_requests/reads.py`: the calls that wait. `client_requests/lost_proposals.py`: which commands must be sent again.
- `operations/membership.py`: members and leadership. `node/leader_requests.py`: the leader's guard for them.
- `peer_health.py`: which peers count as alive. `node/unavailability.py`: why calls get no answer.
- `snapshots/compaction.py`: `SnapshotMachine`, the host's state machine. It takes and restores snapshots,
  and ignores commands: the driver gives those to the applier, which has the user's object.
- `snapshots/transfers.py`: sends and receives snapshots. `snapshots/staggering.py`: which node may take one.
- `divergence/comparison.py`: exchanges digests with the peers. `divergence/tally.py`: counts who agrees.
  `divergence/marker_file.py`: remembers that this node has differed. `divergence/audit.py`: compares whole states.
- `rolling_upgrades/versions.py`: admits commands of a new version of `apply`.
  `rolling_upgrades/compatibility.py`: refuses those that a member could not read, and chooses the format.
  `rolling_upgrades/after_restart.py`: records this node's defaults, and confirms its classes.
- `node/outbox.py`: the messages that leave. `node/inbox.py`: arriving frames that are not Raft's.
- `node/tracing.py`: traces.
"""
