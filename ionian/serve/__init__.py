"""`ionian serve`: etcd's API v3 on a `Replica`. It uses only the public names of `ionian`.

    a client -> ports -> services -> Replica -> store

Each line below imports only from later lines.

- `start/`: flags, the identity of a member, and its process.
- `ports/`: gRPC, the JSON gateway and the metrics.
- `services/`: what each call does at one member. Clocks, randomness and watchers live here.
- `store/`: the replicated object: keys, revisions, leases and members.
- `api/`: etcd's messages and errors.

Where etcd's documentation is silent, etcd 3.4.23 decides: `tests/ionian/serve/` compares the two.
"""
