"""The compiled loops of the search over decision diagrams. They are the same for every spec.

All work on `H`, the heap of one task. Each module imports only from those after it.

- `commands.py`: the one function that Python calls.
- `serialization.py`: copies diagrams out of one task and into another.
- `counting.py`: counts states, and measures their depths.
- `steps.py`: takes steps in all states of a diagram.
- `cases.py`: what the program of a spec calls while it evaluates an expression.
- `set_operations.py`: builds diagrams, and computes union, intersection and difference.
- `heap.py`, `records.py`: the memory and its layout. They extend `../../storing/heap.py`.
"""
