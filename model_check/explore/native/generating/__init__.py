"""Writes the program of a protocol at a scope.

- `layout.py`: packs a state into words.
- `codegen.py`: puts the program together.
- `values.py`, `expressions.py`, `actions.py`, `emitter.py`: operators, binders and statements.
- `rewrites.py`: turns quantified formulas into equal ones that are faster.
- `ranges.py`: shows that no number overflows, and that no index lies beyond a table.
- `doubtful_ends.py`: the states in which CPython tells a deadlock from an end of the scope.
- `symmetry.py`, `dead_messages.py`, `refinement.py`: the code for reductions and mappings.
- `signatures.py`, `separable.py`: the parts of symmetry.
"""
