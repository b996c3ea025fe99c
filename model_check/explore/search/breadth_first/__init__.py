"""Runs a program: breadth-first searches and random walks.

- `engine.py`: a protocol with its compiled program.
- `explorer.py`: the search in memory. `late.py` and `on_disk.py` extend it to disks and machines.
- `state_graph.py`: the graph for liveness.
- `probe.py`: asks the machine code about the states that CPython audits.
- `random_walks.py`, `audited_walks.py`: random walks, and the sample for their audit.
"""
