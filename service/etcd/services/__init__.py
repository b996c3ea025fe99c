"""What each call does at one member. A service takes a message, and returns an encoded one.

- `methods.py`: the table of all methods, and what happens before and after each call.
- `kv.py`, `leases.py`, `cluster.py`, `maintenance.py`: etcd's services of these names.
- `health.py`: gRPC's standard service for probes.
- `watch_stream.py`: the watchers of one client. `watchers.py`: hands changes to all watchers.
- `range_index.py`: which ranges hold a key. `events.py`: the responses for a watcher.
- `expiry.py`: the leader ends leases. `retention.py`: the leader compacts.
- `backups.py`: the files of `etcdctl snapshot save`.
- `member.py`: the replica, with etcd's errors. `urls.py`: etcd's form of addresses.
- `response_header.py`: completes the header of each response. `disk_space.py`: the disk's reserve.
- `task_helpers.py`: runs tasks until the first ends, and yields during long work.
"""
