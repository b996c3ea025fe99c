"""Writes the program of a protocol at a scope.

- `layout.py`: packs a state into words.
- `properties.py`: the functions that evaluate properties.
- `values.py`, `expressions.py`, `actions.py`, `emitter.py`: operators, binders and statements.
- `rewrites.py`: turns quantified formulas into equal ones that are faster.
- `ranges.py`: shows that no number overflows, and that no index is beyond a table.
- `symmetry.py`, `refinement.py`: the code for symmetry and mappings.
- `signatures.py`, `separable.py`: the parts of symmetry.
"""
