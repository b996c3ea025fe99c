"""Runs Raft on real disks and sockets. These extras are tested under faults, but not proved.

- `etcd/`: `ionian serve`, which offers etcd's API on a replica.
- `replica/`: `Replica`, which replicates a Python object, and its clients.

Both contain no Raft logic, and import no spec and no engine.
"""

if __name__ == "service":  # a clone is on the path, and each module would load twice
    raise ImportError("write `ionian.service`", name=__name__)
