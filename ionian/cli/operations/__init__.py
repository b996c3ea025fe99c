"""The commands that run and inspect a real cluster.

- `serve.py`: the flags of `ionian/serve`.
- `inspect_replica.py`: `inspect`.
"""
