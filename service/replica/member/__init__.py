"""A replica: connects a `RaftHost` to the disk, the network and the user's object.

    submit -> commands.py -> driver.py -> host -> disk, peers ... -> applier -> the caller's result

Each item below imports only from later items.

- `blocking.py`: `BlockingReplica`, for programs with threads.
- `replica.py`: `Replica`. `offline/`: tools that read a replica's folder without a cluster.
- `operations/`: what users and clients ask of a running node. `status.py`: the node's status.
- `node/`: starts a node, and drives its host and the components below.
- `client_requests/`: pending commands and reads. `snapshots/`: compaction and snapshot transfer.
- `divergence/`: detects a node whose results differ from the majority's.
  `rolling_upgrades/`: lets members run different versions of the user's code.
- `peer_health.py`: which peers count as alive.
- `settings.py`: the options of a replica.
"""
