"""`ionian serve`: etcd's API v3 on a `Replica`. It uses only the public classes of a replica.

    a client -> ports -> services -> Replica -> store

Each line below imports only from later lines.

- `start/`: flags, the identity of a member, and its process.
- `ports/`: gRPC, the JSON gateway and the metrics.
- `services/`: what each call does at one member. Clocks, randomness and watchers live here.
- `store/`: the replicated object: keys, revisions, leases and members.
- `api/`: etcd's messages and errors.

Where etcd's documentation is silent, etcd 3.4.23 decides: `tests/service/etcd/` compares the two.

These limits are fixed:

- 16 MiB of queued events per stream. Beyond that, watchers fall back to the history, and are then
  cancelled only by a compaction.
- 1 GiB of records in one response, and of events in one revision unless a watcher takes fragments.
- 50,000 open calls, and 256 MiB of partly received requests. Beyond that, a call fails.
- 64 KiB of request headers. Beyond that, the call fails; 256 KiB close an HTTP/2 connection.
- 10,000 connections per port, or fewer if the system grants too few open files; the log then says
  so. Further clients wait.
- 60 s for a stalled handshake, request or client. Watches and lease renewals are exempt from the
  limit on an unread response, unless the whole connection stalls.
- 10 minutes for an idle connection, and one election timeout for open calls at shutdown.
"""
