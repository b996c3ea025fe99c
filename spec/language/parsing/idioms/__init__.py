"""Parses the Python idioms whose meaning depends on types. `../../rewriting/` has the others.

- `rewrites.py`: rewrites an idiom as simpler Python, which the parser reads and CPython then runs.
- `closures.py`: translates an inner function directly into the IR, so CPython runs it as written.
"""
