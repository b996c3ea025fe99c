"""`ionian serve` beside etcd: `python -m benchmarks.serve`.

- `__main__.py`: the measurements and their table. `load.py`: the client.
- `clusters.py`: either server as processes on loopback. The tests use it, too.
"""
