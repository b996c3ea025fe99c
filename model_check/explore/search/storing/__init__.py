"""Keeps the states of a search, in memory and on disk.

- `table.py`, `visited.py`: the fingerprints of visited states.
- `heap.py`: the allocator and the hash tables of boxes and decision diagrams.
"""
