"""Parses the Python idioms whose meaning depends on types. `../../rewriting/` has the others.

- `rewrites.py`: rewrites an idiom as simpler Python, which the parser reads and CPython then runs.
- `slice_changes.py`: does that for `del log[n:]`, and warns of a slice's lower bound.
- `position_advice.py`: what to write for `.index`, `enumerate` and `range`, which count from 0.
- `defaults.py`: the value of an argument that a call leaves out.
- `lists.py`: refuses the uses in which a Python list differs from a sequence or a set.
- `closures.py`: translates an inner function directly into the IR, so CPython runs it as written.
"""
