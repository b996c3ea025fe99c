"""The commands that run and inspect a real cluster.

- `serve.py`: the flags of `service/etcd`.
- `inspect_replica.py`: `inspect`.
"""
