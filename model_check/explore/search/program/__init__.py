"""The compiled program of a search: the spec's functions, its reductions, and the loops.

- `engine.py`: a protocol with its compiled program.
- `codegen.py`: puts the program together from the parts that `../../native/generating/` writes.
- `dead_messages.py`: the code that drops dead messages.
- `possible_deadlocks.py`: terminal states for which CPython must decide if they are deadlocks.
- `search_kernel.py`, `wide_kernel.py`, `walk_kernel.py`: the loops of searches and of seeded walks.
"""
