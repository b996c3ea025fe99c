"""Runs unchanged Python functions on symbolic values.

No object can answer for `is`, `len`, `type` or a loop. So during a proof, each function has a
rewritten body that asks `hooks.py` for these. The classes and the modules stay the real ones.

- `loaded_code.py` finds the imported functions, and swaps their bodies. `sources.py` reads them.
- `rewriting.py`, `syntax.py` and `blocks.py` change a body. `calls.py` has the built-ins that it
  may call. `per_node_calls.py` has them for any number of nodes, and `node_loops.py` finds the loops
  that do the same.
- `loops.py` has the rules for loops without a bound. `merging.py`, `joins.py` and `joined_values.py`
  save paths, and so does `cut_points.py`.
- `allowed_classes.py` lists the classes and constants that the code may have. `attributes.py` hides the
  insides of the models. `strings.py`: f-strings and logging. `patterns.py`: `match`.
- `assignments.py` reads what the code assigns to a field. `imports.py`: what an import reads.
"""
